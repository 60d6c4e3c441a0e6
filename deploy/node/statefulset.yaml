apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: bench-node
spec:
  serviceName: bench-node
  replicas: 3
  podManagementPolicy: Parallel # the first pod cannot become ready until a second pod provides quorum
  selector:
    matchLabels: { app: bench-node }
  template:
    metadata:
      labels: { app: bench-node }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity: # one member per node, so that a node failure cannot break quorum
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: bench-node }
      containers:
        - name: node
          image: quorumbench
          args:
            - node
            - --name=$(POD_NAME)
            - --data-dir=/data/node
            - --listen-client-urls=http://[::]:2379 # also listens on IPv4
            - --advertise-client-urls=http://$(POD_NAME).bench-node:2379
            - --listen-peer-urls=http://[::]:2380
            - --initial-advertise-peer-urls=http://$(POD_NAME).bench-node:2380
            - --initial-cluster=bench-node-0=http://bench-node-0.bench-node:2380,bench-node-1=http://bench-node-1.bench-node:2380,bench-node-2=http://bench-node-2.bench-node:2380
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          readinessProbe:
            httpGet: { path: /health, port: 2379 }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 500m, memory: 512Mi }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
