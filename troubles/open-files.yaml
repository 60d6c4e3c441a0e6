told: etcd reached its open file limit
why: Each connection also uses a file descriptor.
remedy: Raise the limit (LimitNOFILE= in systemd), and look for clients that leak connections.
effect: ends
run:
  says: '{who} reached its limit of open files and connections'
  remedy: Raise the server's open file limit (`ulimit -n`, or LimitNOFILE= in systemd), or use fewer connections.
log:
  errors:
    - 'too many open files'
  last-words:
    - too many open files
    - file descriptor limit of etcd process is too low; please set higher
    - file descriptor limit[…] of etcd process is too low, and should be set higher than … to ensure internal usage
  follows:
    - 'no more client connections are accepted until others end; new clients have to wait'
    - 80% of file descriptors are used
    - 80% of the file descriptor limit is used [used = …, limit = …]
    - 'http: Accept error: …'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/raft.go:233","msg":"failed to save Raft hard state and entries","error":"open /var/lib/etcd/member/wal/1.tmp: too many open files"}'
