told: the cluster has no quorum and cannot elect a leader
says: '{who} could not elect a leader without a quorum[: {away}]'
why: A quorum is a majority of the members, running and able to reach each other. Without a quorum, the cluster accepts no writes.
check: '"etcdctl endpoint status --cluster -w table" shows fewer than half of the members, or no leader.'
remedy: 'Start the members that are down and still have their data: writes resume once a quorum is running and connected.'
repair: restore-quorum
effect: no-writes
observed-by: [leader]
caused-by:
  cluster: [no-majority]
  voter: [any-does-not-start, any-ends, any-wrong-data, any-away, never-started]
examples: []
