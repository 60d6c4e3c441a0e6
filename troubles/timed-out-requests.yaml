told: requests timed out before a quorum committed them
says: requests on {who} timed out before a quorum committed them
cause: slow-requests
why: A write commits once a majority of the members has it on disk. It times out if the leader is lost in the meantime, or if the members are too slow.
remedy: '{find-slowness}'
effect: slow
symptom: true
caused-by:
  member:
    [
      slow-disk,
      cpu,
      cpu-quota,
      large-reads,
      defragmentation,
      cpu-or-disk,
      standstill,
      standstill-in-sync,
      any-away,
      any-does-not-start,
      any-ends,
      any-wrong-data,
    ]
  cluster: [no-majority, no-way-between]
error:
  - 'etcdserver: request timed out'
examples:
  - 'Error: etcdserver: request timed out, possibly due to previous leader failure'
