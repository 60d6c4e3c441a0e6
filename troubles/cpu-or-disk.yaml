told: the leader sends its heartbeats late
says: '{who} sent heartbeats [up to {time} ]late[, and {syncs}]'
cause: cpu
why: Both CPU starvation and a slow disk delay heartbeats. The log cannot distinguish them, because etcd logs only fsyncs that take more than 1 s.
check: '"bench check --endpoints ..." reports the member''s fsync latency and CPU usage.'
remedy: Run "bench check --endpoints ..." to find out whether the CPU or the disk is the bottleneck.
effect: slow
symptom: true
observed-by: [wal-fsync-latency]
caused-by:
  member: [any-ends, cut-off, defragmentation, slow-disk, standstill, standstill-in-sync, large-reads, cpu, cpu-quota]
examples: []
