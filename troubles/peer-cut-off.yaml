told: connections to a peer time out
says: '{who} [could not reach {peer}, which ]does not respond at its address: its host is down, or a firewall drops the packets'
cause: unreached
why: A host that is up and reachable would at least refuse the connection.
remedy: Test the peer port from the other host ("nc -zv ADDRESS 2380"), and open it in the firewall or security group in both directions. If the host is down, start it.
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
