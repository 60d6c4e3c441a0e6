# What `bench fix` says about its plans and steps. An error is printed as "why; remedy".
runAgain: run this again
beforeRestart: Before a restart, check that the configuration has no --force-new-cluster, and that --data-dir has not changed.
runAgainLater: run this again later
confirmFlag: --confirm {answer} if {condition}
confirmFlags: '{first}, or with {second}'

cluster:
  rejected: 'etcd rejected the request: {error}'
  checkingPages: checking a snapshot of {member} for corrupt pages
  noLeader: the cluster has no leader
  noLeaderRemedy: wait for the election, and run this again
  noClientUrl: '{member} has no client URL'
  noClientUrlRemedy: start the member first
  snapshotStalled: the snapshot stream from {member} has stalled
  behind: '{member} has not caught up within {minutes} minutes'
  behindRemedy: check its server log, and run this again when it has caught up

# The plan. The commands of a manual step follow its title.
step:
  compact: 'Compact the history up to revision {revision}: {kept}'
  defragment: 'Defragment {member} ({sizeBytes}), which blocks it for about {pauseMs}'
  moveLeader: Transfer the leadership from {from} to {to}
  disarm: Disarm the {alarm} alarm, and test a write
  save: Save a snapshot of {member} in the current directory, and verify it
  remove: Remove {member} ({id}) from the cluster
  add: Add {member} again{isLearner| as a learner|}, with {peerUrls}
  promote: Promote {member} to a voter, once it has caught up
  byHand: 'By hand, {where}:'
  upgrade: 'Upgrade {members} by hand, {where}:'

outcome:
  skipped: 'skipped: {reason}'
  compacted: compacted
  defragmented: defragmented from {beforeBytes} to {afterBytes}
  writable: the alarm is disarmed, and a test write succeeded
  stillFull: a test write failed, because the database is still above its quota
  removed: removed; if the member is still running, it exits by itself
  added: added
  promoted: promoted
  skippedWrites: '{member} stays a learner, because it has applied the Raft log but lacks writes that the leader has'
  skippedWritesRemedy: stop the clients, save a snapshot of the leader, and restore it on all members with "bench fix restore FILE"
  notPromotable: '{member} is still a learner, because it is not connected to the leader or has not caught up'
  leads: '{leader} is the leader'
  alreadyLeads: '{leader} is already the leader'
  stillLeads: '{member} is still the leader'

manual:
  undetectable: 'do it now: bench cannot detect when this step is done'
  caughtUp: '{name} has caught up'
  hasRoom: '{name} has free space in its quota'
  waiting: waiting until {goal}
  interrupted: stopped waiting until {goal}
  unreachable: '{name} is running and connected to its peers, but is unreachable from this host[: {reason}]'

save:
  progress: 'saving a snapshot of {member}: {bytes}'
  failed: 'cannot save a snapshot of {member} to {path}: {error}'
  failedRemedy: run this again, in a directory with enough free space
  unusable: '{path} cannot be restored: {reason}'
  noHash: it has no checksum
  saved: 'saved as {path}: {bytes}, revision {revision}[; the database of {member} is corrupt, so the snapshot may be incomplete: {damage}]'

defrag:
  plan: 'Unused space in the database files: {sizes}.'
  size: '{member} {unusedBytes}'
  nothing: >-
    No member reports reclaimable space.{isFull| The quota is full nevertheless: run "bench fix space".|}
    Space that a compaction has freed may be reported only after the next write.
  blocksAll: All requests are blocked during the defragmentation.
  blocksMember: A member blocks its requests while it is defragmented. Clients that time out fail over to another member.
  failed: 'defragmenting {member} failed: {error}'
  failedRemedy: >-
    defragment no other member. On {member}, check the free disk space and the owner of member/snap, delete any member/snap/db.tmp.*
    file{isFragile|, restart etcd there (this version crashes at its next read or write)|}, and run this again

space:
  nothing: 'Nothing to do: {share} of the quota is in use. To discard the history and shrink the database anyway, add --shrink.'
  plan: '{share} of the quota is in use{isRejecting|, and all puts are rejected|}.'
  compaction: Compaction removes old revisions, not keys. Watches and reads at a compacted revision fail, and must be retried at a newer one.
  neverCompacted: >-
    The history was never compacted, so it can fill the quota again. Unless etcd or kube-apiserver is already set up to compact it, restart
    one member at a time after the repair, with --auto-compaction-mode=periodic --auto-compaction-retention=1h.
  lastHour: If that does not free enough space, the last hour of history is compacted too.
  stillFull: '{share} of the quota is still in use: the last hour of history does not fit.'
  liveData: live data fills {share} of the quota, and no compaction or defragmentation can free it

testWriteFailed: a test write failed ({error})
remains: 'Still failing: {failure}.'
done: Done.
notDone: All steps ran, but the cluster is not healthy. Run "bench check" for the next step.
