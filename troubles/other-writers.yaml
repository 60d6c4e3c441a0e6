told: other processes write heavily to the etcd disk
why: An fsync also waits for the writes of other processes, so their I/O bursts stall etcd.
remedy: Give etcd a dedicated disk, or move the other writers to another disk.
effect: slow
observed-by: [other-writers]
explains:
  member:
    [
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
  title: No other process saturates the disk of a member
  threshold: a disk that is {busyShareMin} busy with the I/O of other processes, or gets their heavy bursts, while fsyncs are slow
  warns: The check warns if a member's fsyncs are slow while other processes keep its disk at least {busyShareMin} busy, or write to that disk in heavy bursts.
  limits: { busyShareMin: 0.6 }
examples: []
