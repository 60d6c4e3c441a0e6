# Weekly test restore: saves a snapshot, restores it and compares all keys.
# The snapshot contains every secret in the cluster and is deleted afterwards.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: etcd-try
spec:
  schedule: '47 2 * * 0'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0 # a retry would only report the same problem again
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532 # lets the container read the certificates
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
                - { name: ETCDCTL_ENDPOINTS, value: 'https://10.0.0.5:2379' } # the member to take the snapshot from
                - { name: ETCDCTL_CACERT, value: /certificates/ca.crt }
                - { name: ETCDCTL_CERT, value: /certificates/client.crt }
                - { name: ETCDCTL_KEY, value: /certificates/client.key }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              resources: # sized for a 2 GiB database, which needs three times its size on disk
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
