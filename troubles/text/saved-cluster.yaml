# The diagnosis of saved files: the headline, the checks of etcdctl output and scrapes, and the list of files.
notCollected: not collected
skipped: 'not known: not collected'
responds: responds

headline:
  cluster: '{state}[ as of {time}]: {members}[ of etcd {versions}][, {leadership}]'
  files: '{state}[ as of {time}]'
  listed: '{count} {count|member|members}'
  seen: 'at least {count} {count|member|members}'
  past: the logs need attention
  partial: no problem found
  INCONCLUSIVE: these files do not show whether etcd is healthy
  symptom: these files show errors about etcd, but not their cause

members:
  passed: '{up} responded[; the files do not show the state of {unknown}]'
  down: '{down} {down|is|are} down or unreachable: {down|it|they} did not respond[{why}], while {up} did'
  why: A member that does not respond serves no clients, and may be missing from the quorum.
  remedy: 'Check whether etcd is running on {down}, and why it stopped: run "bench check --endpoints local" on that host, or read its server log. If etcd is running there, check the network and the firewall.'

leader:
  unnamed: the members that responded have a leader
  partitioned: '{leaderless} {leaderless|is|are} partitioned: {leaderless|it has|they have} no leader, while other members have one[ ({leader})]'
  none: '{leaderless} {leaderless|has|have} no leader, so writes through {leaderless|it|them} fail'
  terms: '{apart} may be partitioned from the leader: {apart|its Raft term is|their Raft terms are} {terms}, while {leader} leads in term {term}'

health:
  threshold: '"etcdctl endpoint health" succeeds on each member that responds'
  passed: '{asked} passed the health check'
  failed: '{failed} {failed|is|are} running, but failed the health check[{why}]'
  remedy: 'The health check is a linearizable read, which needs the leader and a responsive disk. Add the server log of the member to these files, or run "bench check --endpoints local" on its host.'

lag: fewer than {lagEntriesMin} entries behind the leader

separate:
  passed: the statuses are consistent with one cluster
  ids: '{members} belong to separate clusters: their cluster IDs differ'
  leaders: '{leaders} each report that they are the leader ({positions})'
  position: '{member}: term {term}, index {index}'
  split: 'the members have formed separate clusters (split brain): {seen}'
  followers: 'the members have formed separate clusters (split brain): {members} report different leaders in term {term}'
  election: 'the members may have formed separate clusters: {seen}'
  electionWhy: A cluster has one leader. Either an election happened between the two requests, or these members belong to separate clusters.
  askAgain: 'Run "etcdctl endpoint status -w json" again with all endpoints, and check its output. Different cluster IDs, or two leaders again, confirm separate clusters.'
  lists: 'the members have formed separate clusters: one member list has {one}, and another has {other}'
  unlisted: '{unlisted} responded, but {unlisted|is|are} not in the member list: {unlisted|it was|they were} removed, or {unlisted|belongs|belong} to a separate cluster'
  defaults: '{urls} are separate clusters with the same member ID: each was started alone, with the default peer URL'
  remedy: 'If these servers should be one cluster, keep every data directory: each side may have writes that the other lacks. Run "bench check --endpoints ..." with all of their endpoints to compare them. "bench explain other-cluster" has the steps to rejoin a member.'

hashes:
  equal: '{group} have the same hash at revision {revision}'
  differ: 'members have different data at revision {revision}: {hashes}'
  side: '{side} {side|has|have} the hash {hash}'

revisions:
  differ: 'members have different data, because the same Raft log gave them different revisions: {sides}'
  mayDiffer: 'members may have different data, unless a write coincided with the request (run "etcdctl endpoint status -w json" again): {sides}'
  side: '{side} {side|has|have} revision {revision} at applied index {index}'

unstartedWithoutQuorum: 'Start the new member with exactly the peer URL that was added, and with --initial-cluster-state=existing. "etcdctl member remove" and "member update" cannot work now, because they need quorum. If the member cannot start, for example because its peer URL is wrong, run "bench fix restore": it prints the steps to recover from the data directory of a running member.'

doubts:
  title: Open questions
  error: '{path} contains an error that these checks do not explain: {line}'
  unread: 'Part of the etcdctl output in {path} could not be read, so a member or its problem may be missing here. Check the complete output.'
  sizesInUse: 'The members may have different data: at about the same Raft index, {small} has {smallBytes} in use, and {large} has {largeBytes}. A compaction in progress can also cause this.'
  fileSizes: 'The members may have different data: at about the same Raft index, the database file of {small} is {smallBytes}, and that of {large} is {largeBytes}. This is harmless if only some members were defragmented or restored.'
  compare: 'Compare their revisions and hashes with these read-only commands (before etcd 3.3, only the first exists): "etcdctl endpoint status -w json" and "etcdctl endpoint hashkv -w json", each with all members in --endpoints. Then check the output.'
  learners: '{learners} {learners|is a learner|are learners}: a learner does not vote, and adds no fault tolerance until it is promoted. If this persists, check its server log.'

requests:
  title: The requests of etcdctl succeed
  threshold: no error in place of a result
  why: Without a response, the state of the member is unknown.
  failed: 'etcdctl failed[ for {failed}][ because {meaning}]{error}'

alarm: 'the {names} {names|alarm is|alarms are} raised'
space:
  full: 'all puts are rejected because the database reached its quota and etcd raised the NOSPACE alarm[: {size}]'
  near: 'the database is close to its quota, at which all puts are rejected: {size}'
  size: 'the database file of {member} is {bytes}[, of which {usedBytes} is in use][, and its quota is {quotaBytes}]'
  sizeAtDefault: 'the database file of {member} is {bytes}, which is the default quota[, and {usedBytes} of it is in use]'
slowDisk: 'the disk is slow: {seen}'
fsyncStalls: '{count} of {total} WAL fsyncs on {member} stalled for more than {stallMs}'
corruptAlarm: 'etcd rejects all writes because it detected that members have different data: {alarms}'

period:
  sinceStart: '{seen}, measured since etcd started'
  between: 'between the two scrapes, {seen}'
leaderChanges: '{member} saw {count} leader {count|change|changes} {isIncrease|between the two scrapes|since it started}[ ({ms} apart)]'
slowApplies:
  threshold: '{share} of the requests'
  seen: '{member} took longer than 100 ms to apply {count} {count|request|requests} {isIncrease|between the two scrapes|since it started}[ ({ms} apart)]'

# By problem id. They replace the remedies of the live checks, which introduce commands that change state.
remedies:
  quota: 'Run "bench fix space" against the cluster: it checks what can be reclaimed, then compacts, defragments and disarms the alarm. If live keys fill the quota, delete some or raise --quota-backend-bytes. "bench explain quota" has the details.'
  alarm-left: 'Run "bench fix space" against the cluster: it verifies that there is free space, and disarms the alarm.'
  quota-near: 'Run "bench fix space" against the cluster: it checks what can be reclaimed, then compacts and defragments. If live keys fill the quota, delete some or raise --quota-backend-bytes.'
  fragmentation: 'Run "bench fix defrag" against the cluster: it checks that a defragmentation is safe, and then defragments one member at a time.'
  unequal-data: 'Do not delete any data yet. Run "bench check --endpoints ..." against the cluster: it compares the members, and prints the repair if it can determine whose data is correct. "bench explain unequal-data" has the details.'
  never-started: 'Start the member, or remove it if it is not needed. If it fails to start, add its server log to these files. "bench check --endpoints ..." verifies the current state and prints the commands.'
  learner-left: 'Promote the learner once it has caught up: "bench check --endpoints ..." verifies that and prints the command. If it does not catch up, add its server log to these files.'

files:
  title: Files
  uses:
    etcdctl: etcdctl output
    scrapes: metrics
    log: server logs
    config: configuration
    pods: pod status
    hosts: host output
    clientErrors: client errors
  used: '{use}: {paths}'
  many: '{use}: {count} files'
  problem: '{isUsed|partly used|not used}: {path} ({problem})'
  root: 'paths are relative to {root}'
  ignored: '{count} other {count|file was|files were} ignored'

slowHealth: the health check of {endpoint} took {tookMs}
oddList: member list {position} of {count} differs from the lists before and after it, in the {ids|entry|entries} of {ids}
