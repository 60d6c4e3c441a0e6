# What `bench fix bring-back` says. An error is printed as "why; remedy". Revisions are passed as text, to be pasted into --rev.
revision: revision {revision}
fileAtRevision: '{file} at revision {revision}'

snapshot:
  otherUid: its kube-system namespace has a different UID
  otherMembers: none of its members ({peerUrls}) belongs to this one

history:
  noSource: neither --from nor --rev is given
  unavailable: revision {revision} {isCompacted|is compacted|does not exist yet}
  noDeletion: '{problem}: the cluster has revisions {oldest} to {newest}, and no deletion of {subject} was found in them'
  lastWithObject: '{problem}: the last revision with {subject} is {revision}'
  lastWithKeys: '{problem}: the last revision with {keys} deleted {keys|key|keys} below {subject} is {revision}'

quota:
  alarm: 'the cluster rejects writes: the NOSPACE alarm is raised'
  noSize: no member reports its database size
  noSizeRemedy: run this again
  wouldNotFit: 'it would not fit the quota: the keys need about {neededBytes}, and {usage}'
  stopped: 'writes were stopped to avoid a NOSPACE alarm: {usage}'
  unreachable: '{name} is unreachable, so its database size is not watched.'
  assumed: '{name} does not report its quota: assuming {quotaBytes}.'
  assumedToFit: '{name} does not report its quota: assuming that the keys fit.'

plan:
  names: '{names}[ and {more} more]'
  otherKeys: '{count} other {count|key|keys}'
  skipped: '{names}: {why}.[ To restore {count|it|them}, {remedy}.]'
  moreSkipped: '{count} more {count|key|keys}: --json lists the reasons.'

note:
  outside: 'Resources outside etcd are not restored: load balancers, DNS records, and volumes with their data.'
  claims: A PersistentVolumeClaim whose volume was deleted with it becomes Lost. If the disk still exists, bring back pv/NAME afterwards.
  pods: Pods and Jobs that had not finished at the restored revision will run again, and Pods return to their former nodes.
  restart: >-
    Until the restart, controllers may recreate dependents, and those are kept.
    To avoid that, restart first and add --restarted, which restores all keys in one pass.
  encrypted: >-
    {encrypted} encrypted {encrypted|value|values} cannot be inspected, and will be restored regardless of owners and deletionTimestamp.
    Only the name of the encryption key is checked: the API servers must still have the same key under that name.

restart:
  step: >-
    By hand: restart the leading kube-controller-manager. It remembers that the owners were deleted, and may delete their
    dependents again. If it is a static pod, move its manifest away until the process has exited, and then move it back:
    deleting the Pod object does not restart it.
  prompt: The owners are restored. {step} bench continues when the holder of its Lease is no longer "{holder}".
  noLease: bench cannot detect the restart, because it cannot read the Lease of kube-controller-manager.
  waiting: waiting for kube-controller-manager to restart
progress: '{keys} {keys|key|keys} left to restore'

# Why a key is not restored. An entry without a remedy is a key that is not needed.
obstacle:
  lease: attached to a lease, and meant to expire with it
  deleting: already being deleted at that time (deletionTimestamp)
  orphan: its owner was deleted or recreated, so the garbage collector would delete it again
  written: another client has written it in the meantime, and that value is kept
  tooLarge:
    why: larger than the request size limit
    remedy: raise --max-request-bytes of etcd, and run this again
  needGone:
    why: '{subject} no longer exists'
    remedy: bring back {subject} first
  needTerminating:
    why: '{subject} is still being deleted, with everything in it'
    remedy: wait until it is gone, and bring back {subject}
  unknownKind:
    why: encrypted, and its key does not identify its kind, so bench cannot check that the API servers can read it
    remedy: recreate the object
  versionGone:
    why: 'stored as {version}, but {crd} lists only {listed}: listing this kind would fail'
    remedy: add {version} to the CRD's spec.versions and run this again, or recreate the object with kubectl
  versionUnknown:
    why: '{crd} has changed, and encryption hides whether it still lists the version of this object'
    remedy: recreate the object with kubectl
  otherEncryption:
    why: 'encrypted with {how}, unlike all {kind} in the cluster: a value that the API servers cannot read would break their watch of this kind'
    remedy: have the API servers write one object of this kind with that key, and run this again
  unencrypted:
    why: 'not encrypted, unlike all {kind} in the cluster: a value that the API servers cannot read would break their watch of this kind'
    remedy: have the API servers write one object of this kind with the identity provider, and run this again
  addressTaken:
    why: another Service now has its {address}
    remedy: recreate the Service with kubectl
  addressUnknown:
    why: encryption hides whether a newer Service has its cluster IP or node port
    remedy: recreate the Service with kubectl
  claimUnknown:
    why: encryption hides whether the volume still has its claim; without the claim, its data could be deleted
    remedy: 'recreate the PersistentVolume with kubectl, with persistentVolumeReclaimPolicy: Retain'
  claimGone:
    why: without its former claim, its reclaim policy would delete its data
    remedy: bring back pvc/{namespace}/{name} first
