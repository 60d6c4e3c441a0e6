told: backend commits to disk are slow
why: Reads and writes on that member wait during a backend commit.
check: '"bench check" on that host measures the disk.'
remedy: Move the data directory to a faster, dedicated disk.
effect: slow
caused-by:
  member: [cpu, slow-disk]
examples: []
