told: the quota is disabled, so the database can fill the disk
why: --quota-backend-bytes is negative. A full disk makes etcd exit, whereas an exceeded quota only makes it reject writes.
remedy: Set --quota-backend-bytes to less than the available disk space, with the same value on all members, and restart them one at a time.
effect: later
log:
  tells:
    - disabling backend quota
examples:
  - '2026-03-01 10:00:00.000000 W | etcdserver: disabling backend quota'
