# https://github.com/etcd-io/etcd/issues/20809
told: the WAL contains a v2 API request, which this version no longer supports; a single GET /health on etcd 3.4 writes one
cause: old-api
why: etcd 3.4, and 3.5 with --enable-v2, serve /health with a v2 read that goes through the Raft log. etcd 3.6 replays the WAL from the last Raft snapshot, and exits on any v2 request.
remedy: 'Start the previous version again, without --enable-v2: the data is intact. {raft-snapshot}'
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - detected disallowed v2 WAL
examples:
  - '{"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/apply_v2.go:31","msg":"detected disallowed v2 WAL for stage --v2-deprecation=write-only"}'
