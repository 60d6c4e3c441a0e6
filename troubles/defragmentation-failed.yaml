told: its defragmentation failed, and its database is as large as before
why: A defragmentation writes a new file, which needs room for a second database.
remedy: 'Do not retry until you have fixed the logged error. Check the free disk space with "df -h": defragmentation needs room for a copy of the data in use. Then run "bench fix defrag".'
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
