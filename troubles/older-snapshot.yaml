told: a Raft snapshot was corrupt, so etcd fell back to an older one
why: A power loss or a full disk can leave a corrupt file in member/snap. etcd renames it to *.broken, and replays more of its WAL instead.
remedy: Check "dmesg" for disk errors. If the member has started and appears in "etcdctl endpoint status --cluster", no further action is needed.
effect: none
log:
  tells:
    - 'corrupted snapshot file …: crc mismatch'
    - 'corrupted snapshot file …: …'
    - snap file is corrupt
  follows:
    - 'cannot read file …: …'
    - 'cannot rename broken snapshot file … to …: …'
    - failed to read a snap file
    - failed to read empty snapshot data
    - failed to read empty snapshot file
    - failed to rename a broken snap file
    - failed to unmarshal raftpb.Snapshot
    - failed to unmarshal snappb.Snapshot
    - renamed to a broken snap file
    - unexpected empty snapshot
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"snap/snapshotter.go:184","msg":"snap file is corrupt","path":"/var/lib/etcd/member/snap/0000000000000002-0000000000002711.snap","prev-crc":1,"new-crc":2}'
