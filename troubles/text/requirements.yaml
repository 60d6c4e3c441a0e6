# What each member needs for a load. src/troubles/template.ts describes the syntax.
title: Requirements per member
recommended: 'give each member an fsync p99 of at most {fsyncMs}, {cores} {cores|core|cores}[, {memoryBytes} of memory][, about {writeIops} write IOPS on {fileSystem}][, {diskBytes}/s of disk writes][, {megabits} Mbit/s of network]'
tightest: 'of CPU, memory and quota, the closest to its limit here is {resource}, at {share}'
unsteady: 'memory and quota are not sized: the database had no steady state[, and grew by {growthBytes} per hour]'
method: 'the values include a margin of {marginShare}, with IOPS and bandwidths tripled for bursts, and are meant to meet the thresholds, not to match the latency of this run; a short run cannot see burst credits run out; the peak is the busiest {windowMs}; the fsync latency is an estimate; recommended IOPS are extrapolated, because etcd batches more writes on a slower disk; the recommended database size is the quota[, which was {quotaBytes} in this run]'
limit:
  cores: CPU
  memoryBytes: memory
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
