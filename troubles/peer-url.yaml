told: a member is unreachable at the peer URL in the member list
why: If two members are both unreachable at their peer URLs, they cannot connect to each other, and can communicate only with a third member.
check: Compare "etcdctl member list" with the --listen-peer-urls of that member.
remedy: If the member has a new address, update its peer URL now, while the cluster has a quorum. Otherwise, check the firewall and the certificate of its peer port.
destructive: true
effect: away
caused-by:
  member: [certificate, other-cluster, other-member, peer-without-name]
examples: []
