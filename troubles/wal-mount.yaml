told: the --wal-dir {what} is a mount point, which etcd cannot replace
why: On its first start, etcd creates the WAL in a sibling directory, NAME.tmp, and then renames that directory.
check: '"findmnt DIRECTORY" shows that a file system is mounted there.'
remedy: 'Set --wal-dir to a subdirectory of the mount point: /mnt/wal/etcd instead of /mnt/wal. {move-wal}'
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - 'unlinkat {what}: device or resource busy'
    - 'rename {what} …: device or resource busy'
examples:
  - '{"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/bootstrap.go:677","msg":"failed to create WAL","error":"unlinkat /mnt/wal: device or resource busy"}'
