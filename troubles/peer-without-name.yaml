told: the hostname of a peer does not resolve
says: '{who} [could not reach {peer}, which ]has a hostname that does not resolve in DNS'
cause: unreached
why: Members connect to each other by the hostnames in their peer URLs.
remedy: Resolve the hostname on that host with "getent hosts".
effect: away
observed-by: [peer-connections]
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
      peer-without-name,
    ]
  cluster: [no-majority, no-way-between, forced]
examples: []
