told: Kubernetes evicted the pod
why: The kubelet evicts pods when its node runs low on memory or disk space, or when a pod exceeds its ephemeral storage limit.
remedy: Free up the resource that the eviction message names. Give the pod resource requests and a high priority class, so that the kubelet evicts other pods first.
effect: ends
examples: []
