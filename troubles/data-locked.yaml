told: the data directory is locked by another process
why: etcd locks its database file, because two processes writing to it would corrupt it.
check: '"fuser -v DATA-DIR/member/snap/db" shows the process that holds the lock.'
remedy: Look for another etcd with the same --data-dir, and stop one of the two. Do not delete any lock file.
effect: does-not-start
log:
  tells:
    - another etcd process is using "…" and holds the file lock, or loading backend file is taking >10 seconds
    - db file is flocked by another process, or taking too long
  last-words:
    - resource temporarily unavailable
    - cannot allocate the lock
    - file already locked
  follows:
    - waiting for it to exit before starting...
    - 'failed to lock db file (…), readonly: …, error: …'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"backend/backend.go:174","msg":"failed to open database","path":"/var/lib/etcd/member/snap/db","error":"resource temporarily unavailable"}'
