told: a member does not respond
why: While a member is unavailable, the others take over its load, and the cluster tolerates fewer failures.
check: '"etcdctl endpoint health --cluster" lists the members that do not respond.'
remedy: Check whether etcd is running on that host, then check the network and the firewall in front of it.
effect: away
symptom: true
caused-by:
  member:
    [
      member-down,
      cut-off,
      few-descriptors,
      slow-network,
      cpu-quota,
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
