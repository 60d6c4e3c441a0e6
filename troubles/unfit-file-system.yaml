told: the file system of the data directory does not support file locks or mmap
why: etcd locks and memory-maps its database file. VM shared folders and some network file systems do not allow that. The error does not corrupt the data.
remedy: Put the data directory on a local disk or a block volume. If it already contains data, copy the data while etcd is stopped, and delete nothing.
effect: does-not-start
check: '"findmnt -T DATA-DIR" shows the file system type: nfs, cifs, vboxsf, 9p or fuse.'
log:
  only-at-end: true
  last-words:
    - no locks available
    - cannot open database at … (no locks available)
    - 'failed to open database: invalid argument'
    - cannot open database at … (invalid argument)
    - 'failed to open database: no such device'
    - cannot open database at … (no such device)
    - 'failed to open database: errno 524'
    - cannot open database at … (errno 524)
    - 'failed to open database: operation not supported'
    - cannot open database at … (operation not supported)
    - 'failed to open database: function not implemented'
    - cannot open database at … (function not implemented)
examples:
  - '{"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"backend/backend.go:189","msg":"failed to open database","path":"/var/lib/etcd/member/snap/db","error":"no locks available"}'
  - '2026-03-01 10:00:00.000001 C | backend: cannot open database at /var/lib/etcd/member/snap/db (invalid argument)'
