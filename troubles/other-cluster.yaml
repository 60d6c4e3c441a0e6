told: a member belongs to a different cluster than its peers
says: '{who} had a different cluster ID than its peers: they were bootstrapped or restored separately'
why: Members communicate only with peers that have the same cluster ID. A member that starts with --initial-cluster-state=new and an empty data directory creates its own cluster.
check: '"etcdctl endpoint status -w json", with all members in --endpoints, shows the cluster_id of each.'
remedy: '{find-stranger}'
repair: rejoin
effect: away
observed-by: [peer-connections]
examples: []
