told: a peer rejects this member's certificate
says: '{who} [could not reach {peer}, which ]rejects the peer certificate'
cause: unreached
why: With mutual TLS, each side verifies the certificate of the other.
remedy: Compare --peer-cert-file and --peer-trusted-ca-file on both members. {look-at-certificates}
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
      other-member,
      unreached-peer,
      peer-without-name,
      few-descriptors,
      never-started,
    ]
  cluster: [no-majority, no-way-between, forced]
examples: []
