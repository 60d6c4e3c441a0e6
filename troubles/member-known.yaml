told: the cluster has a member with this peer URL already
why: Somebody has added it before, or the old entry of a member that was replaced is still there.
remedy: 'Check "etcdctl member list". If that entry is the new member, just start it. If it belongs to an old member that no longer runs, remove it first ("etcdctl member remove ID").'
effect: none
error:
  - Peer URLs already exists
  - member ID already exist
examples:
  - 'Error: etcdserver: Peer URLs already exists'
