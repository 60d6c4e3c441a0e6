# The checks of a backup. src/troubles/rule.ts says what the fields are.

backup-age:
  title: There is a new backup
  threshold: '{hoursWarn} hours; {daysFail} days are a failure'
  warns: older than {hoursWarn} hours; {daysFail} days or none at all fails
  limits:
    hoursWarn: 24
    daysFail: 7
  source: own; k3s and RKE2 save one every 12 hours
  trouble: old-backup

backup-integrity:
  title: The newest backup is whole
  threshold: its sha256 fits, all pages are sound, no revision is missing, and it has keys
  warns: cut short, changed, without a sha256 or keys, or with damaged pages
  source: etcd, disaster recovery
  trouble: damaged-backup

backup-revision:
  title: The backup is of this cluster
  threshold: a member in common, and not ahead of the cluster
  warns: of another cluster, or ahead of this one
  trouble: other-backup

backup-restore:
  title: The newest backup restores
  threshold: a server starts from it without an alarm, and returns every key as the file has it
  warns: 'with `--try`: etcd refuses it, keys differ, an alarm, or no try'
  source: etcd, disaster recovery
  why: A backup that does not restore is noticed when the cluster is lost.
  remedy: Save one from another member and try that. Keep the backups before it.
  remedies:
    noSpace: Free space in the cluster, disarm the alarm, and save a new backup. After a restore of this one, do the same there.
    corrupt: It may be of the member whose data differ. Repair the cluster, save a new backup, and keep those before the alarm.
