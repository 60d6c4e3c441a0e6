# The verdict and the criteria of a suite (src/checks/suite). Syntax: src/troubles/template.ts.
thisHost: this host
load:
  nodes: '{nodes} Kubernetes {nodes|node|nodes}'
  workload: workload {name}
  fixedRate: '{requests} requests per second'
  closedLoop: requests as fast as etcd answered them
  figures: 'bench sent {requests}[ ({readShare} reads)] from {clients} {clients|client|clients}[, with {watches} {watches|watch|watches}][, on {keys} stored keys ({storedBytes})][. The load assumes {assumed}]'
  described: 'workload {name}: {description}'
  timed: '{name}[ (tested for {changedMs})]'
headline:
  ready: '{hosts} {hosts|is|are} ready for {load}[, with {warnings} {warnings|warning|warnings}]'
  passed: '{server} on {hosts} passed the {isQuick|quick checks|checks}[ for {load}][, with {warnings} {warnings|warning|warnings}]'
  measured: '{server} on {hosts} was measured; no step has thresholds to pass or fail'
  notReady: '{hosts} {hosts|is|are} not ready for {load}: {problem}'
  failed: '{server} on {hosts} failed the checks[ for {load}]: {problem}'
  undecided: 'the checks of {hosts} are incomplete: {problem}'
  interrupted: the checks of {hosts} stopped after {done} of {steps} steps
builtIn: the built-in server
skipped:
  needs: the step {step} did not pass
  failed: the suite had already failed
  stopped: the suite stopped before this step
  value: not measured
  problem: 'no result for "{name}", because {reason}'
  remedy: Run the suite again, while nothing else uses the hosts.
source:
  user: set for this run
  workload: the thresholds of the workload
  fsync-p99: etcd FAQ; OpenShift, recommended etcd practices
  peer-rtt-p99: OpenShift, recommended etcd practices
  packet-loss: OpenShift assisted installer
  peer-bandwidth: a tenth of the 1 GbE in the etcd hardware guide
  leader-loss: quorumbench (three default election timeouts)
  hostChecks: etcd hardware guide; bench check
  timeouts: etcd tuning guide; quorumbench

fsync-p99:
  name: fsync p99
  problem: the fsync p99 of {hosts} is {hosts||up to }{value} without a load
  remedy: Check the disk of {hosts} for other writers, and for limits on its IOPS or bandwidth.
peer-rtt-p99:
  name: peer RTT p99
  problem: the p99 of the peer round trips of {hosts} is {hosts||up to }{value}
  remedy: Check the network path of {hosts} with "mtr".
packet-loss:
  name: packet loss
  problem: '{value} of the probes on a link of {hosts} needed a retransmission'
  remedy: Find out where the links of {hosts} drop packets, with "ip -s link" and "mtr".
peer-bandwidth:
  name: peer Mbit/s
  value: '{isMore|> |}{megabits}'
  problem: a TCP connection on a link of {hosts} reached only {value} Mbit/s
  remedy: Check the link speed and traffic shaping of {hosts}, with "ethtool", "tc qdisc" and "iperf3".
throttled: Stop the CPU throttling on {hosts}, which makes disks and links look slow too, and run again.
volatile:
  name: storage
  reason: the data of {hosts} was on {fileSystem}, not on a volume for etcd
  remedy: Run again with --dir or --storage-class for the disk that etcd will use.
host-checks:
  name: host checks
  passed: '{count} of {total}'
  finding: '{hosts}: {evidence}'
  more: The report has {count} more {count|finding|findings} about the hosts.
leaders:
  name: '{figure} as leader'
  slow: the load passes overall, but missed its limit while {hosts} led
  remedy: Run the suite again, to see whether the same leader is slow.
  problem: the load fails, but the cause was not found
member-down:
  name: one member down
  value: '{figure}[ without {hosts}]'
  problem: 'the load fails with one member down[, because {cause}]'
compaction:
  name: compaction
  value: '[took {tookMs}, ][slowest {slowestMs}; run ]{figure}'
  problem: 'the compaction step fails[, because {cause}]'
  quick: the load failed in the seconds around a compaction, which only the full suite can judge
  unseen: no member reported a compaction
leader-loss:
  name: leader loss
  value: 'no writes for {stoppedMs}, {failed} failed[, hung {slowestMs}]'
  problem: writes stop for {stoppedMs} after the leader is lost
  remedy: Run "bench run timeouts" on these hosts, which repeats the drill with several election timeouts.
  unseen: the drill did not measure a write outage
headroom:
  name: headroom
  value: '{figure} at {share}'
  problem: 'the load fails at {share} of its rate[, because {cause}]'
  remedy: If the load will grow, find the limit with "bench run capacity" or "--search".
timeouts:
  name: default timeouts
  value: longest fsync {stallMs}
  unseen: no load passed
  stalls: the default timeouts leave little margin for the stall of {stallMs} on {hosts}
  roundTrip: the peer round trip of {roundTripMs} exceeds the default heartbeat interval
  elections: the leader changed during a load that injected no fault
  remedy: Compare timeouts on these hosts with "bench run timeouts".
step:
  unmeasured: the run was {isInvalid|distorted by the load generator or its host|inconclusive}
  problem: 'in the step {name}, {meaning}'
  noThresholds: the workload has no thresholds
  addThresholds: Give the workload of this step thresholds, and run the suite again.
  noLimit: none
  tooLow: the search reached {foundPerSec}, but the load needs {neededPerSec}
figure:
  rate: throughput
  latency-max: slowest
  error-rate: errors

# For a reader who does not know etcd.
explanation:
  fsync-p99: how long the idle disk takes to save a write
  peer-rtt-p99: the delay between the hosts
  packet-loss: messages lost between the hosts
  peer-bandwidth: the data rate between the hosts
  host-checks: cores, memory, disk and system settings
  load: the load, with each host as the leader in turn
  member-down: the load, with the strongest host down
  leader-loss: the time without writes when the leader crashes
  headroom: the load at a higher rate
  compaction: the whole run, in which etcd deletes old history
  timeouts: whether etcd's default timeouts fit
  storage: whether the data was on a real disk
ceiling:
  between: in short trials, the limit is between {from} and {to}
  atLeast: the limit is at least {to}
resumed: 'the suite was resumed at {at}, to run the {steps|step|steps} {steps}'
plan:
  passed: 'PLAN  The preflight passed[ on {hosts}].[ The run takes about {time}.]'
  confirmation: confirmation
  unknown: unknown
  next: 'Repeats and control runs after a failure take longer. To start, run:'
purchase:
  title: What to buy for each host
  order: 'for each host, buy {cores} cores, {memoryGib} GiB of memory, {networkMegabits} Mbit/s of network, and a dedicated disk of {diskGib} GiB with {writeIops} IOPS, {diskMegabytes} MB/s and an fsync p99 of at most {fsyncP99Ms}'
  growing: the memory and the disk size are only minimums, because the database did not reach a steady size
  unmeasured: 'this run could not size {others}, so {others|that value is a minimum|those values are minimums}'
  controlPlane: 'if the Kubernetes control plane shares these hosts, add {isLeast|more than |}{cores} cores and {memoryGib} GiB (the size of a server in the RKE2 requirements; not tested here)'
  method: '"etcd used" is the peak of the busiest member. "buy" adds margins, and is at least the size in the etcd hardware guide, so smaller hosts can pass. The last column shows the weakest host, with its free disk space and idle fsync latency; ≥ marks a lower bound'
  cores: CPU (cores)
  memoryGib: memory (GiB)
  diskGib: disk size (GiB)
  fsyncP99Ms: disk fsync p99 (ms, at most)
  writeIops: disk writes (IOPS)
  diskMegabytes: disk writes (MB/s)
  networkMegabits: network (Mbit/s)
machines:
  volumes: 'volumes of {size} from {storageClass}, in context {context}, namespace {namespace}'
  named: StorageClass {name}
  default: the default StorageClass
  drive: '[{model}, ]serial {serial}[, cache: {writeCache}]'
  unknown: not reported

specification:
  title: Specification for each member
  minimum: Usage and minimum of each member
  flags: 'pass {flags} to etcd'
  none: none, because only a full suite that etcd passes, with a single load, can size the hosts
untested:
  title: Not tested
  local: all members shared this host and its disk, so no network was tested
  builtIn: only a suite with etcd shows whether hosts are ready, because under heavy load the built-in server needs less CPU
  quick: quick checks miss rare stalls, and give no specification
  ceiling: the limit comes from trials of seconds, without compactions or a member down, so run the suite with a larger load before you rely on it
  credits: a run this short cannot see a volume or a CPU run out of burst credits
  others: backups, defragmentation, upgrades, and the other processes that these hosts will run
next:
  etcd: 'Test etcd itself:'
  full: 'Run the full suite:'
  resume: 'To run only the steps that have no result:'
  soak: 'If a disk or CPU has burst credits, test it for two hours:'
comparison:
  same: both suites have the verdict {verdict}
  different: '{first} has the verdict {firstVerdict}, and {second} has {secondVerdict}'
  each: '{name}: {meaning}'
  unlike: the suites ran different loads, servers or durations, so only their host measurements are comparable
