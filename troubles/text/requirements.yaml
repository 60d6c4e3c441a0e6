# What each member needs for a load. src/troubles/template.ts describes the syntax.
title: Requirements per member
recommended: 'give each member at least {cores} {cores|core|cores}, {memoryBytes} of memory[ and an estimated {writeIops} write IOPS] (margin: {marginShare})'
tightest: 'closest to its limit here: {resource}, at {share}'
growing: 'memory and quota cover only this run: the database grows by {growthBytes} per hour'
method: 'the values include a margin of {marginShare}, and are meant to meet the thresholds, not to match the latency of this run; the peak is the busiest {windowMs}; recommended IOPS are extrapolated, because etcd batches more writes on a slower disk; the recommended database size is the quota[, which was {quotaBytes} in this run]'
limit:
  cores: CPU
  memoryBytes: memory
  writeIops: the disk
  databaseBytes: the quota
column:
  member: member
  cores: cores
  memoryBytes: memory
  writeIops: write IOPS
  diskBytesPerSec: disk MB/s
  networkBytesPerSec: network MB/s
  databaseBytes: database
row:
  peak: '  at the peak'
  recommended: recommended
