told: large packets are lost while small ones arrive, because the MTU is too large for the path
why: A tunnel, VPN or overlay network drops packets above its MTU without reporting it. Heartbeats and health checks still work, but large writes, snapshots and TLS handshakes hang.
remedy: Find the path MTU with "ping -M do -s SIZE ADDRESS", which sends SIZE + 28 bytes. Set the MTU of the interfaces on all members to that value or less, and allow ICMP "fragmentation needed" between them.
effect: away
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
      refused-writes,
      dropped-messages,
      packet-loss,
    ]
rule:
  title: Large packets reach every member
  threshold: a {largeBytes} request gets a response, if a small one does
  warns: The check warns if a member responds to small requests but not to large ones ({largeBytes}), which suggests that the MTU is too large for the network path. It fails if Raft traffic between members is blocked in the same way.
  limits: { largeBytes: 32768 }
examples: []
