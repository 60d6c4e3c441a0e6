told: a peer stalled, or the network was partitioned
says: '{who} became unreachable: it stalled, or the network was partitioned'
cause: cut-off
why: The connection stayed open, but the peer stopped sending.
remedy: Check the log of that member for the same time period.
effect: away
observed-by: [members]
caused-by:
  member: [any-does-not-start, any-ends, any-wrong-data, certificate, other-cluster, left-stopped, killed-peer]
examples: []
