told: a slow backup or another long-running read makes a member's database grow
why: etcd cannot reuse the pages that an open read transaction may still see, so every write extends the file until the read ends.
remedy: Cancel the backup or let it finish, then run "bench fix space". Save future snapshots to a local disk first, and upload them afterwards.
destructive: true
effect: later
explains:
  member: [slow-snapshot-stream]
rule:
  title: No long-running read makes a database grow
  threshold: an open snapshot or read transaction, with {factorMin} times the other members' size in use, and {excessBytesMin} more
  warns: The check warns if a member has an open snapshot or read transaction, and its database has grown as a result. The member's size in use must be at least {factorMin} times that of the other members, and {excessBytesMin} larger.
  limits:
    factorMin: 1.5
    excessBytesMin: 33554432 # 32 MiB
  source: own; etcd_mvcc_db_open_read_transactions
  evidence: '{member} has an open read transaction'
examples: []
