told: the WAL in member/wal is truncated before the last acknowledged write, typically after a power loss or a full disk
says: '{who} could not read its data: {told}'
cause: broken-data
why: etcd records its commit index, and found that some committed entries are missing from the WAL.
remedy: '{keep-data}'
repair: rebuild
effect: wrong-data
log:
  only-at-end: true
  last-words:
    - stack trace in etcd's raft.(*raft).loadState
    - state.commit … is out of range
examples:
  - '{"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"raft/raft.go:1612","msg":"8211f1d0f64f3269 state.commit 1852 is out of range [1821, 1850]"}'
