# The prose of repair plans. Steps are printed as shell comments, which zsh runs: use no <, >, ` or $( in them.
onHosts: on {members}
whereToolWorks: where {tool} works

# Tests obey these lines, by the words that test/tools/hand-lines.ts looks for.
step:
  moveData: once removed, stop etcd, and move away {itsData}. Keep the moved data
  join: start etcd with --initial-cluster-state=existing and {initialCluster}
  startFirst: start etcd before anything else, or replace it first
  startForQuorum: start etcd, because nothing can be changed without it
  raiseQuota: start etcd again with {flags}
  defragmentLearner: stop etcd, run {tool} defrag --data-dir=DIR, and start it again{needsEtcdutl|. Without etcdutl, remove it, and add it again with --learner and without data|}
  restart: restart etcd, and wait until it serves
  forceRaftSnapshot: restart etcd with --snapshot-count=1, and wait until it serves
  restoreFlags: restart etcd as it was before, and wait until it serves

hint:
  oneAtATime: '{where}, one at a time'
  retry: if a command times out or reports an unhealthy cluster, wait 5 s and continue from that command
  checkFirst: 'check first: {check}'
  newAddress: 'only if it has a new address, with that in place of {placeholder}:'
  verifySnapshot: 'continue only if this reports an intact snapshot: {command}'
  verifyFile: continue only if bench check --backup FILE reports an intact snapshot
  verifyCopy: continue only if the copy step has printed Copy verified

compaction:
  keepsHour: the last {revisions} {revisions|revision is|revisions are} kept, about an hour
  includesHour: no history is kept, not even the last hour
  rateUnknown: no history is kept, as the write rate is unknown

defragmentation:
  pause: '{member} about {pauseMs}'
  leasesExpire: Leases that are shorter than the pause expire, and their keys are deleted.
  inconsistency: 'Do not stop a member during its defragmentation: up to etcd 3.5.5, that can make its data inconsistent.'

confirmation:
  question: 'Type {choices}:'
  choices: '{first}, or {second}'
  choice: '{answer} if {condition}'
  diskSpace: the disk has enough free space
  copy: the copy is verified
  dataLoss: the data cannot be copied and you accept losing it

precondition:
  reclaimableSpace:
    reason: defragmenting {members} would free nothing
    check: defragmentation frees nothing if live keys fill the database, which bench check --contents shows
  spareVoter:
    reason: quorum would be lost if a member failed during its defragmentation, because {down} {down|is|are} down
    remedy: start {down} first
  noSnapshot:
    reason: a snapshot (backup) is being streamed from {members}, and a defragmentation would block all requests there until it ends
    remedy: wait for the backup to finish, or cancel it ("etcdctl snapshot save", or a backup job). Until then etcd cannot reuse freed pages, and the file keeps growing
    check: '{where}, make sure that no snapshot save is running, or the member blocks until that ends'
  diskSpace:
    reason: the disk of {member} has {freeBytes} free, and a defragmentation writes a copy of up to {neededBytes}
    remedy: >-
      enlarge the volume or delete unrelated files, until {neededBytes} are free on every member.
      If a defragmentation has already failed, delete its member/snap/db.tmp.*
      file{isFragile|, and restart that member, which would otherwise crash at its next read or write|}
    check: >-
      {where}, df -h DATA-DIR must show {neededBytes} available{mayNeedLess| (less if compaction has freed space)|}
      for the copy that defragmentation
      writes{isFragile|. If a defragmentation fails, restart that member at once, or this etcd version crashes|}
  belowQuota: the next put would raise NOSPACE again, because the database of {members} is still above its quota
  verifiedCopy: '{where}, the copy step must have printed Copy verified'
