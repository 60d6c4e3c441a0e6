told: the members found no majority for a leader
says: '{who} found no majority for a leader[: {away}]'
why: More than half of all members must run and reach each other. Without that nothing is written.
check: '"etcdctl endpoint status --cluster -w table" shows fewer than half of the members, or no leader.'
remedy: Start the members that are away. A majority must run and reach each other before anything can be written. Only if most members have lost their data, "bench fix restore" prints the way back from the data directories that are left, or from a snapshot.
effect: no-writes
examples: []
