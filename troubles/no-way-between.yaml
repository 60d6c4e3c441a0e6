told: members run, and find no majority because they do not reach each other
says: '{who} found no majority for a leader: {apart} run, and do not reach each other[; {away}]'
cause: no-majority
why: More than half of all members must run and reach each other. Without that nothing is written.
check: 'On each of them, "nc -vz HOST 2380" to the others fails.'
remedy: Look at the network and the firewalls between them, and whether each listens at its peer URL. Their data are sound, so restore nothing.
effect: no-writes
examples: []
