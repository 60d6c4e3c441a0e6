# The sentences of `bench check --backup`. src/troubles/template.ts describes the syntax.
verdict:
  PASS: the cluster can be restored
  WARNING: the cluster can be restored, but some data would be lost
  FAIL: no usable backup
  INCONCLUSIVE: the backup could not be verified
  headline: '{meaning}: {file}, {bytes}[, revision {revision}][, {keys} {keys|key|keys}][, {packing}]'
  tableTitle: Newest backup

none: no backup was found

age:
  file: '{file} is {age} old'
  unknown: the snapshot has no modification time, so its age is unknown
  minutes: '{count} {count|minute|minutes}'
  hours: '{count} {count|hour|hours}'
  days: '{count} days'

integrity:
  pass: '{bytes}, and its sha256 matches[; the file is {packing}, so unpack it before a restore]'
  unread: '{file} is {packing}: {unread}'
  unverified:
    why: The backup could not be verified, and etcd cannot restore it in this form.
    remedy: Unpack the file and check the result.
  corrupt: '{file} cannot be restored: {damage}'
  corruptMember:
    why: The sha256 matches, so the member that the snapshot was saved from has the same corruption.
    remedy: Save a snapshot from another member, and keep the earlier backups.
  empty: '{file} has no keys'
  emptyMember:
    why: A cluster restored from this backup is empty.
    remedy: Check whether the member that the snapshot was saved from has lost its data, and keep the earlier backups.
  noHash: "{file} has no sha256: it is a copy of a member's database, or an incomplete snapshot"
  unverifiable:
    why: The page structure is consistent, but without a sha256 a corrupt value cannot be detected.
    remedy: Save a snapshot instead. Restoring this file requires --skip-hash-check.

origin:
  otherCluster: '{file} is from another cluster: none of its members ({peerUrls}) belongs to this cluster'
  unknownRevision: the revision of the backup or the cluster is not known
  behind: '{count} {count|revision|revisions} behind the cluster'
  ahead: >-
    {file} is {count} {count|revision|revisions} ahead of the cluster: the cluster was restored from an older backup, or recreated

restore:
  needsTry: a test restore requires --try
  skipped: 'no test restore: {why}'
  rejected: '{file} does not restore with {server}[: {error}]'
  inconclusive: 'the test restore of {file} was inconclusive: {why}[: {error}]'
  inconclusiveWhy: The backup may be intact, but that is not verified.
  otherContent: after a restore of {file}, {server} returns keys, values or revisions that differ from the file
  otherCount: after a restore of {file}, {server} returns {keys} {keys|key|keys}, but the file has {keysInFile}
  alarm: '{file} restores with the alarm {alarms}'
  alarmWhy: A restore preserves alarms, so the restored cluster rejects writes.
  pass: '{restored}; all keys match the file[; {whyNoEtcd}]'
  withNewestKey: 'restores in {tookMs} with {server}: {keys} {keys|key|keys}, the newest from {time} UTC'
  undated: 'restores in {tookMs} with {server}: {keys} {keys|key|keys}'
  withFileDate: 'restores in {tookMs} with {server}: {keys} {keys|key|keys}, in a file dated {time} UTC'
