# Alarms, the quota, fragmentation, compaction, and what fills the database (--contents).
alarms:
  passed: none
  corrupt: the CORRUPT alarm names {member}
  corruptUnnamed: the CORRUPT alarm names no member
  raised: '{member} raised {alarm}'
  unknown: 'Check the server log for the reason: this version of bench does not know that alarm.'
  seeAlarm: To clear the alarm, follow the "alarms" finding.

quota:
  none: no member has a quota
  share: '{member} uses {share}'
  used: '{shares} of the quota[; {contents}]'
  largeFiles: '{members|only |}{members} {members|is|are} full: {unusedShare} of {members|its database file|their database files} is free space, which defragmenting {members} reclaims'

fragmentation:
  passed: little free space in the database files
  stale: 'unknown until the next write: {member} has not updated its size since the last compaction'
  use: '{member} uses {usedBytes} of {fileBytes}'
  found: 'database files are mostly free space: {uses}'
  noQuorum: Do not defragment until quorum is restored.
  learner: A learner can only be defragmented while it is stopped.
  remedy: 'Defragment one member at a time, the leader last. Each member blocks requests while it is defragmented: {pauses}.'
  later: 'Defragment once {down} {down|is|are} back. Until then, a crash during the defragmentation would cause a loss of quorum.'
  blocked: 'Do not defragment now: {reason}. {remedy}. Then run this check again.'
  compactMeanwhile: You can safely compact in the meantime, which reduces the disk space that defragmentation needs.

history:
  kept: '{kept} {kept|revision|revisions} kept{isCompacted||, never compacted}'
  remedy: 'Compact now, and enable hourly auto-compaction: restart the members with {flags}, {allUp|one at a time|but not yet}[: wait for {down} to come back]. Kubernetes compacts every 5 minutes by itself.'
  denied: '{members} {members|has|have} rejected {count} compaction {count|request|requests} with "permission denied", and accepted none since startup'
  deniedRemedy: 'Compaction requires the root role. Grant it to the user that compacts, such as that of kube-apiserver: "etcdctl user grant-role USER root". Alternatively, let etcd compact by itself with --auto-compaction-retention=1h.'
  noQuorum: 'Restore quorum first: without it, etcd can neither compact nor disarm an alarm.'
  corrupt: 'Resolve the CORRUPT alarm first: etcd rejects compactions while it is raised.'

# Used both before and after NOSPACE is raised.
reclaim:
  defragment: Defragment
  compactAndDefragment: Compact the history ({kept}), and defragment
  sameQuota: Restart {members} with the other members' quota of {quotaBytes}
  noQuota: Restart {members} without a quota, like the other members
  liveData: find the keys that fill the database ("bench check --contents"), delete those that you do not need, and run "bench fix space". If you need all of them, restart one member at a time with a larger --quota-backend-bytes (up to 8 GiB) and without --force-new-cluster, and run "bench fix space" to disarm the alarm
  deleteFirst: Live data uses {share} of the quota, so delete some keys first. {advice} Then reclaim the space. If you need all keys, restart one member at a time with a larger --quota-backend-bytes (up to 8 GiB) instead.
  # Comments among commands.
  seeContents: 'to check first whether live keys fill the quota: {command}'
  compactAll: 'if that is not enough, compact the last hour of history too, then defragment again: {command}'
  restart: start etcd again with {flags}
  inFile: 'if etcd uses a configuration file, it ignores flags, so set these options in the file instead: {lines}'

full:
  disarm: 'Disarm the alarm: there is free space again, but etcd never clears the alarm by itself.'
  smallQuota: '{restart}, then disarm the alarm. Compaction alone would help only briefly.'
  largeFiles: Defragment {members}, then disarm the alarm. The other members need much less space for the same data.
  reclaim: '{reclaim} one member at a time, then disarm the alarm.'
  staleUse: The reported "in use" size is stale until the next defragmentation or write.
  learners: A learner such as {learners} can only be defragmented while it is stopped.
  down: '{down} will raise the alarm again: repeat this check once {down|it is|they are} back.'
  ifItReturns: 'If the alarm returns after a full compaction, live data fills the quota. In that case, delete some keys and check again, or restart each member with a larger --quota-backend-bytes.'

nearlyFull:
  smallQuota: '[Start or reconnect {down} first: a restart now would lose quorum. ]{restart}.'
  compactNow: 'Compact now: etcd reuses the freed pages before it grows the file.'
  largeFiles: 'Defragment {members}: the other members need much less space for the same data. A member blocks requests while it is defragmented: {pauses}.'
  reclaim: '{reclaim}. Alternatively, restart each member with a larger --quota-backend-bytes (up to 8 GiB). A member blocks requests while it is defragmented: {pauses}.'

contents:
  unknown: 'what fills the database is not known: {why}'
  empty: it has no keys
  unprefixed: data without a prefix
  largest: '{prefix} uses {share} of {inUseBytes}, in {keys} {keys|key|keys}[ with {revisions} revisions] of about {valueBytes}{keys|| each}'
  filledBy: '{kind} fill the database: {largest}'
  partial: 'Only the first {share} of {keys} {keys|key|keys} were read: {why}.'
  readMore: 'Other prefixes may be larger: allow more time (--contents=10m), or read a snapshot (--backup FILE --contents).'
  remedy:
    history: Compact the history, and enable hourly auto-compaction ({flags}; Kubernetes compacts by itself).
    customResources: Find the operator that creates these custom resources, and configure it to keep fewer.
    other: Find the client that writes to this prefix, and delete the keys that are not needed.
  deleteEvents: 'Most of the {resource} are in the namespace {namespace}: "kubectl delete events --all -n {namespace}" deletes them.'
  listObjects: 'Most of the {resource} are in the namespace {namespace}: "kubectl get {resource} -n {namespace}" lists them.'
  # By the last part of the Kubernetes prefix.
  remedyByKind:
    events: Find the source of the events (kubectl get events -A), keep them for less than an hour (--event-ttl of kube-apiserver), or move them to a separate etcd (--etcd-servers-overrides).
    secrets: 'Helm keeps ten revisions of each release as secrets: set --history-max, and uninstall unused releases.'
    configmaps: Find the largest ConfigMaps, and move files that are not configuration to another store.
    pods: 'Delete terminated pods: set ttlSecondsAfterFinished for jobs, and lower --terminated-pod-gc-threshold.'
    jobs: Set ttlSecondsAfterFinished for jobs, and lower the history limits of cron jobs.
    replicasets: 'Lower revisionHistoryLimit of the deployments: each keeps ten old replica sets.'
  table:
    title: What fills the database
    noPrefix: (no prefix)
    smaller: '{count} smaller {count|prefix|prefixes}: {share}'
    rest: 'Partly filled pages, and the history of deleted keys: {share}'
    largestValue: 'The largest value that was read: {bytes}, in {prefix}'

objectSize:
  notRead: no value was read
  unprefixed: a key without a prefix
  passed: the largest value that was read is {bytes}, in {where}
  large: '{where} has an object of {bytes}, {fits|close to|above} the request size limit ({limitBytes} unless --max-request-bytes is set)'
