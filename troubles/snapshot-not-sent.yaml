told: a snapshot transfer to a lagging member failed
why: The connection was lost, or the receiving member ran out of disk space. The leader retries.
remedy: 'Check the log of the receiving member, its free disk space (the member needs twice the database size), and the network between the two members. A large database takes minutes to transfer: postpone watches and backups until it is done.'
effect: away
observed-by: [first-snapshot]
log:
  tells:
    - failed to save incoming database snapshot
    - 'database snapshot [index: …, to: …] failed to be sent out (…)'
    - failed to send database snapshot
  follows:
    - failed to send database snapshot to writer
    - 'failed to write database snapshot out [written bytes: …]: …'
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/snapshot_sender.go:101","msg":"failed to send database snapshot","snapshot-index":5208,"remote-peer-id":"8211f1d0f64f3269","error":"unexpected EOF"}'
