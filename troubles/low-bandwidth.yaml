told: the link between members has too little bandwidth
why: The leader sends every write to every follower. On a saturated link, writes and heartbeats wait in the same queue.
remedy: Check for traffic shaping ("tc -s qdisc"), bandwidth limits of the instance or pod, and other traffic on the link. Measure the link with "iperf3". Give etcd more bandwidth, or write less.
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
    [far-apart, elections, no-leader, stuck-reads, slow-requests, timed-out-requests, dropped-messages, slow-network]
rule:
  title: The links between members have enough bandwidth
  threshold: data waits less than {delayMs} ms for the link
  warns: The check warns if a large request, or the data queued for a peer, takes {delayMs} ms or longer to transmit.
  limits: { delayMs: 200 }
  effect: slow
examples: []
