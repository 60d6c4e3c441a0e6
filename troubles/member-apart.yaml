told: a member is running, but not participating in the cluster
why: 'The process is not paused, but the leader receives nothing from it: the member is partitioned or blocked on its disk. Such a member also stops responding to clients if authentication is enabled, or if the member has restarted.'
remedy: Check the network and the firewall between this member and its peers, in both directions. Its log shows which peers it cannot reach. If the log shows no connection errors, check its disk.
effect: away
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
      peer-url,
    ]
examples: []
