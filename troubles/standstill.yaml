told: etcd stalled, because it was paused or starved of CPU
says: '{who} stalled for {time}: it was paused or starved of CPU'
why: A VM is paused during a snapshot or a live migration.
check: '"journalctl --since TIME" on that host shows whether other services have the same gap in their logs, which means that the whole host was paused.'
remedy: '{look-for-pause}'
effect: no-writes
caused-by:
  member: [cut-off, defragmentation, slow-disk]
examples: []
