told: a member with this peer URL already exists
why: The member was already added, or the entry of a replaced member was never removed.
remedy: 'Check "etcdctl member list". If the existing entry belongs to the new member, just start that member. If the entry belongs to an old member that no longer runs, remove the entry first ("etcdctl member remove ID").'
destructive: true
effect: none
error:
  - Peer URLs already exists
  - member ID already exist
examples:
  - 'Error: etcdserver: Peer URLs already exists'
