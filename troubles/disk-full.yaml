told: its disk is full
says: '{who} ended because its disk was full'
why: etcd ends when it cannot save a write.
check: '"df -h" and "df -i" of its data directory show no room.'
remedy: 'Enlarge the volume or remove unrelated files, then start etcd. In the data directory, delete only member/snap/db.tmp.* files, which a failed defragmentation leaves behind. Never delete WAL files.'
effect: ends
run:
  says: the disk of {who} is full
  remedy: Make room on the disk of the data, or name a folder on another disk with --out.
examples: []
