# bench fix salvage. src/troubles/template.ts describes the syntax.
noOutput: bench fix salvage needs --out
exists: '{out} already exists'
inside: '{out} is inside the data directory or the WAL directory'
unwritable: '{out} cannot be written: {reason}'

reading: reading {directory}
writing: 'writing the snapshot: {bytes}'

complete: salvaged {count} {count|key|keys} at revision {revision}; nothing is known to be missing
partial: salvaged {count} {count|key|keys}, of which {certain} {certain|is|are} certain
missing: 'keys that were last written at these revisions may be lost: {spans}[ and {more} more]'
walDamage: the newest writes may be lost, because the WAL is unusable ({walDamage}); pass --wal-dir if it is elsewhere
doubts:
  outdated: a lost write may have changed or deleted {count} {count|key|keys}
  corrupt: '{count} {count|value|values} may be corrupt'
  unconfirmed: '{count} {count|value is from a request|values are from requests} in the WAL that may have failed'
  deleted: '{count} of the keys may have been deleted'
  omitted: '{count} {count|key|keys} that may have been deleted {count|was|were} left out; --include-deleted adds {count|it|them}'
authentication:
  enabled: authentication stays enabled
  disabled: authentication is disabled, as in the data directory
  unknown: the snapshot has no users, and authentication is DISABLED
tornWal: the last WAL record is incomplete, and was dropped; etcd acknowledges a write only after its record is synced
noChecksums: etcd's database has no checksums, so a changed byte in a value can go unnoticed
next: 'Keep the data directory. Restore the snapshot only if no healthy member and no better backup has the data.'
otherCopies: Even an outdated or corrupt member may have the missing keys; with --ssh, the restore compares them.
owners: Kubernetes deletes objects whose owner is lost, so review the objects before you start kube-controller-manager.
listKeys: Add --json to list the uncertain keys.
