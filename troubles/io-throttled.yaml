told: a cgroup limit throttles the disk I/O of etcd
why: Each WAL fsync waits until the cgroup I/O limit allows its writes, however fast the disk is.
remedy: Raise or remove the limit (io.max, or blkio.throttle.* in cgroup v1).
effect: slow
observed-by: [io-throttled]
explains:
  member:
    [
      other-writers,
      slow-disk,
      slow-commits,
      slow-applies,
      member-behind,
      failed-reads,
      member-hangs,
      http-not-served,
      member-apart,
      member-down,
      no-leader,
      standstill-in-sync,
    ]
rule:
  title: No I/O limit throttles etcd
  threshold: '{usedShareMin} of a cgroup I/O limit in use, while the member is slow'
  warns: The check warns if a member on this host is slow and uses at least {usedShareMin} of a cgroup I/O limit.
  limits: { usedShareMin: 0.5 }
examples: []
