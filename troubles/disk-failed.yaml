told: the disk failed
says: '{who} exited because its disk failed'
why: etcd exits when it cannot persist a write.
check: '"dmesg" shows I/O errors for that disk.'
remedy: Check "dmesg" for I/O errors. Repair or reattach the volume, and start etcd with its existing data, which may be intact.
repair: rebuild
effect: ends
run:
  says: the disk of {who} is failing
  remedy: Check `dmesg` for disk errors, and replace the disk.
log:
  errors:
    - 'input/output error'
    - 'structure needs cleaning'
    - 'stale NFS file handle'
    - 'stale file handle'
    - 'member/…: transport endpoint is not connected'
examples: []
