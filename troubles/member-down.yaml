told: a member is down
why: The member does not respond to clients, and its peers receive nothing from it.
check: '"pgrep -a etcd" on that host shows whether the etcd process is running.'
remedy: 'Find out from its log why etcd stopped ("bench check --log"), and start it. Replace the member only if its data or its host is lost: "bench check --endpoints ..." prints the procedure.'
effect: away
observed-by: [members]
caused-by:
  member:
    [
      any-does-not-start,
      any-ends,
      any-wrong-data,
      stopped-once,
      certificate,
      other-cluster,
      other-member,
      peer-without-name,
    ]
examples: []
