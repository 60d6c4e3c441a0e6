told: 'the database file is fragmented: most of it is unused'
why: Unused space counts toward the quota, and every snapshot and backup copies it.
remedy: 'Run "bench fix defrag": it defragments one member at a time, the leader last. Each member blocks requests while it is defragmented. {defrag-preconditions}'
destructive: true
effect: later
examples: []
