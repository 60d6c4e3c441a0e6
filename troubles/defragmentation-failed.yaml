told: defragmentation failed, so the database file did not shrink
why: Defragmentation writes a new file, which needs disk space for a second copy of the database.
remedy: 'Do not retry until you have fixed the logged error. Check the free disk space with "df -h": defragmentation needs space for a copy of the data in use. Then run "bench fix defrag".'
destructive: true
effect: later
log:
  tells:
    - failed to defragment
    - failed to defragment the storage backend (…)
  follows:
    - failed to remove db.tmp after defragmentation completed
    - failed to remove temporary file
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"v3rpc/maintenance.go:125","msg":"failed to defragment","error":"write /var/lib/etcd/member/snap/db.tmp.1: file too large"}'
