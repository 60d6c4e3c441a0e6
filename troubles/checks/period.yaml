# The checks of a period, with --prometheus and --since. src/troubles/rule.ts says what the fields are.

members:
  title: Every member kept running
  threshold: no restart or outage, except for a rolling restart
  warns: The check reports a member that restarted, or that stopped responding to both Prometheus and its peers. {crashLoopRestartsMin} restarts in quick succession are a crash loop. One short restart of each member in turn is routine. It also reports a member that was added and never started.
  limits:
    # Outages that are closer together are one outage.
    uptimeSecondsMin: 30
    crashLoopRestartsMin: 3
    rollingDownSecondsMax: 20
    rollingPauseSecondsMin: 2
    rollingPauseSecondsMax: 120
    unstartedSecondsMin: 120
    # A shorter outage is part of the member's removal.
    removalSecondsMax: 60
    # Of the usual traffic from a member to its peers, and of its usual CPU use.
    peerTrafficShareMax: 0.5
    pausedCpuShareMax: 0.4
    hungScrapeSecondsMin: 2
    # Of a gap, the time that was spent in WAL fsyncs.
    blockedShareMin: 0.8
    # etcd allocates WAL files of 64 MB.
    freeBytesMin: 67108864
    # With less data, a period without incidents is inconclusive.
    coveredShareMin: 0.8
  trouble: member-down

leader:
  title: The cluster had a stable leader
  threshold: '{leaderlessSecondsMin} s without a leader, or more than {perHour} leader changes in an hour'
  warns: The check reports two leaders at the same time, {leaderlessSecondsMin} s without a leader, or more than {perHour} leader changes in an hour.
  limits:
    leaderlessSecondsMin: 5
    perHour: cluster.elections.perHour
  trouble: elections

disk:
  title: The disks were fast
  threshold: a mean WAL fsync above the limit of the profile and {factorMin} times the usual one, or a stall of {stallSecondsMin} s
  warns: The check reports a mean WAL fsync that exceeds both the profile's limit and {factorMin} times its usual value, or a disk stall of {stallSecondsMin} s.
  limits:
    factorMin: 5
    stallSecondsMin: 4
    # Of fsyncs above 128 ms in one step.
    slowFsyncsMin: 30
    # Per second, on one disk of the node.
    nodeWrittenBytesMin: 20971520
  source: etcd FAQ, "failed to send out heartbeat on time"
  trouble: slow-disk
  remedy: Run "bench check" on the member's host to measure the disk. For network disks, pass --profile cloud.

cpu:
  title: The members had enough CPU
  threshold: throttling by a CPU limit, {lateHeartbeatsMin} late heartbeats despite a fast disk, or scrapes above {scrapeMsMin} ms and {scrapeFactorMin} times the usual duration while etcd's own work was also delayed
  warns: The check reports throttling by a CPU limit, or {lateHeartbeatsMin} late heartbeats despite a fast disk. It also reports scrapes that take more than {scrapeMsMin} ms and {scrapeFactorMin} times their usual duration, if etcd's own work is delayed too.
  limits:
    scrapeMsMin: 80
    scrapeFactorMin: 3
    lateHeartbeatsMin: 10
    # Of the member's node. These only explain an incident.
    stealShareMin: 0.2
    busyShareMin: 0.9
    memoryStallShareMin: 0.1
  trouble: cpu-quota

network:
  title: The members could reach each other quickly
  threshold: no partition, and peer round trips below {roundTripMsMax} ms
  warns: The check reports a partition, or peer round trips of {roundTripMsMax} ms or more.
  limits:
    roundTripMsMax: cluster.round-trip.roundTripMsMax
    # Of the TCP segments that the member's node sent.
    retransmitShareMin: 0.02
  trouble: slow-network

quota:
  title: The database stayed below its quota
  threshold: no rejected writes, and less than {quotaShareWarn} of the quota at the end of the period
  warns: The check reports writes that were rejected at the quota, or a database that uses {quotaShareWarn} of the quota at the end of the period.
  limits:
    quotaShareWarn: cluster.quota-used.quotaShareWarn
    # Below it, rejected writes are not attributed to the quota.
    rejectingShareMin: 0.5
  trouble: quota-near

load:
  title: The load stayed near its usual level
  threshold: '{factorMin} times the usual load, and at least {writesPerSecMin} writes or {writtenBytesMin} of requests per second, or {readsPerSecMin} reads or {readBytesMin} of responses per second'
  warns: The check reports {factorMin} times the usual load. The load must also reach {writesPerSecMin} writes, {writtenBytesMin} of requests, {readsPerSecMin} reads or {readBytesMin} of responses per second.
  limits:
    factorMin: 5
    writesPerSecMin: 150
    writtenBytesMin: 1048576
    readBytesMin: 4194304
    readsPerSecMin: 500
  trouble: heavy-writer

requests:
  title: Requests completed
  threshold: no failures or slow applies at {factorMin} times the usual rate for {sustainedSecondsMin} s
  warns: The check reports failed requests or slow applies at {factorMin} times their usual rate for {sustainedSecondsMin} s.
  limits:
    factorMin: 5
    sustainedSecondsMin: 15
  trouble: failing-requests

rejections:
  title: etcd accepted the clients' writes
  threshold: at most {shareMin} of the writes are rejected as invalid or unauthorized
  warns: The check reports that etcd rejected more than {shareMin} of the writes, and at least {countMin}, as invalid or unauthorized for {sustainedSecondsMin} s.
  limits:
    shareMin: 0.2
    countMin: 20
    sustainedSecondsMin: 30
  trouble: refused-writes

keys:
  title: There was no mass deletion
  threshold: the number of keys does not fall by {deletedShareMin} within {withinSeconds} s
  warns: The check reports that the number of keys fell {deletedShareMin} below its usual level within {withinSeconds} s, and by at least {keysMin}.
  limits:
    deletedShareMin: 0.5
    keysMin: 100
    withinSeconds: 600
  trouble: mass-deletion
