told: its WAL fsyncs were slow at some time since it started
why: The disk was slower in the past than during this check. Such slow fsyncs delay every write, and can cause an election.
remedy: 'Find out when the disk is slow: pass --prometheus URL to "bench check" to see the worst hour of the last week, or repeat the check with --every 30s. Then look for backups and other jobs that run at that time.'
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
