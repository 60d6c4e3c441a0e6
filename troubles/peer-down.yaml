told: a peer is not running, or listens on another address
says: '{who} [could not reach {peer}, which ]is not running, or listens on another address'
cause: unreached
why: The peer's host is reachable, but refuses the connection.
remedy: Check the log of that member, and start it. Compare its --listen-peer-urls with its peer URL in "etcdctl member list".
effect: away
observed-by: [members]
caused-by:
  member:
    [
      any-does-not-start,
      any-ends,
      any-wrong-data,
      certificate,
      other-cluster,
      left-stopped,
      killed-peer,
      other-member,
      unreached-peer,
      peer-without-name,
      few-descriptors,
      never-started,
    ]
  cluster: [no-majority, no-way-between, forced]
examples: []
