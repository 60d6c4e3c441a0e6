apiVersion: batch/v1
kind: CronJob
metadata:
  name: etcd-check
spec:
  schedule: '17 * * * *'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0 # a retry would only report the same problem again
      activeDeadlineSeconds: 600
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
            - name: check
              image: quorumbench
              args: [check, --endpoints, env]
              env:
                - { name: ETCDCTL_ENDPOINTS, value: 'https://10.0.0.5:2379' } # any member; bench discovers the others
                - { name: ETCDCTL_CACERT, value: /certificates/ca.crt }
                - { name: ETCDCTL_CERT, value: /certificates/client.crt }
                - { name: ETCDCTL_KEY, value: /certificates/client.key }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              resources:
                requests: { cpu: 100m, memory: 128Mi }
                limits: { memory: 512Mi }
              volumeMounts:
                - { name: certificates, mountPath: /certificates, readOnly: true }
                - { name: tmp, mountPath: /tmp }
          volumes:
            - name: certificates
              secret: { secretName: etcd-client, defaultMode: 0440 }
            - name: tmp
              emptyDir: {}
