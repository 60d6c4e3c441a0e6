told: requests timed out before a quorum committed them
says: requests on {who} timed out before a quorum committed them; these logs do not show why
cause: slow-requests
why: A write commits once a majority of the members has it on disk. It times out if the leader is lost in the meantime, or if the members are too slow.
remedy: '{find-slowness}'
effect: slow
error:
  - 'etcdserver: request timed out'
examples:
  - 'Error: etcdserver: request timed out, possibly due to previous leader failure'
