told: its data directory was emptied or moved while it ran
says: '{who} ended: {told}'
why: etcd looks into it every 30 s for files that it does not need any more, and ends when it is gone.
remedy: 'Find out what removed the data: a /tmp cleaner, an unmounted volume, or a script. If the data still exists, put it back before you start etcd. Otherwise, restore a single-member cluster from its latest backup ("bench fix restore FILE"). In a larger cluster: {replace}'
effect: ends
log:
  only-at-end: true
  last-words:
    - 'member/wal: no such file or directory'
    - 'member/snap: no such file or directory'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/server.go:884","msg":"failed to purge wal file","error":"open /tmp/infra1/member/wal: no such file or directory"}'
  - '2026-03-01 10:00:00.000001 C | etcdserver: failed to purge snap file open /tmp/infra1/member/snap: no such file or directory'
