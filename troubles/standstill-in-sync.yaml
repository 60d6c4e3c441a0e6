told: a single WAL fsync stalled
says: 'the disk of {who} stalled: a single WAL fsync took {time} (a paused process or VM has the same effect)'
cause: standstill
why: Either the disk stalled, or the process or its VM was paused. A slow disk would normally cause more than one slow fsync.
remedy: 'Find out what else used that disk at the time, and run "bench check" on that host to test it. {look-for-pause}'
effect: no-writes
observed-by: [wal-fsync-latency]
caused-by:
  member: [cut-off, defragmentation, slow-disk, cpu]
examples: []
