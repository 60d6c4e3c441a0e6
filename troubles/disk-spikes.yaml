told: more than 1 % of the WAL fsyncs or backend commits are slow
why: The mean latency is within the limit, but the p99 is not. Each slow fsync delays the writes that wait for it. Other writers on the disk, a network disk and a busy CPU all cause such spikes.
remedy: 'Run "iostat -x 1" and "top" on the host of that member, and look for other processes that use the disk or the CPU. For a network disk, pass --profile cloud.'
effect: slow
symptom: true
caused-by:
  member: [cpu, cpu-quota, cpu-contention, memory-pressure, io-throttled, other-writers, slow-disk, defragmentation]
examples: []
