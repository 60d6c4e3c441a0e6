told: the disk is full
says: '{who} exited because its disk was full'
why: etcd exits when it cannot persist a write.
check: '"df -h" or "df -i" on the data directory shows no free space or no free inodes.'
remedy: 'Enlarge the volume or remove unrelated files, then start etcd. In the data directory, delete only member/snap/db.tmp.* files, which a failed defragmentation leaves behind. Never delete WAL files.'
effect: ends
run:
  says: the disk of {who} is full
  remedy: Free space on the data disk, or choose a directory on another disk with --dir.
log:
  errors:
    - 'no space left on device'
    - 'disk quota exceeded'
examples: []
