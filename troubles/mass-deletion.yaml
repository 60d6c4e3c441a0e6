told: most keys were deleted within minutes
why: A client deleted the keys, or their leases expired. etcd keeps the old values only until the next compaction.
remedy: 'If the deletion was not intended, save a snapshot now, before a compaction discards the old values. "bench fix bring-back" recovers keys from the history or from a backup.'
effect: wrong-data
explains-if-coinciding:
  cluster: [slow-applies]
independent: true
examples: []
destructive: true
