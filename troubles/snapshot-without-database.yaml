told: a Raft snapshot in member/snap has no matching database file, typically after a power loss or a crash
says: '{who} could not read its data: {told}'
cause: broken-data
why: A Raft snapshot needs its matching database. etcd was interrupted after it had saved only one of the two.
remedy: '{keep-data}'
repair: rebuild
effect: wrong-data
log:
  only-at-end: true
  last-words:
    - failed to find database snapshot file
    - snapshot file doesn't exist
    - "recovering backend from snapshot error: …snapshot file doesn't exist"
  follows:
    - failed to find [SNAPSHOT-INDEX].snap.db
examples:
  - '{"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/server.go:514","msg":"failed to recover v3 backend from snapshot","error":"failed to find database snapshot file (snap: snapshot file doesn''t exist)"}'
  - "2026-03-01 10:00:00.000001 C | etcdserver: recovering backend from snapshot error: database snapshot file path error: snap: snapshot file doesn't exist"
