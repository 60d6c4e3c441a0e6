told: the quota exceeds the recommended maximum
why: A large database slows down startup, defragmentation, and snapshot transfers to lagging members. etcd recommends at most 8 GiB.
remedy: Monitor the database size and the restart time. "bench check --endpoints ..." shows what the database contains.
effect: later
log:
  tells:
    - backend quota … exceeds maximum recommended quota …
    - quota exceeds the maximum value
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"storage/quota.go:108","msg":"quota exceeds the maximum value","quota-name":"v3-applier","quota-size-bytes":17179869184}'
