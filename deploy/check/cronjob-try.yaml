# Saves a snapshot, restores it, and compares all keys. The snapshot holds all secrets of the cluster, and is not kept.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: etcd-try
spec:
  schedule: '47 2 * * 0'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0 # exit code 1 is a finding: trying again finds it again
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532 # so that it can read the certificates
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: try
              image: quorumbench
              command: [/bin/sh, -c]
              args:
                - |
                  trap 'rm -f /tmp/etcd.db /tmp/etcd.db.part' EXIT
                  if [ $(df --output=avail -k /tmp | tail -1) -le 10000000 ]; then
                    echo "No snapshot: this node has less than 10 GB free, and a full disk stops its pods."; exit 1
                  fi
                  bench ctl snapshot save /tmp/etcd.db && bench check --backup /tmp/etcd.db --try
              env:
                - { name: ETCDCTL_ENDPOINTS, value: 'https://10.0.0.5:2379' } # one of yours: it finds the others
                - { name: ETCDCTL_CACERT, value: /certificates/ca.crt }
                - { name: ETCDCTL_CERT, value: /certificates/client.crt }
                - { name: ETCDCTL_KEY, value: /certificates/client.key }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              resources: # for a database of 2 GiB: the disk holds it three times
                requests: { cpu: 500m, memory: 512Mi, ephemeral-storage: 7Gi }
                limits: { memory: 2Gi }
              volumeMounts:
                - { name: certificates, mountPath: /certificates, readOnly: true }
                - { name: tmp, mountPath: /tmp }
          volumes:
            - name: certificates
              secret: { secretName: etcd-client, defaultMode: 0440 }
            - name: tmp
              emptyDir: {}
