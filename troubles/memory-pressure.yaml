told: etcd is short of memory
why: etcd memory-maps its database. Without enough memory, reads wait for the disk, and at the limit the OOM killer kills etcd.
remedy: Raise the memory limit of etcd, or move other workloads off the host.
effect: slow
observed-by: [memory-pressure]
explains:
  member:
    [
      cpu,
      other-writers,
      io-throttled,
      slow-disk,
      slow-commits,
      slow-applies,
      slow-requests,
      stuck-reads,
      timed-out-requests,
      late-heartbeats,
      cpu-or-disk,
      standstill,
      member-behind,
      member-silent,
      no-client-served,
      failed-reads,
      member-hangs,
      http-not-served,
      member-apart,
      member-down,
      no-leader,
      standstill-in-sync,
      clock-or-network,
    ]
  cluster: [far-apart, elections]
caused-by:
  cluster: [large-reads, slow-watcher, many-watches]
rule:
  title: Members have enough memory
  threshold: '{usedShareMax} of the memory limit, a recent OOM kill, or {faultsMin} major page faults per second while memory is short'
  warns: The check warns if a member on this host uses {usedShareMax} of its memory limit, was recently OOM-killed, or has {faultsMin} or more major page faults per second while memory is short.
  limits:
    usedShareMax: 0.9
    faultsMin: 20
    hostAvailableShareMin: 0.03
examples: []
