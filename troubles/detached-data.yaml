told: the data files of a running member were deleted, moved or replaced
why: etcd keeps using the files that it has open, so it appears healthy. If the directory is gone, etcd exits at its next snapshot or WAL rotation. After a restart, etcd has only the data that is on disk.
check: '"ls -l /proc/PID/fd" shows the open database and WAL, with "(deleted)" or another path.'
remedy: Do not restart the member yet. First save its data with "etcdctl snapshot save". If the directory was moved, move it back. If the directory was deleted, replace the member; in a single-member cluster, restore the snapshot that you just saved. If a restore replaced the directory, the restored data is used only after all members have been stopped and started from restored directories.
effect: ends
rule:
  title: The data directory has the files that etcd is using
  threshold: the open database and WAL of a local member are in its data directory
  warns: The check fails if the database or WAL of a member running on this host was deleted, moved or replaced, so that the data directory no longer has the files in use.
  effect: thin-margin
examples: []
