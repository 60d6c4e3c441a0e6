# The recommendation among the variants of a run. src/troubles/template.ts describes the syntax.
notServing: '{name} did not serve requests: {reason}'
fewerRounds: 'based on {rounds} of {roundsAsked} rounds'
column:
  interval: 95 % interval
  relative: 'vs. {base}'
  tolerates: tolerated failures
  lag: entries behind
  heartbeat: heartbeat
  failover: failover
  range: range
  elections: spurious elections
  heartbeatGap: longest gap
  oneRound: one round
  perSecond: '{noun} per second'
ratio:
  throughput: '{value} times the throughput[ of {other}] ({hasInterval|95 % interval |}{interval})'
  p99: '{value} times the p99 of {other}{isPerRound| per round|} ({hasInterval|95 % interval |}{interval})'
  interval: '{low} to {high}'
  noInterval: one round each, so no confidence interval
  latency: 'p99 {ownMs} instead of {otherMs}'
  noLatency: p99 unknown
fastest:
  use: 'Use {best}: {result}'
  noDifference: 'No significant difference between {best} and {second}: {result}'
size:
  members: '{members} {members|member|members}'
  tolerance: 'tolerates {failures} member {failures|failure|failures}'
  advice: 'Run {size}: the cluster {tolerance}'
  cost: 'a cluster of {size} has {result}'
  largerCost: 'a cluster of {size} {tolerance}, and has {result}'
  noisy: 'the results vary too much between rounds to show what more members cost: use more --rounds'
  sharedHost: 'all members shared this host: on separate hosts, additional members reduce performance less than measured here'
disk:
  description: 'disk {name}: {directory}, {fileSystem} on {device} ({options})'
  wal:
    better: 'Move the WAL to disk {disk}, which gives {result}'
    worse: 'Keep the WAL with the data: a WAL on disk {disk} gives {result}'
    unclear: 'The effect of a WAL on disk {disk} is unclear: {result}. Use more --rounds'
    same: 'A WAL on disk {disk} makes no relevant difference: {result}'
  neighbour:
    worse: 'Give etcd a dedicated disk: sharing it with another writer gives {result}'
    unclear: 'The effect of another writer on the disk is unclear: {result}. Use more --rounds'
    same: 'Another writer on the disk makes no relevant difference: {result}'
slowMember:
  advice: 'One member on disk {disk}: {results}. {conclusion}'
  asLeader: 'as the leader, {result}'
  unclear: 'The effect is unclear: use more --rounds'
  harmless: This has no measurable cost
  replace: Give this member the same kind of disk as the others
  replaceForLeader: 'Give this member the same kind of disk as the others: any member can become the leader'
  lag: 'as a follower, the member lagged by {lag} Raft log entries, compared with {usual} when all members used the same disk; it needed {snapshots} {snapshots|snapshot|snapshots} to catch up'
  entries: '{median} (at most {max})'
timeouts:
  use: 'Use {flags}{isLocal| for members on one host|}[: failover takes {failoverMs} ({trials})]'
  oneTrial: in one trial
  trials: '{range} in {trials} trials'
  range: '{minMs} to {maxMs}'
  none: 'None of these settings is stable. The closest is an election timeout of {timeoutMs}: {stability}. Find what delays the leader (a slow disk, a saturated CPU), or compare longer timeouts'
  elections: '{elections} spurious {elections|election|elections} occurred during {calmMs} of load with a healthy leader'
  gap: 'the longest gap between heartbeats was {gap} of the election timeout'
  gapShare: '{isBound|under |}{gapShare}'
  otherZones: 'if your members are in different zones, repeat the run with the round-trip time between the zones, for example --set network.rtt=2ms'
  lead: The settings were tested in turn. The range column runs from the shortest to the longest write outage.
  result:
    elections: spurious elections
    gap: heartbeat gap too long
    roundTrips: under ten round trips
    chosen: best
    stable: stable
  variables: 'to use environment variables instead of flags, set {variables}'
  kubeadm: 'with kubeadm, set etcd.local.extraArgs to {extraArgs}'
  sameValues: set the same values on all members
  confidence: 'a test of {calmMs} cannot rule out rare spurious elections: it shows only that they occur less often than once every {perMs}'
  longerGap: 'with {variant}, one gap between heartbeats lasted {gapMs}: a timeout of {timeoutMs} would have triggered an election'
  etcdGuidance: 'etcd recommends a heartbeat interval of about one peer round trip[ ({roundTripMs} here)], and an election timeout of at least ten round trips'
  clientMatters: 'failover time also depends on the client: bench switches to the next member when a connection closes or is silent for 3.5 s'
  chart:
    failover: write outage after a leader failure
    gap: longest heartbeat gap, % of the timeout
