told: k3s could not join, because the etcd cluster already has a member with this node's name
why: The node was reinstalled without being removed from the cluster, or two servers have the same hostname.
remedy: If the old node is gone, remove it with "kubectl delete node NAME". Otherwise give this server a unique --node-name.
effect: does-not-start
self-explanatory: true
log:
  outside:
    - 'duplicate node name found, please use a unique name for this node'
examples:
  - 'time="2026-03-01T10:00:00Z" level=fatal msg="etcd cluster join failed: duplicate node name found, please use a unique name for this node"'
