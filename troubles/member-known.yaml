told: a member with this peer URL already exists
why: The member was already added, or the entry of a replaced member was never removed.
remedy: 'Check "etcdctl member list". If that entry is the new member, just start it. If it belongs to an old member that no longer runs, remove it first ("etcdctl member remove ID").'
effect: none
error:
  - Peer URLs already exists
  - member ID already exist
examples:
  - 'Error: etcdserver: Peer URLs already exists'
