told: a member runs as a separate cluster, apart from the peers in its --initial-cluster
why: etcd ignores --initial-cluster once it has data. The member accepts writes that its peers never see, and does not receive the writes that its peers accept.
check: '"etcdctl member list" shows different members on this member and on its peers.'
remedy: 'Keep clients away from this member, and save its data with "etcdctl snapshot save": it may have writes that the others lack. Then compare both clusters ("etcdctl endpoint status -w json") to decide which has the data that you need. Keep every data directory. "bench explain other-cluster" has the steps to rejoin a member.'
effect: wrong-data
explains-if-coinciding:
  member: [member-down]
independent: true
rule:
  title: The local member is in the same cluster as its configured peers
  threshold: no peer that --initial-cluster names and the member list lacks serves another cluster
  warns: The check fails if a member on this host runs as a separate cluster, while peers named in its `--initial-cluster` belong to another cluster.
  effect: wrong-data
examples: []
