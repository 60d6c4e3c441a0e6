told: a client requested a revision that has been compacted
why: Compaction removes old revisions. A client that was disconnected for longer than the compaction interval cannot resume where it left off.
remedy: Have the client list its keys again and watch from the new revision. kube-apiserver and its clients do this automatically. If the error is frequent, keep more history (--auto-compaction-retention).
effect: none
error:
  - required revision has been compacted
  - 'too old resource version'
examples:
  - 'Error: etcdserver: mvcc: required revision has been compacted'
