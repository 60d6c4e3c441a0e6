# What each member needs for a load. src/troubles/template.ts describes the syntax.
title: Requirements per member
recommended: 'give each member an fsync p99 of at most {fsyncMs}, {cores} {cores|core|cores}[, {memoryBytes} of memory][, about {writeIops} write IOPS on {fileSystem}][, {diskBytes}/s of disk writes][, {megabits} Mbit/s of network]'
tightest: 'of CPU, memory and quota, the closest to its limit here is {resource}, at {share}'
unsteady: 'memory and quota are not sized: the database had no steady state[, and grew by {growthBytes} per hour]'
method: 'the recommendation is meant to meet the thresholds, not to match the latency of this run. It takes the average plus {marginShare} or the peak (the busiest {windowMs}), whichever is higher, and triples IOPS and bandwidths for bursts. IOPS and the fsync latency are estimates, and a short run cannot see burst credits run out'
steadyMethod: 'memory is the peak plus the database, plus {marginShare}. Use the recommended database size as the quota[ (this run had a quota of {quotaBytes})]'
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
