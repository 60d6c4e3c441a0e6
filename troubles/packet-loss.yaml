told: the network loses packets
why: TCP resends a lost packet after 200 ms or more. That stalls writes and heartbeats, and can trigger elections.
remedy: Locate the loss with "mtr ADDRESS" between the members. Check both hosts for interface errors and drops ("ip -s link", "tc -s qdisc"), and for firewall rate limits.
effect: slow
explains:
  member:
    [
      member-silent,
      member-down,
      member-hangs,
      member-apart,
      no-client-served,
      cut-off,
      peer-url,
      followers-apart,
      failed-reads,
      member-behind,
      first-snapshot,
    ]
  cluster:
    [
      far-apart,
      elections,
      no-leader,
      stuck-reads,
      slow-requests,
      timed-out-requests,
      dropped-messages,
      low-bandwidth,
      slow-network,
    ]
rule:
  title: The network loses no packets
  threshold: less than {lossShareMin} of TCP segments retransmitted
  warns: The check warns if at least {lossShareMin} of the TCP segments sent to a peer port are retransmitted.
  limits: { lossShareMin: 0.03, retransmitsMin: 3 }
  effect: slow
examples: []
