told: the data directory, or its parent, has the wrong owner or permissions
why: The data directory contains every key in the cluster, including secrets.
check: '"ls -ld DATA-DIR" must show drwx------ and the user that etcd runs as.'
remedy: If the data of a member has disappeared, check that its volume is mounted. Otherwise, as root, make the etcd user the owner of the data directory ("chown -R"), and run "chmod 700" on that directory only.
effect: does-not-start
run:
  says: '{who} lacks permission to use its files or ports'
  remedy: Give the user who runs bench write access to the data directory, or choose another directory with --dir.
log:
  errors:
    - 'member/…: permission denied'
    - 'member/…: operation not permitted'
  only-at-end: true
  last-words:
    - cannot access data directory
    - cannot write to data directory
    - cannot stat data directory
    - without desired file permission
    - 'mkdir …: permission denied'
    - '/etcd…: permission denied'
    - '/member…: permission denied'
    - '/data…: permission denied'
    - error listing data dir
    - failed to list data directory
    - cannot write to WAL directory
    - cannot write to member directory
    - cannot access member directory
examples:
  - '2026-03-01 10:00:00.000001 C | etcdmain: cannot access data directory: directory "/data/etcd","drwxr-xr-x" exist without desired file permission "-rwx------".'
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:183","msg":"discovery failed","error":"open /var/lib/etcd/member/snap/db: permission denied"}'
