told: Raft messages or snapshots between two running members fail
why: The connection between the two members breaks, or the receiver is too slow and the send buffer fills up. Raft resends the messages, which delays commits.
remedy: Run "bench check --log FILE" on the server logs of both members to find the error. Measure packet loss and bandwidth between them ("ping", "iperf3").
effect: slow
symptom: true
caused-by:
  cluster:
    [
      slow-disk,
      cpu,
      cpu-quota,
      slow-network,
      far-apart,
      heavy-writer,
      member-behind,
      slow-member,
      cpu-contention,
      memory-pressure,
      io-throttled,
      other-writers,
      blocked,
      paused,
    ]
rule:
  title: Members deliver their Raft messages
  threshold: fewer than {countMin} failed messages on each link, and no failed snapshot
  warns: The check warns if at least {countMin} Raft messages, or one snapshot transfer, fail between two running members during the check.
  limits: { countMin: 5 }
  source: own; etcd_network_peer_sent_failures_total
  effect: slow
  evidence: '{member} failed to {action} in {ms}'
examples: []
