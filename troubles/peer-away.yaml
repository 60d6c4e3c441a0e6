told: a peer is unreachable
says: '{who} [could not reach {peer}, which ]is not responding'
cause: unreached
why: The connection error in the log has the details.
remedy: Check the log of that member for the same time period.
effect: away
symptom: true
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
