# The recommendation among the variants of a run. src/troubles/template.ts describes the syntax.
notServing: '{name} did not serve requests: {reason}'
fewerRounds: 'based on {rounds} of {roundsAsked} rounds'
stalled:
  advice: 'No recommendation: {variant} served no requests in {empty} of {rounds} rounds'
  remedy: 'to find out why {variant} stalled, read the server logs in the run directory'
tooShort: 'the rounds had too few requests for a comparison: use a longer --duration'
column:
  interval: 95 % interval
  relative: '{isP99|p99 |}vs. {base}'
  tolerates: tolerated failures
  lag: entries behind
  heartbeat: heartbeat
  range: range
  thresholds: thresholds
  oneRound: one round
  perSecond: '{noun} per second'
ratio:
  throughput: '{value} times the throughput[ of {other}] ({hasInterval|95 % interval |}{interval})'
  p99: '{value} times the p99[ of {other}]{isPerRound| per round|} ({hasInterval|95 % interval |}{interval})'
  interval: '{low} to {high}'
  noInterval: one round each, so no confidence interval
  latency: 'p99 {ownMs} instead of {otherMs}'
  noLatency: p99 unknown
fastest:
  higher: 'Use {best}: {result}'
  small: 'There is little difference between {best} and {other}: {best} has {result}'
  unclear: 'Not sure yet whether {best} is faster than {other}: {result}'
  contradictory: 'No recommendation: {best} has the lowest p99 over all rounds together, but {result}'
  only: 'Only {best} meets the thresholds'
  none: 'No variant meets the thresholds[, but {best} comes closest, with {result}]'
cheapest:
  enough: 'The load meets its thresholds with {chosen}'
  needed: 'The load misses its thresholds with {first}, but meets them with {chosen}'
  remedy: 'Plan for {chosen}, or test faster hosts.'
size:
  members: '{members} {members|member|members}'
  tolerance: 'tolerates {failures} member {failures|failure|failures}'
  advice: 'Run {size}: the cluster {tolerance}'
  cost: 'a cluster of {size} has {result}'
  largerCost: 'a cluster of {size} {tolerance}, and has {result}'
  unclearCost: 'not sure yet what a cluster of {size} costs: {result}'
  sharedHost: 'all members shared this host: on separate hosts, additional members reduce performance less than measured here'
disk:
  description: 'disk {name}: {directory}, {fileSystem} on {device} ({options})'
  wal:
    higher: 'Move the WAL to disk {disk}, which gives {result}'
    lower: 'Keep the WAL with the data: a WAL on disk {disk} is slower, with {result}'
    unclear: 'Not sure yet whether a WAL on disk {disk} is worthwhile: {result}'
    small: 'A WAL on disk {disk} makes little difference: {result}'
    fails: 'With the WAL on disk {disk}, the workload misses its thresholds: {result}'
  single: 'Put the data and the WAL on disk {disk}, which gives {result}'
  noGain: 'two disks are not measurably better: {apart} gives {result}'
  limit: '{variant} ran at the I/O limit of its cgroup ([{iops} IOPS][{bytes}/s], in {file}), so a higher limit may be enough'
  neighbour:
    higher: 'Another writer on the disk did not slow etcd down: {result}'
    lower: 'Give etcd a dedicated disk: sharing it with another writer gives {result}'
    unclear: 'Not sure yet how much another writer on the disk slows etcd down: {result}'
    small: 'Another writer on the disk makes little difference: {result}'
slowMember:
  advice: 'One member on disk {disk}: {results}. {conclusion}'
  asLeader: 'as the leader, {result}'
  unclear: Not sure yet whether this disk slows the cluster down
  harmless: This disk costs the cluster little or nothing
  replace: Give this member the same kind of disk as the others
  replaceForLeader: 'Give this member the same kind of disk as the others: any member can become the leader'
  lag: 'as a follower, the member lagged by {lag} Raft log entries, compared with {usual} when all members used the same disk; it needed {snapshots} {snapshots|snapshot|snapshots} to catch up'
  entries: '{median} (at most {max})'
metric:
  name:
    latency: p99 latency
    throughput: throughput
    memory: peak memory
    cpu: CPU time per request
    stall: longest stall
    compaction: compaction time
  column:
    latency: p99
    throughput: rate
    memory: memory
    cpu: CPU/op
    stall: stall
    compaction: compaction
  change: '{metric} {after} instead of {before}'
  price: '{best} has a price: {price}'
