told: a single WAL fsync stalled
says: '{who} stalled for {time} in a single WAL fsync'
cause: standstill
why: Either the disk stalled, or the process or its VM was paused. A slow disk would normally cause more than one slow fsync.
remedy: '{look-for-pause} Run "bench check" on that host to test the disk.'
effect: no-writes
symptom: true
observed-by: [wal-fsync-latency]
caused-by:
  member: [any-ends, cut-off, defragmentation, slow-disk]
examples: []
