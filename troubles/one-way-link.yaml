told: a member cannot connect to a peer, although that peer connects to it
why: Raft messages still flow over the connections that are opened in the working direction, but more slowly. Snapshots cannot be sent in the blocked direction. If two members both have this problem, they cannot reach each other.
remedy: On the member that cannot connect, run "bench check --endpoints local". Check its outbound firewall rules, its routes, its DNS and proxy settings, and its peer certificate and CA file.
effect: later
explains:
  member: [followers-apart]
rule:
  title: Links to the leader work in both directions
  threshold: etcd_network_active_peers at both ends of each link, once both members have run for 10 s
  warns: The check warns if the connection between the leader and a follower works in only one direction in two consecutive scrapes.
  limits:
    uptimeSecondsMin: 10
examples: []
