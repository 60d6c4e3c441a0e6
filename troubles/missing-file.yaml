told: the file {what} does not exist
why: The etcd configuration refers to this file.
remedy: Create the file, or correct its path in the configuration.
effect: does-not-start
log:
  last-words:
    - 'open {what}: no such file or directory'
    - 'stat {what}: no such file or directory'
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:74","msg":"failed to verify flags","error":"open /etc/etcd/etcd.conf.yml: no such file or directory"}'
