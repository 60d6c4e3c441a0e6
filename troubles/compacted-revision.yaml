told: a client requested a revision that has been compacted
why: Compaction removes old revisions. A client that was disconnected for longer than the compaction interval cannot resume where it left off.
remedy: Have the client list its keys again and watch from the new revision. kube-apiserver and its clients do this automatically. If the error is frequent, keep more history (--auto-compaction-retention).
effect: none
error:
  - required revision has been compacted
  - 'too old resource version'
examples:
  - 'Error: etcdserver: mvcc: required revision has been compacted'
client:
  kind: harmless
  messages:
    - 'etcd3.exceptions.RevisionCompactedError'
    - 'CompactedException'
    - 'The resourceVersion for the provided watch is too old'
    - 'The provided continue parameter is too old'
    - 'event in requested index is outdated and cleared'
  examples:
    - 'W0301 10:00:00.000001 1 watcher.go:338] watch chan error: etcdserver: mvcc: required revision has been compacted'
    - 'etcd3.exceptions.RevisionCompactedError'
