told: a member that was removed from the cluster is still running, and keeps connecting
why: A removed member keeps its old ID as long as it keeps its data directory, and the cluster rejects that ID.
remedy: Stop etcd on the removed member. To add it again, follow "bench explain removed".
effect: none
log:
  tells:
    - 'rejected stream from remote peer because it was removed'
    - 'rejected the stream from peer … since it was removed'
    - 'reject message from removed member …'
    - 'rejected Raft message from removed member'
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/http.go:394","msg":"rejected stream from remote peer because it was removed","remote-peer-id-from":"8211f1d0f64f3269"}'
