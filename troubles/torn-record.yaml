told: the last record of the WAL is incomplete, as after a power loss or a full disk
says: '{who} could not read its data: {told}'
cause: broken-data
why: The write of that record was interrupted. The records before it were read without an error.
remedy: Copy the data directory, and delete nothing. Newer etcd versions drop a torn last record at startup, so try one on the copy, on a host that cannot reach the other members.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - 'read wal error: unexpected EOF'
examples:
  - '2026-03-01 10:00:00.000001 C | etcdserver: read wal error: unexpected EOF'
