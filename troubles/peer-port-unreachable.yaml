told: a member's peer port accepts no new connections
why: The member still replicates over connections that are already open, or that it opens itself. But the member cannot receive a snapshot. If two members both have this problem, they cannot reach each other.
remedy: Compare the peer URL in "etcdctl member list" with --listen-peer-urls on that member. If they match, check the DNS record, the route and the firewall from each of the other members ("nc -zv HOST 2380").
effect: later
explains:
  member: [member-behind, first-snapshot]
rule:
  title: Peer ports accept new connections
  threshold: each running member at its peer URL, unless this host reaches no peer port and runs no member
  warns: The check warns if the peer URL of a running member does not resolve, refuses connections, or times out.
examples: []
