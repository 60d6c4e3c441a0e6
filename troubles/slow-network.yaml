told: the network between the members is slow
why: Every write needs a round trip from the leader to a quorum, and heartbeats share that path.
check: Ping the peer addresses from each member, and compare the result with the round trips that etcd reports.
remedy: Move the members closer together, or check that --heartbeat-interval is at least one round trip and --election-timeout at least ten round trips, on all members. Do not lower higher values.
effect: slow
observed-by: [slow-network]
explains:
  cluster: [far-apart, member-behind]
rule:
  title: The network between members is fast
  threshold: a round trip of {roundTripMsMax} ms, without the time that etcd takes
  warns: The check warns if the network round-trip time between members, excluding etcd's processing time, is above {roundTripMsMax} ms.
  limits: { roundTripMsMax: cluster.round-trip.roundTripMsMax }
  source: etcd tuning guide
  effect: slow
examples: []
