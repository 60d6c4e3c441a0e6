# What clients write (--traffic).
title: What is written
noPrefix: (no prefix)
unprefixed: data without a prefix
unknown: 'the source of the writes is not known: {why}'
idle: nothing was written for {ms}
summary: '{writes} writes/s, {bytes}/s: {largest}'
even: no single prefix accounts for half of the total
both: '{name} has {writesShare} of the writes and {bytesShare} of the bytes'
mostBytes: '{name} has {share} of the bytes'
mostWrites: '{name} has {share} of the writes'

partial: 'Watched for {watchedMs} of {askedMs}: {reasons}.'
gaps:
  rate: the write rate exceeded the watch's limit
  behind: the member delivered events too late
  lost: the member or its leader was unavailable
  late: the watch started late

heavy:
  notCollected: not collected
  passed: no single writer causes a problem
  fills: '{name} fills the database at {bytes}/s ({share} of all bytes written); without compaction, these writes would use the whole quota in {time}'
  flood: 'clients write to {name} at a high rate: {writes} writes/s, {bytes}/s'
  loadsDisk: 'most of the load on the slow disk comes from {name}: {writes} writes/s, {bytes}/s'

remedy:
  events: 'Find the source of the events. Meanwhile, isolate them in a separate etcd (--etcd-servers-overrides of kube-apiserver). Behind Rancher or Lens, use kubectl 1.34 or later: with --raw, older versions can query another cluster.'
  nodeLeases: Every node must renew its lease every 10 s, so this load is normal for the number of nodes. If fsync is slow, move the WAL to a faster disk.
  lease: "Make the lease's holder renew it less often: the default is every 2 s (--leader-elect-retry-period, or RetryPeriod in operators)."
  objects: Find the controller that writes these objects, and make it update a status only when it has changed.
  key: 'Find the client that writes this key, and make it write only when the value changes. A lock or heartbeat key does not need repeated puts, because renewing its lease keeps the key alive.'
