# The checks of a backup. src/troubles/rule.ts says what the fields are.

backup-age:
  title: There is a recent backup
  threshold: '{hoursWarn} hours; fails after {daysFail} days'
  warns: The check warns if the newest backup is older than {hoursWarn} hours. It fails if the backup is older than {daysFail} days, or if there is no backup.
  limits:
    hoursWarn: 24
    daysFail: 7
  source: own; k3s and RKE2 save one every 12 hours
  trouble: old-backup

backup-integrity:
  title: The newest backup is intact
  threshold: its sha256 matches, all pages are intact, no revision is missing, and it has keys
  warns: The check fails if the newest backup is truncated, was modified, or has corrupt pages. It warns if the backup has no sha256 checksum, contains no keys, or could not be verified.
  source: etcd, disaster recovery
  trouble: damaged-backup

backup-revision:
  title: The backup is from this cluster
  threshold: a member in common, and not ahead of the cluster
  warns: The check warns if the backup is from another cluster, or has a higher revision than the running cluster.
  trouble: other-backup

backup-restore:
  title: The newest backup restores
  threshold: a server starts from it without an alarm, and returns every key in the file
  warns: This check runs a test restore, and requires `--try`. It fails if etcd rejects the backup, or if the restored keys differ from the keys in the backup. It warns if the restored server raises an alarm, or if the test restore cannot run.
  source: etcd, disaster recovery
  why: Otherwise an unusable backup goes unnoticed until the cluster is lost.
  remedy: Save a snapshot from another member and test that. Keep the earlier backups.
  remedies:
    noSpace: Free space in the cluster, disarm the alarm, and save a new backup. If you restore this backup, do the same on the restored cluster.
    corrupt: The backup may be from the inconsistent member. Repair the cluster, save a new backup, and keep the backups from before the alarm.
