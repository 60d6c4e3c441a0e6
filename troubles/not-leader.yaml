told: a request that only the leader can serve was sent to a follower
why: A leadership transfer must be requested from the current leader.
remedy: Find the leader with "etcdctl endpoint status --cluster -w table", and pass its URL in --endpoints.
effect: none
error:
  - 'etcdserver: not leader'
  - no leader endpoint found
examples:
  - 'Error: etcdserver: not leader'
