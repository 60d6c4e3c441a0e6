told: a member does not respond
why: While a member is unavailable, the others take over its load, and the cluster tolerates fewer failures.
check: '"etcdctl endpoint health --cluster" lists the members that do not respond.'
remedy: Check whether etcd is running on that host, then check the network and the firewall in front of it.
effect: away
examples: []
