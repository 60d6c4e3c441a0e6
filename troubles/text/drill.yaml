# The results of a failure drill and of an upgrade rehearsal. src/troubles/template.ts describes the syntax.
noWriteLost: no acknowledged write was lost
caughtUp: 'all members caught up within {time}'
writesStopped: 'writes stopped for up to {stoppedMs}[, and {hang}]'
neverResumed: writes had not resumed when the load ended
requestsHung: 'requests hung for up to {hungMs}'
requestsTimedOut: requests hung until the client's timeout of {timeoutMs}
problem: 'requests {hasFailures|failed|stalled} after {doing}'
# {doing} is an event, such as "killing the leader".
event:
  stoppedWrites: '{doing} stopped writes for {neverResumed|at least |}{stoppedMs}[, {hang}], and {failures}'
  noFailures: no request failed
  failures: '{failed} {failed|request|requests} failed'
  raisedLatency: '{doing} raised the median latency from {quietMs} to {p50Ms}[, and {impact}]'
  impact: 'after {doing}, {impact}'
  writesContinued: '{doing} did not stop writes'
  unmeasured: 'the impact of {doing} was not measured'
  harmless: '{events} caused no errors, no write outage and no large rise in median latency'
lag:
  overall: 'while one watcher lagged, the slowest request took {duringMs}[, compared with {beforeMs} before]'
  event: 'after {doing}, the watcher lagged for {laggedMs}[: {changes}]'
  p50Ms: 'median latency {duringMs}[ ({beforeMs} before)]'
  maxMs: 'slowest request {duringMs}[ ({beforeMs} before)]'
  rssBytes: 'memory of that member {duringBytes}[ ({beforeBytes} before)]'
  othersRssBytes: 'of the others up to {duringBytes}[ ({beforeBytes} before)]'
rollingRestart:
  errors: 'clients are affected: requests fail[, writes stop for up to {stoppedMs}], and the slowest request takes {maxMs}'
  unnoticed: 'clients are not affected: no request fails, and the slowest takes {maxMs}'
  delays: 'clients see no errors, but wait for up to {maxMs}[, and writes stop for up to {stoppedMs}]'
partition:
  both: 'both sides of the partition accepted writes: {inside} on the isolated {role}, {outside} on the other members'
  neither: 'neither side accepted writes while the {role} was partitioned'
  onlyInside: 'only one side of the partition accepted writes: {inside} on the isolated {role}, none on the other members'
  onlyOutside: 'only one side of the partition accepted writes: none on the isolated {role}, {outside} on the other members'
upgrade:
  # {path} is the versions in order, such as "3.5.21 to 3.6.4".
  headline:
    works: 'the upgrade from {path} works {isEmpty|on an empty cluster|with this data}'
    unknown: 'this run does not show whether the upgrade from {path} works'
    notReady: 'the cluster is not ready for the upgrade from {path}'
    fails: 'the upgrade from {path} fails'
    rollbackFails: 'the rollback of the upgrade from {path} fails'
    wrongData: 'the upgrade from {path} causes data loss or inconsistency'
    thresholdsMissed: 'the upgrade from {path} works, but the workload misses its thresholds during the upgrade'
  copyStarts: 'the copy of the data directory starts with {version}'
  noQuorum: "one member's data directory cannot form a quorum: pass --data with copies from all members"
  passwordReset: 'resetting the password {helps|fixes|does not fix} the login'
  oldVersion: 'the member {starts|starts|does not start} again with its previous version'
  loadTooShort: 'the load finished before the rehearsal did: use a longer --duration'
  allStart: 'every member starts with {version}'
  noCheckedWriteLost: none of the writes that were read back was lost
  noPuts: 'this workload has no plain puts, which are needed to detect lost writes and stalls: use bench run upgrade'
  # By the id of the check that passed.
  passed:
    one-order: reads and writes are linearizable
    events: no watcher missed an event
    leases: no lease expired early
    equal-data: all members have the same data
  longest:
    writesStoppedMs: 'writes stopped for up to {longestMs} ({stage})'
    hungMs: 'requests waited for up to {longestMs} ({stage})'
  speed:
    unknown: this workload does not show whether the upgrade changes performance
    throughput: 'throughput {beforePerSec} before, {afterPerSec} after'
    latency: 'median latency {beforeMs} before, {afterMs} after'
    busyHost: 'the host was too busy to show whether the upgrade changes performance: {metrics}'
    same: 'this test is too short to show whether performance changes: {metrics}'
    changed: 'the cluster is {isSlower|slower|faster} after the upgrade: {metrics}'
  rollback:
    always: 'rollback to {version} works, both while one member still runs that version and after all members are upgraded'
    afterAll: 'rollback to {version} works after all members are upgraded'
    whileMixed: 'rollback to {version} works while one member still runs that version'
    noDowngrade: 'once all members are upgraded, "downgrade enable" cannot roll back to {version}: take a backup first'
  notes:
    skipsMinor: etcd supports upgrading only one minor version at a time
    emptyCluster: 'most upgrade failures are caused by existing data: add --data with copies of your data directories'
    defaultFlags: 'the members ran without your etcd flags: check your flags with bench check --upgrade-to'
    shortSample: 'performance was measured for only {seconds} {seconds|second|seconds}: to compare the versions, pass both as --target'
  stages:
    title: Stages
    works: works
    fails: fails
    unfinished: not finished
    writesStopped: writes stopped
