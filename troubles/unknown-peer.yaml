told: a peer that is not in this member's member list keeps connecting
why: This member may not yet have applied the membership change that added the peer. Alternatively, the peer was bootstrapped with another member ID, for example after it lost its data or its peer URL changed.
remedy: Compare "etcdctl member list" on each member with the ID in the log line. For a few seconds after a member is added, these lines are normal.
effect: none
log:
  tells:
    - 'failed to find member … in cluster …'
    - 'failed to find remote peer in cluster'
examples:
  - '2026-03-01 10:00:00.000001 E | rafthttp: failed to find member 8211f1d0f64f3269 in cluster cdf818194e3a8c32'
