# The recommendation among the variants of a run. src/troubles/template.ts describes the syntax.
notServing: '{name} did not serve requests: {reason}'
fewerRounds: 'based on {rounds} of {roundsAsked} rounds'
column:
  interval: 95 % interval
  relative: 'vs. {base}'
  tolerates: tolerated failures
  lag: entries behind
  heartbeat: heartbeat
  range: range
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
