told: two members have the same name
why: etcd looks up a member by name at startup, so names must be unique.
remedy: Give each member a unique --name, and use these names in --initial-cluster. Renaming does not affect a member's membership or data.
effect: does-not-start
log:
  last-words:
    - two member with same name found
    - two members with the given name "…" exist
  only-at-end: true
examples:
  - '{"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"membership/cluster.go:195","msg":"two member with same name found","name":"infra1"}'
