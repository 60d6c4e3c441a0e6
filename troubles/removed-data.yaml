told: the data directory was wiped or moved while etcd was running
says: '{who} exited: {told}'
why: etcd scans its data directory every 30 s to purge old files, and exits if the directory is gone.
remedy: 'Find out what removed the data: a /tmp cleaner, an unmounted volume, or a script. If the data still exists, put it back before you start etcd.'
repair: rebuild-database
effect: ends
log:
  errors:
    - 'member/wal: no such file or directory'
    - 'member/snap: no such file or directory'
  only-at-end: true
  last-words:
    - 'member/wal: no such file or directory'
    - 'member/snap: no such file or directory'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/server.go:884","msg":"failed to purge wal file","error":"open /tmp/infra1/member/wal: no such file or directory"}'
  - '2026-03-01 10:00:00.000001 C | etcdserver: failed to purge snap file open /tmp/infra1/member/snap: no such file or directory'
