# What `bench fix replace` says. An error is printed as "why; remedy".
plan: '{members} will get a fresh copy of the data from the other members. Keys that exist only on {members|its disk|their disks} will be lost from the cluster.'
planAdded: '{members} {members|has|have} already been added, but {members|has|have} not started.'
planJoined: '{members} {members|is|are} already running as {members|a learner|learners}, and will only be promoted. To give a learner a fresh copy of the data, stop it first.'
removeForce: If the configuration of {members} still has force-new-cluster or ETCD_FORCE_NEW_CLUSTER, remove that first. Otherwise, its next start drops the new members and their latest writes.
faultTolerance: Until all members have caught up, the cluster has reduced fault tolerance.
resume: 'To resume after an interrupt: bench fix replace {members} --endpoints ...'
removed: the member has been removed

separate: '{member} is running outside this cluster, at revision {own}, and may have writes that this cluster lacks'
ahead: '{member} has revision {own}, but the cluster only {revision}, so it has writes that the cluster lacks'
ownHistory: '{member} has other data at revision {own} than the cluster had then, so it may have writes that the cluster lacks'
confirmed: 'Confirmed with --confirm data-loss: {reason}.'
unseenData: If the other members were restored or rolled back without {unseen}, the data there may have writes that they lack. bench compares a data directory only if its host is in --ssh.
othersRestarted: if the other members were rolled back meanwhile, a start can lose writes, so read the note of "bench check" first
