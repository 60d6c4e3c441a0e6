told: etcd could not open the database file member/snap/db
why: The accompanying error gives the reason. This message alone does not indicate corruption.
remedy: Read the error, and check the owner, the permissions and the file system of that file. Delete nothing. "bench check --backup DATA-DIR/member/snap/db" verifies that the file is intact.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - failed to open database
    - cannot open database at
examples:
  - '2026-03-01 10:00:00.000001 C | backend: cannot open database at /var/lib/etcd/member/snap/db (is a directory)'
