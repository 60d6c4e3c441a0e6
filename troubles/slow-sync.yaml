told: WAL fsyncs or backend commits are slow on a member that is also short of CPU
cause: slow-disk
why: etcd's disk latency metrics include the time that its threads wait for a CPU, so they cannot distinguish a slow disk from a busy host.
remedy: 'Run "top" on the host of that member, relieve the CPU, and repeat this check. Suspect the disk only if the latency stays high, or if "iostat -x 1" shows a high w_await.'
effect: slow
symptom: true
caused-by:
  member:
    [
      cpu,
      cpu-quota,
      cpu-contention,
      memory-pressure,
      io-throttled,
      other-writers,
      slow-disk,
      defragmentation,
      slow-sync,
    ]
examples: []
