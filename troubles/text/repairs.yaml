# The prose of repair plans. Steps are printed as shell comments, which zsh runs: use no <, >, ` or $( in them.
onHosts: on {members}
whereToolWorks: where {tool} works

# Tests obey these lines, by the words that test/tools/hand-lines.ts looks for.
step:
  moveData: after the member has been removed from the cluster, stop etcd and move away {itsData}. Keep the moved data. Set --initial-cluster-state=existing now, or a reboot can create a second cluster
  join: start etcd with --initial-cluster-state=existing and {initialCluster}
  restartForLogins: once etcd logs that it is ready to serve, restart it. Until then, this version may reject every user
  startFirst: start etcd before anything else, or replace this member first
  reconnectFirst: restore the connection to the other members before anything else
  startForQuorum: start etcd, because the cluster cannot be changed without this member
  raiseQuota: start etcd again with {flags}
  defragmentLearner: stop etcd, run {tool} defrag --data-dir=DIR, and start it again{needsEtcdutl|. Without etcdutl, remove the member, and add it again with --learner and without its data|}
  restart: restart etcd, and wait until it serves requests
  forceRaftSnapshot: restart etcd with --snapshot-count=1, and wait until it serves requests
  restoreFlags: restart etcd with its original flags, and wait until it serves requests

hint:
  oneAtATime: '{where}, one at a time'
  retry: if a command times out or reports an unhealthy cluster, wait 5 s, repeat the failed command, and then run the remaining ones
  blocked: '{remedy}: {reason}'
  checkFirst: 'check first: {check}'
  newAddress: 'only if the member has a new address (replace {placeholder} with that address):'
  verifySnapshot: 'continue only if this reports an intact snapshot: {command}'
  awaitLearner: continue only when bench check reports that the learner has caught up, because etcd would also promote a learner that has just crashed
  forgetsPromotion: etcd 3.5.1 to 3.5.19 does not store a promotion in its database. Upgrade to 3.5.26 or later before you upgrade to 3.6
  verifyFile: continue only if bench check --backup FILE reports an intact snapshot
  verifyCopy: continue only if the copy step has printed Copy verified

compaction:
  keepsHour: the last {revisions} {revisions|revision is|revisions are} kept, about an hour of history
  includesHour: no history is kept, not even the last hour
  rateUnknown: no history is kept, as the write rate is unknown

defragmentation:
  pause: '{member} for about {pauseMs}'
  leasesExpire: Leases that are shorter than the pause expire, and their keys are deleted.
  inconsistency: 'Do not stop a member during its defragmentation: up to etcd 3.5.5, that can make its data inconsistent.'

confirmation:
  question: 'Type {choices}:'
  choices: '{first}, or {second}'
  choice: '{answer} if {condition}'
  diskSpace: the disk has enough free space
  copy: the copy is verified
  noNewerData: the member has no data that the cluster lacks
  dataLoss: the data cannot be copied and you accept losing it

precondition:
  reclaimableSpace:
    reason: defragmenting {members} would free nothing
    check: use bench check --contents to see whether live keys fill the database. If they do, defragmentation frees nothing
  spareVoter:
    reason: the quorum cannot spare another member, because {members} {members|is|are} down or partitioned
    remedy: start or reconnect {members} first
  successor:
    reason: the leadership cannot be transferred to {members}, which is down or partitioned
    remedy: start or reconnect {members} first
  learnerLimit:
    reason: the member has to rejoin as a learner, and etcd would reject it while {members} {members|is a learner|are learners}
    remedy: promote or remove {members} first, with "etcdctl member promote" or "etcdctl member remove"
  forced:
    reason: '{members} {members|runs|run} with --force-new-cluster, and at the next start would drop all other members, together with their latest writes'
    remedy: remove that flag from the configuration of {members}, and restart etcd there
  caughtUp:
    reason: '{behind} {behind|has|have} not caught up with the leader, and defragmenting a member while it applies a Raft snapshot can corrupt its data'
    remedy: wait until {behind} {behind|has|have} caught up, and then run this command again
  noSnapshot:
    reason: a snapshot (backup) is being streamed from {members}, and a defragmentation would block all requests there until the backup ends
    remedy: wait for the backup to finish, or cancel it ("etcdctl snapshot save", or a backup job). Until then etcd cannot reuse freed pages, and the file keeps growing
    check: '{where}, make sure that no snapshot save is running. Otherwise, defragmentation blocks the member until the snapshot is complete'
  spaceForWal: '{where}, df -h DATA-DIR must show {neededBytes} available, and DATA-DIR/member must exist, because a crash there during the replacement would stop all writes'
  diskSpace:
    reason: the disk of {member} has {freeBytes} free, and a defragmentation writes a copy of up to {neededBytes}
    remedy: >-
      enlarge the volume or delete unrelated files, until {neededBytes} are free on every member.
      If a defragmentation has already failed, delete its member/snap/db.tmp.*
      file{isFragile|, and restart that member, which would otherwise crash at its next read or write|}
    check: >-
      {where}, df -h DATA-DIR must show {neededBytes} available{mayNeedLess| (less if compaction has freed space)|},
      because defragmentation writes a copy of the
      database{isFragile|. If a defragmentation fails, restart that member at once, or this etcd version crashes|}
  belowQuota: the next put would raise NOSPACE again, because the database of {members} is still above its quota
  laterWrites: >-
    {peers} restarted in the last 24 hours, or while {members} {members|was|were} down. If {peers|its|their} data was lost, restored or
    rolled back, only {members} may have the last writes. To compare the data directories, use bench fix replace with --ssh
  unknownUptime: >-
    without /metrics, bench cannot tell whether the other members have restarted. If their data was lost, restored or
    rolled back, only {members} may have the last writes. To compare the data directories, use bench fix replace with --ssh
  onlyCopy: >-
    {members} may have the only copy of your data. The running members {isEmpty|have no keys|have never seen that member start}, which
    also happens when they lose their data and form a new cluster. Run bench check --backup DATA-DIR on {members}. If that
    directory has your data, do not replace the member, but use bench fix restore DATA-DIR
  verifiedCopy: '{where}, the copy step must have printed Copy verified'
