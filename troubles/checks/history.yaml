# The checks of a cluster's last week, with --prometheus. src/troubles/rule.ts says what the fields are.

worst-hour-disk:
  title: The disks were fast in every hour of the week
  threshold: p99 of {fsyncMs} ms for a WAL fsync, {commitMs} ms for a backend commit
  warns: The check warns if, in any hour of the last week, the p99 latency was above {fsyncMs} ms for WAL fsyncs or above {commitMs} ms for backend commits.
  limits:
    fsyncMs: cluster.wal-fsync-latency.ms
    commitMs: cluster.backend-commit-latency.ms
  source: etcd FAQ, "failed to send out heartbeat on time"
  trouble: slow-disk
  why: A backup, a noisy neighbor or a nightly job can saturate the disk for an hour, which slows writes.
  remedy: Find out what else ran on the member's host during the reported hour, and move that job elsewhere.

worst-hour-elections:
  title: No hour of the week had many elections
  threshold: '{perHour} leader changes'
  warns: The check warns if the leader changed more than {perHour} times in any hour of the last week.
  limits:
    perHour: cluster.elections.perHour
  trouble: elections
  remedy: Check the disk and network latency during the reported hour.

quota-forecast:
  title: The database will not reach its quota soon
  threshold: "{daysMin} days at last week's growth rate"
  warns: The check warns if a member's database will reach its quota within {daysMin} days at its recent growth rate. The rate is measured over at least one day, and excludes sudden jumps in size.
  limits:
    daysMin: 30
  trouble: quota-near
  why: At the quota, etcd rejects every put.
  remedy: Use the command below to find which keys are growing. Alternatively, compact more often, or raise the quota.

revision-fall:
  title: The revision never went back
  threshold: for most members, in the last week
  warns: The check warns if the revision of most members decreased during the last week, as happens when an old backup is restored.
  source: etcd, disaster recovery
  trouble: revision-fall
  effect: wrong-data

prometheus:
  title: Prometheus has this cluster's metrics for the last week
  threshold: it responds, and scrapes the members
  warns: The check warns if the Prometheus server does not respond, or does not scrape the members of this cluster.
  why: The last week cannot be checked. Alerts from that Prometheus do not cover this cluster either.
