# What `bench fix replace` says. An error is printed as "why; remedy".
plan: '{members} will get a fresh copy of the data from the other members. Keys that exist only on {members|its disk|their disks} will be lost from the cluster.'
planAdded: '{members} {members|has|have} already been added, but {members|has|have} not started.'
planJoined: '{members} {members|is|are} already running as {members|a learner|learners}, and will only be promoted. To give a learner a fresh copy of the data, stop it first.'
removeForce: If the configuration of {members} still has force-new-cluster or ETCD_FORCE_NEW_CLUSTER, remove that first. Otherwise, its next start drops the new members and their latest writes.
faultTolerance: Until all members have caught up, the cluster has reduced fault tolerance.
resume: 'To resume after an interrupt: bench fix replace {members} --endpoints ...'
removed: the member has been removed

severalUrls: --peer-urls applies to a single member
severalUrlsRemedy: 'give each member with its URL: infra1=http://10.0.0.5:2380'
twice: '{member} is named twice'
twiceRemedy: name each member only once
moved: '{member} is running at {actual}, not at {peerUrls}'
movedRemedy: 'to move it, {leads|first transfer its leadership with "etcdctl move-leader", and run this again|stop etcd there first}; to replace it in place, give only its ID: {id}; if another member called {name} has already been removed, run "etcdctl member add --learner" first'
otherUrl: that peer URL belongs to {found}, not to {wanted}
otherUrlRemedy: correct the URL, or leave it out to replace {wanted} at its present address
unknown: 'no member is called "{wanted}": the cluster has {members}'
unknownRemedy: 'if it has already been removed, add its peer URL: {wanted}=http://10.0.0.5:2380'
ambiguous: '{count} members are called {wanted}'
ambiguousRemedy: give one of the IDs {ids}

othersDown: '{down} {count|is|are} down, and etcd may reject a new member until all other voters are running'
othersDownRemedy: 'start {down|it|them} first; if that is impossible, add {down} to this command, to replace all at once[; {warning}]'
partitioned: '{partitioned} {partitioned|is|are} running, but partitioned from the leader, and a replacement needs all other voters'
partitionedRemedy: reconnect {partitioned} first; "bench check" reports what is wrong with the connection
onlyMember: '{member} is the only member, so there is no other copy of its data'
onlyMemberRemedy: save a snapshot, and restore it with "bench fix restore"
twoMembers: the cluster has only two members, so it loses its quorum if {member} stops
twoMembersRemedy: add a third member first
onlyEndpoint: --endpoints lists only {member}, which is about to be removed
onlyEndpointRemedy: list another member there[, such as {other}]
undecidedRemedy: do not remove any member yet; "bench check --endpoints ..." shows how to find out whose data is correct
unreachable: '{member} is running but responds to no client from this host, so bench cannot check whether it has keys that the others lack'
unreachableRemedy: if it serves clients at another address, reach it with --endpoints or --ssh. Otherwise stop the member, copy {itsData}, and run this again
diverged: the data of {members} differs from that of the majority
divergedRemedy: replace {members} first

foreign: the etcd at {peerUrls} is a member of another cluster
foreignRemedy: check the cluster and the peer URL; if both are right, add that host to --ssh, which compares its data
separate: '{member} is running outside this cluster, at revision {own}, and may have writes that this cluster lacks'
ahead: '{member} has revision {own}, but the cluster only {revision}, so it has writes that the cluster lacks'
ownHistory: '{member} has other data at revision {own} than the cluster had then, so it may have writes that the cluster lacks'
ownWritesRemedy: save a snapshot of {member} or salvage its data directory, so that "bench fix bring-back" can recover missing keys; then add --confirm data-loss
confirmed: 'Confirmed with --confirm data-loss: {reason}.'
unseenData: If the other members were restored or rolled back without {unseen}, the data there may have writes that they lack. bench compares a data directory only if its host is in --ssh.
othersRestarted: if the other members were rolled back meanwhile, a start can lose writes, so read the note of "bench check" first
