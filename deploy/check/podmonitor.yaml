apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: etcd-watch
spec:
  selector:
    matchLabels: { app: etcd-watch }
  podMetricsEndpoints:
    - port: metrics
      relabelings: # etcd alerts could mistake the default job name, etcd-check/etcd-watch, for an etcd member
        - { targetLabel: job, replacement: bench-check }
