# The findings of the checks of a run (src/checks/run). src/troubles/template.ts describes the syntax.
notMeasured: not measured
nothingMeasured: nothing was measured

when:
  throughout: throughout
  at: '[in round {round} ]at {from}[ and {more} more {more|time|times}]'
  between: '[in round {round} ]from {from} to {to}[ and {more} more {more|time|times}]'

outages:
  down: '{member} went down {when} and did not come back'
  restarted: '{member} restarted and was unavailable {when}'
  silent: '{member} did not respond {when}'
  cut: '{member} lost its client connections {when} but kept running'

server:
  noMetrics: 'no metrics from the server: {reason}'
  inDrill: the drill disrupts members on purpose
  members: '{count} {count|member|members}'
  leaderChangesUnknown: the server metrics from this run do not include leader changes
  sameLeader: no change
  leaderChanges: '{count} leader {count|change|changes}{lostLeader|, and members had no leader|}'
  leaderless: members had no leader
  walFsync: WAL fsync
  backendCommit: backend commit
  diskUnknown: '{what} was not measured during the load'
  diskLatency: '{what} p99 was typically {medianMs}, and at worst {maxMs}[, but {volatile} is not a disk]'
  storageUnknown: 'unknown: bench did not start this server'
  volatileStorage: the data was on {storage}, so this run does not measure a disk
  partlyVolatile: the data of {hosts} was on tmpfs, so the result does not apply to a cluster on disks
  volatileRemedy: Repeat the run with --dir on the file system that the cluster will use.
  networkStorage: the data was on {storage}, a network file system

generator:
  closedLoop: this workload has no schedule, because each client sends as fast as the server responds
  slip: 'requests were sent up to {maxMs} late (p99: {p99Ms})[; the delay was longest in {lateParts}]'
  meanSlip: "{meanMs} late on average ({lateShare} of the load's duration)"
  sentLate: they were {lateness}
  unsent: '{unsentShare} of the requests were never sent[: the load generator sent {sentPerSec} instead of {offeredPerSec}]'
  lag: "the load generator's event loop lag was {p99Ms} at p99[ (maximum: {maxMs})][; it stalled for a total of {stalledMs} in one round]"
  gcPause: 'the longest garbage collection pause took {longestMs}[, and all pauses together took {totalMs}]'

cpu:
  unknown: CPU usage could not be read
  stealUnknown: CPU steal could not be read
  usage: '{busyShare} of {cpus} {cpus|CPU|CPUs} busy[: {users}]'
  user: '{name} {cores} {cores|core|cores}'
  server: server
  generator: generator
  rest: everything else
  loadFromRemedy: Send the load from a host with idle cores and no member, with `--load-from HOST`.
  sharedHostRemedy: Run bench on a different host than the server, or use a host with more cores.
  remedy: Run bench on a host with more cores.
  generatorHost: the load generator's host
  onHost: '[on {host}, ]{usage}'
  otherProcesses: '[in round {round} ]{usage}[, and {more}]'

requests:
  noErrors: no errors in {total} {total|request|requests}
  failed: '{errors} of {total} {total|request|requests} failed ({codes})[, and {unsent} more {unsent|was|were} never sent]'
  unsent: '{unsent} of {total} requests {unsent|was|were} never sent because all clients were busy'
  failedWith: '{errors} of {total} {total|request|requests} failed, {errorShare}: {reasons}[ and {more} other {more|message|messages}]'
  closedLoop: 'closed loop: {clients} {clients|client|clients} can send {maxPerSec} when a response takes {meanMs}'
  someClientsBusy: 'on average, {busyShare} of {clients} {clients|client|clients} were waiting for a response'
  allClientsBusy: '{clients|the|all} {clients} {clients|client was|clients were} waiting for responses, which limits the rate to {maxPerSec} when a response takes {meanMs}'

parts:
  complete: 'all {count} load generators reported'
  missing: '{missingShare} of the load is missing: {parts}'
  leftOut: part {part} ({reason})
  late: part {part}[ on {hostname}] ({lateP99Ms})
  others: '{count} others'
  distributed: load sent by {count} load generators on {hosts} hosts
  serverAmongThem: server on one of those hosts
  sameHost: server and load generator on the same host

thresholds:
  source: the workload
  rate:
    title: Rate over {limitPerSec}
    threshold: 'over {limitPerSec} (minRate[: {percent} % of the offered rate])'
    summary: throughput was {measured}, against a minimum of {limitPerSec}
    why: If the server cannot reach this throughput, requests queue up and latency keeps growing.
    remedy: Find the server's bottleneck, or lower the rate.
  errors:
    title: At most {limitShare} of the requests failed
    none: No request failed
    threshold: up to {limitShare} (maxErrors)
    thresholdNone: none (maxErrors)
    summary: '{failed}, and the limit is {limitShare}{isDefault| (the default of maxErrors)|}'
    summaryNone: '{failed}, and the workload allows no errors'
    noFailure: no request failed
    why: The client has to retry every failed read or write.
    remedy: See the "errors" check for the reasons.
  latency:
    title: '{name} up to {limitMs}'
    threshold: up to {limitMs} ({field})
    summary: '{name} was {measured}, against a limit of {limitMs}'
    summaryUnknown: '{name} is {measured}'
    tooFew: 'unknown (only {count} of the {needed} required samples)'
    why: Latency is the time that a client waits for a response.
    whyEvents: Until a watch event arrives, controllers and caches work with stale data.
    remedy: Find the slow period in the report's timeline, and compare it with the server and disk metrics.
  names:
    latency-p50: p50
    latency-p90: p90
    latency-p99: p99
    latency-p999: p99.9
    latency-max: slowest request
    latency-stddev: standard deviation
    event-latency-p99: event p99
  ofOperation: '{name} of {operation}'
  server:
    title: '{name} up to {limit}'
    threshold: up to {limit} ({setting})
    summary: 'the {name} was {measured}, against a limit of {limit}'
    summaryUnknown: 'the {name} is {measured}'
    unknown: unknown (not every member reported it)
  server-fsync-p99:
    name: WAL fsync p99
    why: Every write waits for a WAL fsync on a quorum of the members.
    remedy: Check the members' disks for other writers, and for limits on their IOPS or bandwidth.
  server-leader-changes:
    name: leader change count
    why: Writes stop during an election.
    remedy: Find the elections in the report's timeline, and compare them with the disk and CPU metrics.
  server-database-size:
    name: database size
    why: At its quota, etcd rejects all writes.
    remedy: Compact more often, or store less data.

drill:
  unfinished: the drill did not finish
  unreadable: the keys could not be read after the load
  intact: 'bench read back [{checked} of ]{acknowledged} acknowledged {acknowledged|put|puts}{hasWarmUp|, including the warm-up|}'
  lost: '{lost} of {acknowledged} acknowledged {acknowledged|write|writes} lost, the first at {firstMs}: {key}'
  stillBehind: a member was still behind after 30 s
  caughtUp: all members applied a final test write within {time}
  noHistory: no history of reads and writes was recorded
  tooManyUnanswered: too many writes got no response
  calls: '[{checked} of ]{total} {total|call|calls}'
  notLinearizable: the responses for history/{key} are not linearizable, starting at {calledMs}

watch:
  unfinished: the watchers did not finish
  unsettled: the cluster did not respond after the load, so the last events could not be verified
  delivered: '{events} {events|event|events} at {watchers} {watchers|watcher|watchers}'
  noneCompacted: none
  compacted: '{count} {count|event was|events were} compacted before a watcher received {count|it|them}'
  noProgress: the workload requests no progress notifications
  noneEarly: no notification arrived before its events
  afterProgress: '{count} {count|event|events} arrived after a progress notification that already covered {count|it|them}'
  readLate: the load generator lacked the CPU time to read events promptly during {delayedShare} of the load
  undelivered: '{count} acknowledged {count|put|puts} reached no watcher, the first at revision {revision}'
  faults: 'watchers {faults}: the worst is watcher {watcher} at {endpoint}, starting at revision {revision}'
  lost: lost {count} {count|event|events}
  doubled: received {count} {count|event|events} twice
  disordered: received {count} {count|event|events} out of order
  cause: the server lost, duplicated or reordered watch events
  outstanding: '{behind} of {watchers} {watchers|watcher|watchers} had not received {events} {events|event|events} 10 s after the load ended'

upgrade:
  stages:
    first-start: each copy alone with {to}
    before: '{from} before'
    snapshot: Raft snapshots of {from}
    upgrade: '{from} to {to}'
    return: one member back to {to}
    restart: restarts with {to}
    downgrade: all back to {to}
  when:
    first-start: at its first start with {to}
    before: before the upgrade from {from}
    snapshot: during the Raft snapshots with {from}
    upgrade: during the upgrade from {from} to {to}
    return: during the rollback to {to}, while one member still ran the old version
    restart: after a Raft snapshot and a restart with {to}
    downgrade: during the downgrade to {to}, after all members were upgraded
  faults:
    ended: '{members} terminated[ with {how}] {when}[: "{detail}"]'
    not-ready: '{members} did not become ready {when}: {detail}'
    old-peer-urls: '{members} {members|has|have} outdated peer URLs {when}: {detail}'
    other-members: '{members} {members|has|have} a different member list {when}: {detail}'
    unequal-data: the members have different data {when}{excerpt}
    login-refused: 'a user that was added {when} cannot authenticate at {members}: "{detail}"'
    stuck: 'the rehearsal got stuck {when}: {detail}'
  checkLogs: Run "bench check --log" on the run directory to find out what happened.[ The member's server log there is {log}.]
  remedy: "{remedy}[ The member's server log is {log} in the run directory.]"
  unfinished: the rehearsal did not finish
  notReached: the rehearsal stopped before this stage
  oneCopy: only one member was started, because the data of the other members was not provided
  noRollback: these versions do not support the rollback of a single member
  lastCompared: 'the hashes were last compared after the stage "{stage}"'
  noHashes: there were no hashes to compare
  leases: '{watched} {watched|lease|leases}'
  leasesExpired: '{endedEarly} of {watched} {watched|lease|leases} expired early'
