told: the database file member/snap/db is missing, although the WAL exists
why: Part of the data directory was deleted or moved.
remedy: Look for the file, for example on a volume that is not mounted, and put it back. Delete nothing.
repair: rebuild-database
effect: does-not-start
log:
  last-words:
    - database file (…) of the backend is missing
  only-at-end: true
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:183","msg":"discovery failed","error":"database file (/var/lib/etcd/member/snap/db) of the backend is missing"}'
