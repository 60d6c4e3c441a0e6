told: a member was added but never started
why: A voting member counts toward the quorum size as soon as it is added, and an unstarted learner blocks adding another one.
check: '"etcdctl member list" shows the member as unstarted.'
remedy: 'Start the member, or remove it if it is not needed: "bench check --endpoints ..." prints the commands.'
destructive: true
effect: later
explains-if-coinciding:
  cluster: [no-leader]
independent: true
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
client:
  messages:
    - 'is not started, all members must be running to perform an upgrade'
  examples:
    - 'error validating etcd for upgrade: etcd member 91bc3c398fb3c146 is not started, all members must be running to perform an upgrade'
