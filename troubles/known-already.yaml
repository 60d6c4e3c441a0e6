told: its data directory was empty, though the cluster knows the member
cause: lost-data
why: It was to start as a new member, and the others say that it has run before. With empty data it would forget writes that it has confirmed.
check: '"etcdctl member list" on another member has its name, and its data directory is empty.'
remedy: 'If its data or WAL directory was just changed, or a volume is not mounted, correct that: the data may still exist. If the data is lost: {replace}'
effect: wrong-data
log:
  only-at-end: true
  last-words:
    - has already been bootstrapped
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:183","msg":"discovery failed","error":"member 8211f1d0f64f3269 has already been bootstrapped"}'
