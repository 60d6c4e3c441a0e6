told: the StatefulSet has fewer replicas than etcd has members
why: Scaling a StatefulSet does not change the member list. A member without a pod still counts toward the quorum size.
remedy: Scale the StatefulSet back up, and keep its claims. To shrink a cluster, remove each member before its pod.
effect: does-not-start
examples: []
