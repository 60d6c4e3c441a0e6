apiVersion: apps/v1
kind: Deployment
metadata:
  name: etcd-watch
spec:
  replicas: 1 # a second replica would report every finding twice
  strategy: { type: Recreate }
  selector:
    matchLabels: { app: etcd-watch }
  template:
    metadata:
      labels: { app: etcd-watch }
      annotations: # for annotation-based discovery; the Prometheus Operator needs podmonitor.yaml instead
        prometheus.io/scrape: 'true'
        prometheus.io/port: '9180'
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532 # lets the container read the certificates
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: watch
          image: quorumbench
          args: [check, --endpoints, env, --every, 30s, --metrics-listen, '[::]:9180']
          env:
            - { name: ETCDCTL_ENDPOINTS, value: 'https://10.0.0.5:2379' } # any member; bench discovers the others
            - { name: ETCDCTL_CACERT, value: /certificates/ca.crt }
            - { name: ETCDCTL_CERT, value: /certificates/client.crt }
            - { name: ETCDCTL_KEY, value: /certificates/client.key }
          ports:
            - { name: metrics, containerPort: 9180 }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 20m, memory: 128Mi }
            limits: { memory: 512Mi }
          volumeMounts:
            - { name: certificates, mountPath: /certificates, readOnly: true } # no subPath: it would hide renewed certificates
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: certificates
          secret: { secretName: etcd-client, defaultMode: 0440 }
        - name: tmp
          emptyDir: {}
