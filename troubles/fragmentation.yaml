told: its database file is mostly unused
why: Unused space counts towards the quota, and every snapshot and backup copies it.
remedy: 'Run "bench fix defrag": it defragments one member at a time, the leader last. Each member blocks requests meanwhile. {defrag-preconditions}'
effect: later
examples: []
