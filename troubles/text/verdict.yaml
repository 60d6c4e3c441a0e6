# The verdict of a run, and the facts that decide it. src/troubles/template.ts describes the syntax.
server:
  builtIn: the built-in server
  etcd: 'etcd[ {version}]'
  cluster: 'the cluster[ ({endpoints} endpoints)]'
  endpoint: 'the server at {name}'
  tested: '{server}[ on {hosts}]'
  thisHost: this host
  storage: 'data on {storage}'
  volatileStorage: so no disk was tested
  label: '{label} is --target {target}'
# The headline for one target, by verdict.
load:
  PASS: '{server} sustains workload {workload}[ on {hosts}]{isClose|, with little headroom|}[, in a test of only {shortMs}]'
  MEASURED: '{tested} was measured; workload {workload} has no thresholds to pass or fail'
  FAIL: '{server} does not sustain workload {workload}[ on {hosts}]{etcdFails|, and etcd would probably fail too|}[: {problem}]'
  INVALID: 'the load generator or its host distorted this run, so the result says nothing about {tested}'
  INCONCLUSIVE: 'this run does not show whether {server} sustains workload {workload}[ on {hosts}]'
  INTERRUPTED: this run was interrupted
  CLEANUP FAILED: 'keys written by this run may remain in {tested}'
ceiling: '{server} sustains only {achieved} of {offered} {arePuts|puts|requests}/s[ on {hosts}]{etcdFails|, and etcd would probably fail too|}[: {problem}]'
onlySymptom: '{symptom}, but the cause was not found'
onlyBuiltIn: '{server} sustains workload {workload}, but etcd would probably fail on this host[ (a test of only {shortMs})]'
# By the id of the cause.
problems:
  host-cpu: the CPUs are the bottleneck
  server-cpu: the server's CPUs are the bottleneck[ on {hosts}]
  cpu-quota: a CPU limit is the bottleneck[ on {hosts}]
  single-thread: one thread is the bottleneck[ on {hosts}]
  disk-iops: an IOPS limit is the bottleneck[ on {hosts}]
  disk-bandwidth: a disk bandwidth limit is the bottleneck[ on {hosts}]
  wal-fsync-latency: WAL fsyncs are slow[ on {hosts}]
  backend-commit-latency: backend commits are slow[ on {hosts}]
  other-writers: other processes keep the disk busy
  page-faults: page faults delay requests[ on {hosts}]
  network: the network is slow[ ({hosts})]
  peer-latency: the round trip between the members is too long[ for {hosts}]
  network-stall: the simulated network stalled
  clients: the workload has too few clients
  overload: the server is saturated, but the bottleneck was not found
  short-timeout: the request timeout is too short
  compaction: a compaction stalled requests
  defragmentation: a defragmentation blocked requests[ ({hosts})]
  snapshot: requests stalled during a snapshot
  slow-watchers: watch events fell behind
  quorum-lost: the cluster lost quorum
  leader-changes: the leader changed
  member-down: a member went down[ ({hosts})]
  member-restarted: a member restarted[ ({hosts})]
  member-silent: a member stopped responding[ ({hosts})]
  member-cut: client connections were closed[ ({hosts})]
  member-slow: one member is slow[ ({hosts})]
drill:
  PASS: '{tested} survives this drill{isClose|, with little headroom|}'
  FAIL: '{tested} fails this drill[: {problem}]'
  INCONCLUSIVE: 'this run does not show whether {tested} survives the drill'
notRecovered: '{tested} meets the thresholds of this drill, but bench could not confirm that the cluster recovered'
passedWithErrors: '{tested} meets the thresholds, but some requests failed'
# The headline for several targets, by the worst verdict.
several:
  PASS: every target sustains this workload
  MEASURED: this workload has no thresholds to pass or fail
  FAIL: at least one target does not sustain this workload
  INVALID: the load generator or its host distorted this run
  INCONCLUSIVE: this run does not show whether every target sustains the workload
  INTERRUPTED: this run was interrupted
  CLEANUP FAILED: keys written by this run may remain
allFailed: no target sustains this workload
noTarget: no target was measured
reliablePass: 'the warnings do not put this pass in doubt: the problems that they report can only make results worse'
estimate:
  note: '{estimate}. To measure etcd, use --target {target}'
  general: this run did not test etcd, which needs an estimated {ratio} times the CPU time of the built-in server at high rates
  cores: "{outlook}: an estimated {cores} cores for {perSec} ({ratio} times the built-in server's), and the load generator and other processes left {left} for the server"
  outlook:
    short: etcd would probably lack CPU
    close: etcd may lack CPU
    enough: etcd would probably have enough CPU
noMetrics: 'disk latency and leader changes were not checked on every member: {reason}'
maintenance: the {count||longest }{kind} took {tookMs} on the server[, with {faults} major page faults][, and requests around that time took up to {slowestMs}]
because: 'cause: {cause}'
during: 'while {condition}'
interrupted:
  by: 'interrupted by {signal}'
  lastRound: the last round of this target did not finish
cleanup:
  done: all keys written by the run were deleted
  keysLeft: '{keysLeft} {keysLeft|key remains|keys remain} under {prefix}[ ({error})]'
  unknown: 'keys may remain under {prefix}[ ({error})]'
  loadVerdict: 'result of the load: {verdict}, {fact}'
incomplete:
  serverExited: '{reason} during the load'
  nothingMeasured: 'nothing was measured[: {reason}]'
  loadEnded: 'the load stopped early: {reason}'
  roundsEnded: '{count} of {rounds} rounds stopped early: {reason}'
  roundsRan: '{rounds} of {roundsAsked} rounds ran[: {reason}]'
  drillError: 'the drill hit an error while {doing}: {error}'
  lateEvent: 'the load ended before {doing}'
  noEvent: none of the planned events took place
  tokenExpired: the auth token of --user expired during the load, or a server restart invalidated it
search:
  aborted: the search was aborted
  abortedRemedy: Stop the other processes on this host, then repeat the search.
  endedEarly: 'the search stopped early: {reason}'
  onlyTrialsPassed: short trials passed, but no full-length run passed
thresholds:
  oneMet: 'the threshold is met: {metrics}'
  allMet: 'all {count} thresholds are met: {metrics}'
  rate: 'throughput was {achievedPerSec}[ (requested: {offeredPerSec})]'
  latency: 'p99 latency was {p99Ms} (slowest request: {maxMs})'
  eventLatency: 'watch event p99 was {p99Ms}'
  littleHeadroom: 'little headroom: {threshold}'
  onlyRateMet: 'throughput met its threshold ({achievedPerSec}), but {fact}'
  excused: '{threshold} (the load generator or its host may be the cause)'
  withoutDelay: "{evidence}[; {withoutDelay} without the generator's delay]"
blame:
  sentLate: 'requests were sent {lateness}, so the target may not be at fault'
  onlySentLate: 'the load generator sent requests late; without that delay, {failed|the threshold|these thresholds} would have been met'
  eventsReadLate: bench lacked the CPU time to read watch events promptly, so the target may not be at fault
  eventsUnread: '{missing}, but bench lacked the CPU time to read them'
  mayBeMet: '{failed|the threshold|these thresholds} may be met in an undisturbed run'
  meanwhile: 'at the same time, {cause}'
# Why a failed load is repeated, and how the repeat went.
repeat:
  briefProblem: 'all slow or failed requests fell within {badSeconds} of {allSeconds} seconds'
  fewSeconds: all slow or failed requests fell within a few seconds
  slowWhile: 'the load failed while {contention}'
  generatorLate: the load generator sent requests late
  first: 'in the first attempt, {reason}'
  passed: the load was repeated, and met all thresholds
  undisturbed: the load was repeated without disturbance
  notPassed: the load was repeated, and did not pass either
  unfinished: the load was repeated, but the repeat did not finish
  otherCause: 'Run the workload again before you change anything: the repeat also failed, but without this cause[ ({cause})].'
  transientCause: No action is needed, because the problem did not recur when the load was repeated.
# What to do about a run that did not pass, if no cause has a remedy.
remedy:
  wrongData: 'Keep the run directory, which has the server logs, and report this result to the maintainers of the server.'
  generatorCrashed: 'Check that this host has free memory for bench. If the error recurs, report it with the run directory.'
  quota: "Use a shorter --duration or a lower --rate, or raise the server's --quota-backend-bytes."
  fixError: Resolve the error that stopped the run before you repeat it.
  serverLost: 'Find out why the server stopped serving: {isStarted|read the end of its log in the run directory|run bench check against the same endpoints}.'
  token: "Authenticate with a client certificate, or set the server's --auth-token-ttl to more than the length of the run."
  generatorLate: 'Run bench on a host with idle cores, or lower the rate.'
  eventFailed: 'Find out why the event failed: read the server logs in the run directory.'
  noLag: 'Give the watcher more to lag behind: raise --rate or values.size for "stall-watch", and preload for "replay-watch".'
  missingParts: Read the output of the load generators that did not report, and check that they can reach the cluster.
  allCopies: Pass --data once for each member of the cluster.
  writeLimit: 'Raise --max-bytes, or write smaller values, so that the load can finish.'
  missingRounds: Find out from the output of the run why rounds are missing.
  idleHost: Repeat the run on an otherwise idle host.
  longer: Use a longer --duration.
  needsMetrics: Make /metrics of every member reachable from this host, because a threshold needs the server's metrics.
  drill:
    defragmentation: A member serves no requests during a defragmentation. Move its clients to the other members first, and defragment one member at a time.
    election: Writes stop until a new leader is elected. To see whether that can be faster, run bench run timeouts.
    other: See in the HTML report which event the failed or slow requests followed.
  unknown:
    noMetrics: 'The cause was not found, because the server metrics could not be read. Make /metrics reachable from this host, so that bench can measure fsync latency and leader changes.'
    cluster: "The cause was not found. Next, measure the members' hosts: repeat the run with --ssh, which only reads from them."
    hosts: 'The cause was not found. Next, run bench check with the same --ssh or --kube, which also reads the server logs.'
    started: 'The cause was not found. Next, check whether a lighter load fails too, and search the server logs in the run directory for "took too long".'
