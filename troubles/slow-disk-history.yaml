told: its WAL fsyncs were slow at some time since it started
why: The disk is not slow during this check, or not as slow. A stall of this length delays every write, and can cause an election.
remedy: 'Find out when the disk is slow: pass --prometheus URL for the worst hour of the last week, or watch with --every 30s. Then look for backups and other jobs that run at that time.'
effect: later
rule:
  title: The WAL fsync p99 since the start is below {p99Ms} ms
  threshold: a p99 of {p99Ms} ms over at least {countMin} fsyncs since the start
  warns: The check warns if a member's p99 WAL fsync latency since it started is above {p99Ms} ms, measured over at least {countMin} fsyncs.
  limits:
    p99Ms: cluster.wal-fsync-latency.alertMs
    countMin: 1000
  source: etcd-mixin (etcdHighFsyncDurations)
  evidence: the WAL fsync p99 of {member} is {p99Ms} over {count} fsyncs since its start
  is-history: true
examples: []
