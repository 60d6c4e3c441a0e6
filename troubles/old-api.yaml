told: the member has v2 API keys, which this version no longer supports
why: etcd 3.6 exits if the latest Raft snapshot contains v2 keys.
remedy: 'Start the previous version again: the data is intact. "etcdutl check v2store" (3.5) reports whether v2 keys remain. Export the ones that you need, because snapshots do not include them, and then delete them. {raft-snapshot}'
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - detected disallowed custom content
    - illegal v2store content
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:183","msg":"discovery failed","error":"detected disallowed custom content in v2store for stage --v2-deprecation=write-only"}'
