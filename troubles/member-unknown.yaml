told: the cluster has no member with this ID
why: The member was removed, or the value is a member name or an ID from another cluster.
remedy: Use the ID in the first column of "etcdctl member list".
effect: none
error:
  - 'etcdserver: member not found'
examples:
  - 'Error: etcdserver: member not found'
