# https://etcd.io/blog/2025/upgrade_from_3.5_to_3.6_issue
told: 'promoted members are still stored as learners: etcd 3.5.1 to 3.5.19 did not record the promotion where 3.6 reads it'
why: etcd 3.6 reads the member list from the database, whereas 3.5 reads it from the v2 store. The database still lists these members as learners, so the number of learners exceeds the limit of 3.6.
remedy: 'Start the previous version again: the data is intact. {bridge}'
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - 'membership: too many learner members'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:183","msg":"discovery failed","error":"membership: too many learner members in cluster"}'
