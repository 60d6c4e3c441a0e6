apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bench-node
spec:
  maxUnavailable: 1 # a cluster of three or five members keeps quorum with one member down
  selector:
    matchLabels: { app: bench-node }
