# The result of `bench run timeouts`. src/troubles/template.ts describes the syntax.
advice:
  keep: "Keep etcd's default timeouts (heartbeat 100 ms, election 1 s)[: failover took {failover}]"
  keepAndFix: "Keep etcd's default timeouts, and {fix}: {stalls}"
  keepOwn: "Keep your cluster's timeouts (heartbeat {heartbeatMs}, election {timeoutMs})"
  keepOwnAndFix: '{keep}, and {fix}: {stalls}'
  use: 'Use {flags}: {reason}'
  bestTested: "etcd's defaults were not measured: if you use them and have no spurious elections, keep them. The best tested setting is {flags}"
  workaround: '{fix}: {stalls}. Until then, use {flags}'
  notSure: 'Not sure yet: {reason}. An election timeout of {timeoutMs} was stable, but it was tested for only {stable}'
  fixFirst: '{fix}: {stalls}. An election timeout of {timeoutMs} may be a workaround, but it was tested for only {stable}'
  fixOnly: '{fix}: {stalls}. None of the tested timeouts is a safe workaround'
  tooDistant: 'No suitable timeout was found for a peer round trip of {roundTripMs}: etcd needs an election timeout of at least ten round trips. Add longer timeouts to the workload'
  unstable: "No election timeout at or above etcd's default was stable in this run. Check for a slow disk or a saturated CPU"
  onlyShorter: "Not sure yet: no election timeout at or above etcd's default was measured. Keep your current timeouts, and repeat the run with a variant that uses the defaults"
reason:
  faster: "failover is faster than with etcd's defaults, and your cluster had no stall close to this timeout in {period}"
  unmeasured: "etcd's defaults were not measured"
  elections: "etcd's defaults caused {elections} spurious {elections|election|elections} in this run"
  gap: "with etcd's defaults, the leader sent no heartbeat for {gapMs}"
  roundTrip: "etcd's default election timeout is less than ten peer round trips of {roundTripMs}"
fix:
  fsync: 'fix the disk of {member}'
  heartbeat: 'find what stalls {member} (disk, CPU throttling or VM pauses)'
failover:
  one: '{medianMs} in one trial'
  several: '{medianMs} ({range} in {trials} trials)'
  range: '{minMs} to {maxMs}'
tradeOff:
  faster: 'an election timeout of {shorterMs} fails over {gainMs} sooner than one of {longerMs}, but tolerates a leader stall of only {shorterStallMs} instead of {longerStallMs}'
  notFaster: 'an election timeout of {shorterMs} did not fail over sooner than one of {longerMs}, and tolerates a leader stall of only {shorterStallMs} instead of {longerStallMs}'
bound: 'with an election timeout of {timeoutMs}, this run had no spurious election in {stable} of load. That shows only that they are rarer than about one every {interval} (95 % confidence)'
tooShort: the run was too short to say anything about spurious elections
needsConfirmation: 'a change to {timeoutMs} needs a confirmation run of at least {stable}, which --quick skips'
hostFirst: 'all members shared this host. Before you change a real cluster, check that it has spurious elections too, and look for a slow disk or a saturated CPU'
thinMargin: 'an election timeout of {timeoutMs} has too little margin: it must be {factor} times the longest heartbeat gap ({gapMs}), because a longer run would see longer gaps'
longerGap: 'in the {variant} variant, one gap between heartbeats lasted {gapMs}, which could trigger an election with a timeout of {timeoutMs}'
noBundle: 'this run knows nothing about the stalls of your real cluster. To include them, save a bundle with "bench check --bundle FILE", and repeat the run with --stalls-from FILE'
otherZones: 'if your members are in different zones, add their round-trip time, for example --set network.rtt=2ms'
objection:
  shortHistory: 'a timeout below the default needs at least {needed} of stall-free history, which bounds spurious elections to one a week'
  incomplete: 'a timeout below the default needs the metrics of every member, and the bundle lacks some'
  lateHeartbeats: 'a timeout below the default is not safe for a cluster that already has late heartbeats'
  thinMargin: 'an election timeout of {timeoutMs} leaves too little margin: the bundle cannot rule out stalls[ of up to {boundMs}]'
  noGain: 'the trials do not show reliably that an election timeout of {timeoutMs} fails over faster than the default'
bundle:
  summary: 'the bundle ({bundle}) covers {period}[: {facts}]'
  atLeast: 'at least {period}'
  unknownPeriod: an unknown period
  fsync: 'slowest WAL fsync {length} ({member})'
  heartbeat: 'longest leader stall in the logs {length} ({member})'
  lateHeartbeats: '{count} late {count|heartbeat|heartbeats}'
  roundTrip: 'peer round trip {roundTripMs}'
  between: '{minMs} to {maxMs}'
  over: 'over {minMs}'
  under: 'under {maxMs}'
  beyond:
    fsync: '{count} WAL {count|fsync|fsyncs} took longer than {toleratedMs}[ in {period}]'
    heartbeat: '{count} leader {count|stall|stalls} lasted longer than {toleratedMs}[ in {period}]'
  tooRare: 'a stall of more than {toleratedMs} can cause an election, but the bundle does not show enough of them (at least three, and more than one a week) to justify slower failover'
  mayExceed: 'the longest of these stalls may exceed the {toleratedMs} that an election timeout of {timeoutMs} tolerates'
  lengthUnknown: 'metrics do not record how late a heartbeat was. To include that, add the server logs to the bundle'
  diagnose: 'run "bench check" on the bundle to diagnose the cause. A member that is short of CPU also has slow fsyncs and long peer round trips'
  ownTimeout: 'your cluster uses an election timeout of {ownMs}, which tolerates longer stalls. Find out why it was raised before you shorten it'
apply:
  variables: 'to use environment variables instead of flags, set {variables}'
  kubeadm: 'with kubeadm, set etcd.local.extraArgs to {extraArgs}'
  sameValues: set the same values on all members, and restart one member at a time
period:
  minutes: '{count} minutes'
  hours: '{count} hours'
  days: '{count} days'
lead: The settings were tested in turn. The range column runs from the shortest to the longest write outage.
column:
  failover: failover
  tolerated: tolerated stall
  elections: elections
  gap: longest gap
gapBound: '< {gapMs}'
result:
  stalls: cluster stalls
  roundTrip: round trip too long
  elections: spurious elections
  gap: too little margin
  chosen: recommended
  candidate: unconfirmed
  stable: stable here
chart:
  failover: failover time (write outage after a leader failure)
  tolerated: longest leader stall tolerated
  stall: 'longest stall of your cluster: {length}'
