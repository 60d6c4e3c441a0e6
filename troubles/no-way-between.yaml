told: the members are running, but have no quorum because they cannot reach each other
says: '{who} could not elect a leader without a quorum: {apart} are running, but cannot reach each other[; {away}]'
cause: no-majority
why: A quorum is a majority of the members, running and able to reach each other. Without a quorum, the cluster accepts no writes.
check: On each of these members, "nc -vz HOST 2380" to the others fails.
remedy: Check the network and the firewalls between the members. Also check that each member listens on its peer URL. The members' data is intact, so do not restore from a backup.
effect: no-writes
observed-by: [leader]
caused-by:
  voter: [any-does-not-start, any-ends, any-wrong-data, any-away, never-started]
examples: []
