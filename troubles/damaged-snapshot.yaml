told: etcd cannot read a required snapshot in member/snap
why: A power loss, a full disk or a failing disk can corrupt the most recently written files.
remedy: '{keep-data}'
repair: rebuild
effect: does-not-start
log:
  last-words:
    - failed to recover from snapshot
    - failed to restore v2 store
    - recovered store from snapshot error
    - recovery store error
  only-at-end: true
examples:
  - '{"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/bootstrap.go:405","msg":"failed to recover from snapshot","error":"unexpected end of JSON input"}'
