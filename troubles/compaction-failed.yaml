told: automatic compaction failed, so the database keeps growing
why: A compaction is a write, so it requires a leader.
remedy: 'etcd retries automatically. If the retry also fails, check that the cluster has a leader ("etcdctl endpoint status --cluster"), and compact manually: "etcdctl compact REVISION".'
destructive: true
effect: later
log:
  tells:
    - failed auto periodic compaction
    - failed auto revision compaction
    - Failed compaction
  follows:
    - compaction encountered error
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"v3compactor/periodic.go:154","msg":"failed auto periodic compaction","revision":5208}'
