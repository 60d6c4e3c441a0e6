told: old revisions are never compacted
why: etcd keeps every revision of every key until it is compacted, so the database grows until it reaches the quota.
remedy: Compact now, and enable automatic compaction (--auto-compaction-retention=1h). Kubernetes compacts every 5 minutes by itself.
effect: later
examples: []
