told: the member was running, but partitioned from its peers
says: '{who} was running, but lost contact with its peers[ for about {time}], likely because it was partitioned'
why: A member that receives nothing from the leader for one election timeout considers the leader lost.
check: While the partition lasts, "nc -zv PEER 2380" from that host to the other members fails or is slow.
remedy: Check the network and the firewalls between the members at that time. For a slow network, "bench run timeouts" finds suitable timeouts.
effect: away
explains-if-coinciding:
  member: [cut-off]
observed-by: [leader]
caused-by:
  member:
    [
      any-does-not-start,
      any-ends,
      any-wrong-data,
      certificate,
      other-cluster,
      other-member,
      peer-without-name,
      peer-url,
      member-down,
      member-hangs,
      left-stopped,
    ]
  cluster: [no-majority, no-way-between]
  voter: [any-does-not-start, any-ends, any-wrong-data]
examples: []
