told: 'this etcd version is incompatible with the data or the cluster: a minor version was skipped, or etcd was downgraded'
why: Each minor version can read data written by the previous minor version, but never data written by a later one.
remedy: 'Start the previous version again: the data is intact. Upgrade all members by one minor version at a time (3.4, 3.5, 3.6). To roll back, use "etcdctl downgrade" (3.6 and later).'
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - cannot be downgraded
    - invalid downgrade
    - lower than determined cluster version
    - cluster version cannot be
    - cluster version can not be
    - unsupported storage version
    - unsupported WAL version
    - storage version…not supported
    - storage version…is higher
    - storage version…higher than
    - WAL contains entries
    - WAL contains entry
    - incompatible with current running cluster
    - cannot detect storage schema version
    - cannot create migration plan
    - version "…" is not supported
  follows:
    - Failed to validate schema
    - Changing major storage version is not supported
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"membership/cluster.go:795","msg":"invalid downgrade; server version is lower than determined cluster version","current-server-version":"3.4.9","determined-cluster-version":"3.5"}'
  - '2026-03-01 10:00:00.000001 C | etcdserver/membership: cluster cannot be downgraded (current version: 3.4.9 is lower than determined cluster version: 3.5).'
