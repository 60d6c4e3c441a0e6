told: the data files of a running member were deleted, moved or replaced
why: etcd keeps using the files that it has open, so it appears healthy. It exits at its next snapshot or WAL rotation if the directory is gone, and after a restart it has only what is on disk.
check: '"ls -l /proc/PID/fd" shows the open database and WAL, with "(deleted)" or another path.'
remedy: Do not restart the member yet. First save its data with "etcdctl snapshot save". If the directory was moved, move it back. If it was deleted, replace the member, or restore that snapshot if it is the only one. If a restore replaced it, the restored data is used only after all members have been stopped and started from restored directories.
effect: ends
rule:
  title: The data directory has the files that etcd is using
  threshold: the open database and WAL of a local member are in its data directory
  warns: The check fails if the database or WAL of a member running on this host was deleted, moved or replaced, so that the data directory no longer has the files in use.
  effect: thin-margin
examples: []
