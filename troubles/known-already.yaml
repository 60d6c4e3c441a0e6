told: the data directory was empty, but the member has already been bootstrapped
cause: lost-data
why: The member tried to start as a new one, but its peers report that it has run before. With an empty data directory, it would lose writes that it has acknowledged.
check: '"etcdctl member list" on another member shows its name, and its data directory is empty.'
remedy: '{check-path}'
repair: replace
effect: wrong-data
log:
  only-at-end: true
  last-words:
    - has already been bootstrapped
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:183","msg":"discovery failed","error":"member 8211f1d0f64f3269 has already been bootstrapped"}'
