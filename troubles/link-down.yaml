told: the network link of a member's host is down or flapping
why: A member loses all its peers while its link is down. Without --pre-vote, which is off by default before etcd 3.5, it also forces an election each time it returns.
remedy: 'Check the cable, the switch port and the driver of that interface ("ip -s link", "journalctl -k"). The other members may still have quorum: check them from one of their hosts, and do not change the membership.'
effect: away
explains:
  member: [cut-off, member-apart, peer-url, peer-cut-off, failed-reads, stuck-reads, member-behind]
  cluster:
    [
      elections,
      no-leader,
      no-majority,
      no-way-between,
      far-apart,
      packet-loss,
      peer-errors,
      failing-requests,
      timed-out-requests,
    ]
rule:
  title: The network link to the peers is stable
  threshold: the interface has a carrier, and does not flap during the check
  warns: When run on a member's host, the check warns if the interface that leads to the peers has no carrier. It also warns if that interface has lost its carrier at least {lossesMin} times, and changes state again during the check.
  limits: { lossesMin: 3 }
  effect: thin-margin
examples: []
