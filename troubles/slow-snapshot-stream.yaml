told: a snapshot of the database has been streaming for a long time, to a slow backup client or peer
why: The transfer holds a read transaction open. Until the transfer ends, etcd cannot reuse freed pages. If the database file is defragmented or has to grow during that time, requests are blocked.
remedy: Find the backup job or member that receives the snapshot. Write backups to a fast local disk and upload them afterwards, and stop a transfer that is stuck.
effect: slow
explains:
  member: [slow-requests, timed-out-requests, stuck-reads]
log:
  tells:
    - 'snapshotting is taking more than … seconds to finish transferring … MB [started at …]'
    - 'snapshotting taking too long to transfer'
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"backend/backend.go:385","msg":"snapshotting taking too long to transfer","taking":"30.000s","size":"2.1 GB"}'
