told: the disk failed
says: '{who} exited because its disk failed'
why: etcd exits when it cannot persist a write.
check: '"dmesg" shows I/O errors for that disk.'
remedy: '{repair-volume} If the disk is lost, run "bench check --endpoints ..." against any other members: a member can be replaced only while they have quorum.'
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
