told: etcd is starved of CPU
says: '{who} was starved of CPU: heartbeats were [up to {time} ]late, and {syncs} WAL fsync took more than 1 s'
why: A leader that has to wait for a CPU sends its heartbeats late.
check: '"top" on that host shows either no idle CPU or high steal time. It also shows which processes use the CPU.'
remedy: 'Give etcd more CPU, or move other workloads off the host. Fsyncs of a few hundred milliseconds cause the same symptoms: run "bench check" on that host to rule out the disk.'
effect: slow
explains-if-coinciding:
  member: [standstill]
observed-by: [cpu]
caused-by:
  member: [any-ends, cut-off, defragmentation]
examples: []
