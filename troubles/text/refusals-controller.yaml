# Repairs over ssh: the hosts.

other-cluster:
  manual: The hosts of `--ssh` are not all in one cluster. Check their names.
  reason: etcd on {foreign} is not in the same cluster as etcd on {own}
  remedy: name the hosts of one cluster, such as --ssh {hosts}
host-of-other-cluster:
  manual: The host of the new member belongs to another cluster. A single-member cluster at a member's peer URL counts as that member.
  reason: etcd on {foreign} is not in the same cluster as etcd on {own}
  remedy: check the name of the host; to move it to this cluster, first remove it from the other one, empty its data directory, and correct its --initial-cluster
peer-url-differs:
  manual: A member has another peer URL in its configuration than in the member list. Correct the configuration.
  reason: '{member} has the peer URL {listed} in the member list, but {configured} in its configuration'
  remedy: if {listed} is its address, correct its --initial-advertise-peer-urls; otherwise {member} has moved there, or its data is from another host
omitted-member-running:
  manual: A restore would leave out a member that is running. Add its host to `--ssh`, or stop etcd there.
  reason: '{members} {members|is|are} running but not on these hosts, so a restore would create a second cluster'
  remedy: 'add {members|that host|those hosts} to --ssh, so that the data can be compared; only if you do not need that data, stop and disable etcd there[; if that etcd is unrelated, remove it from --initial-cluster on {configured} instead][; if it has left this cluster, delete last-members in the data directory on {recorded}]'
omitted-members:
  manual: A restore would leave out members that cannot be reached. Shut them down for good, and confirm with `data-loss`, or with a `loss-ID` if an earlier restore needed that too.
  reason: '{labels} {labels|is|are} not on these hosts, and may still be running or have newer writes'
  remedy: if {labels|that host|those hosts} can still be reached, add {labels|it|them} to --ssh; otherwise make sure that {labels|it stays|they stay} shut down, and add --confirm {word}
old-members-returned:
  manual: Members that a restore left out have come back, and serve their old data. Stop them, and replace them.
  reason: '{restored} {restored|was|were} restored without {old}, which {old|has|have} come back and {old|serves|serve} the data from before the restore'
  remedy: stop etcd on {old}, and then replace {old|it|them}; only if the restore was a mistake, stop etcd on {restored} and replace {restored|it|them} instead
  command: bench fix replace {names} {flags}
split-cluster:
  manual: The hosts serve as several clusters. Compare them, and stop the one that you do not need.
  reason: '{member} is serving in a separate cluster that has a quorum'
  remedy: compare the clusters, stop the one that you do not need, and run this again
  command: bench check {flags}
unfinished-repair:
  manual: While a repair is unfinished, no other member can be replaced. Resume that repair, or undo it.
  reason: '"{unfinished}" is unfinished'
  remedy: resume it first, or abandon it with "bench fix undo {flags}"
  command: '[{resume}]'

# Repairs over ssh: the quorum.

no-quorum:
  manual: A replacement needs a quorum. `bench fix restore` tells whether it is enough to start the members.
  reason: the cluster has no quorum, so no member can be replaced
  remedy: get the quorum back first
  command: bench fix {isStoppedByRepair|undo|restore} {flags}
member-needed:
  manual: The cluster would lose its quorum without the member. Repair the absent members first.
  reason: the cluster would lose its quorum without {member}, because {absent} {absent|is|are} down or partitioned
  remedy: repair {absent} first
  command: bench check {flags}
too-few-voters:
  manual: A running member cannot leave a cluster of fewer than three voters. Add members first.
  reason: the cluster would lose its quorum without {member}
  remedy: add members, or finish their replacement, until there are three voters
voter-stalled:
  manual: The quorum would depend on a member whose disk has stalled.
  reason: the cluster would lose its quorum without {member}, because {stalled} {stalled|does|do} not apply new writes
  remedy: check the disk of {stalled}, and run this again
voter-unexamined:
  manual: The quorum would depend on a member whose host is not in `--ssh`.
  reason: 'without {member}, the quorum would depend on {unseen}, which could not be examined'
  remedy: make {unseen|that host|those hosts} accessible through --ssh, and run this again
voter-files-deleted:
  manual: The quorum would depend on a member that runs on deleted files. Replace that member first.
  reason: the data files of {unlinked} have been deleted or replaced, so the quorum cannot count on {unlinked|that member|those members}
  remedy: '[start etcd on {stopped}, and ]replace {first} first'
  command: bench fix replace {first} {flags}
voter-disk-full:
  manual: The quorum would depend on a member that cannot write to its disk.
  reason: a data volume of {full} is full or not writable, so the quorum cannot count on {full|that member|those members}
  remedy: free space there, repair the file system, or give the data directory back to the etcd user
all-files-deleted:
  manual: Every serving member runs on deleted files. Stop the clients, and restore the snapshot that `bench` then saves.
  reason: the cluster has a quorum, but no data on disk
  remedy: stop its clients at once, run this again to save their last writes, and then restore the newest snapshot with the confirmation that it asks for

# Repairs over ssh: writes that would be lost.

snapshot-outdated:
  manual: The hosts have writes that the snapshot lacks. Restore without a snapshot to keep them, or confirm the `loss-ID`.
  reason: '{loss}'
  remedy: to keep them, restore without a snapshot; to discard them, add --confirm {word}
  command: bench fix restore {flags}
writes-on-serving-member:
  manual: A serving member has writes that would be lost. The `loss-ID` also gives up its further writes, until a member restarts.
  reason: '{loss}'
  remedy: '[this restore has already run on {repeated}, or has been undone; ]to keep them, follow "bench check {flags}", or stop the clients, save a snapshot of {member} and restore that file; to discard them and all further writes, add --confirm {word}'
writes-on-stopped-member:
  manual: A member that is down has writes that would be lost. Restore its data with `--from`, or confirm the `loss-ID`.
  reason: '{loss}'
  remedy: to go on with the data of {member} instead, run "bench fix restore --from {member} {flags}"; to discard them, add --confirm {word}
writes-unproven:
  manual: After a compaction, nothing proves that the others had the last writes of a member. Confirm the `loss-ID`, unless they have been rolled back.
  reason: '{loss}'
  remedy: unless the other members have lost or rolled back their data, add --confirm {word}; if they have, run "bench fix restore --from {member} {flags}"
writes-on-both-sides:
  manual: The snapshot and a member each have writes that the other lacks. Choose one, and add the missing keys of the other with `bench fix bring-back`.
  reason: '{loss}'
  remedy: '{member} also lacks writes that the snapshot has, so either choice can lose some, and "bench fix bring-back" can add missing keys later; if the snapshot (revision {saved}) is the data that you need, and not that of {member} (revision {own}), add --confirm {word}'
writes-in-corrupt-data:
  manual: Only a corrupt data directory has some writes. Salvage a copy of it, or confirm the `loss-ID`.
  reason: '{loss}'
  remedy: the data directory of {member} is not intact; to keep them, copy it here, run "bench fix salvage DIR --out FILE", and restore that file or add its keys later with "bench fix bring-back"; to discard them, add --confirm {word}
writes-in-deleted-files:
  manual: The cluster runs on deleted files, so its last writes end with its processes. Stop the clients first, or confirm the `loss-ID`.
  reason: '{loss}'
  remedy: to keep them, stop its clients, and restore a snapshot that bench has saved after that; to go on with this data, add --confirm {word}
values-differ:
  manual: A member has other values for the same writes, and either side may be corrupt. Compare them, and confirm the `loss-ID`.
  reason: '{keys} {keys|key has another value|keys have other values} on {member} than on the other members, and either side may be corrupt'
  remedy: compare the output of "etcdctl get --prefix ''" on each; if the other members are correct, add --confirm {word}
side-copies:
  manual: Copies outside the members' data have writes that no member has. Restore one of them, or confirm one `loss-ID` for all. The copies stay on disk.
  reason: '{copies} may have writes that no member has'
  remedy: 'if {place} has your latest data, [run "bench fix restore {source} {flags}"][copy it here, run "bench fix salvage {salvaged} --out FILE", and restore that file][; otherwise add --confirm {word}]'
hidden-data:
  manual: A missing or new mount may hide newer data. Correct the mounts, or confirm the `loss-ID`.
  reason: '{signs}'
  remedy: if that is your latest data, stop etcd there, correct the mounts, and run this again; otherwise add --confirm {word}
v2-keys:
  manual: A restore drops the keys of the v2 API. Export them, and confirm with `v2-data`.
  reason: 'etcd on {v2} serves the v2 API, whose keys a restore drops'
  remedy: export those keys first, because no snapshot has them; if you do not need them, add --confirm v2-data
data-changed:
  manual: The data has changed since you agreed to the plan. Run the command again.
  reason: the data has changed since the plan was made, and writes on {members} could be lost
  remedy: run the command again, and read its new plan

# Replacements over ssh.

undecided-data:
  manual: The members serve different data, and no majority agrees. Compare them before you remove any.
  reason: the members serve different data, and it is not known whose is correct
  remedy: do not remove any member yet; compare the members while no client writes; to keep the data of one, save a snapshot of it and restore that file
  command: bench check --hash {flags}
voter-differs:
  manual: A member with other data could pass it on to the new member. Replace that one first.
  reason: '{members} {members|has|have} other data than the majority, and could pass it on to a new member'
  remedy: replace {members} first, which asks before it discards a write
  command: bench fix replace {names} {flags}
cluster-may-be-reset:
  manual: The running members may have been reset, reinstalled or rolled back. Check that they have your latest writes, and confirm with `no-newer-data`.
  reason: '{sign}'
  remedy: check that the cluster has your latest writes; if it does, add --confirm no-newer-data
revision-would-fall:
  manual: The clients of a serving member would see the revision fall. Restore a snapshot on all hosts, or stop that member first.
  reason: '{member} serves revision {own}, so its clients would see the revision fall to {revision}'
  remedy: to keep the revision, restore a snapshot of the other members on all hosts; otherwise stop etcd on {member} and its clients first
revision-was-higher:
  manual: The same for a member that is down. Restore a snapshot on all hosts, or confirm the `loss-ID`.
  reason: '{member} had revision {own}, so its clients would see the revision fall to {revision}'
  remedy: to keep the revision, restore a snapshot of the other members on all hosts; otherwise restart its clients afterwards, and add --confirm {word}
learner-differs:
  manual: Replaying the Raft log has given the learner other data than the voters have. A restore begins a new log.
  reason: '{member} stays a learner, because replaying the Raft log has given it other data than the voters have'
  remedy: stop the clients, save a snapshot of a voter, and run "bench fix restore FILE {flags}", which begins a new Raft log
learner-not-compared:
  manual: The data of the learner could not be read. After a Raft snapshot, etcd 3.5.1 rejects all auth tokens until it restarts.
  reason: '{member} stays a learner, because its data could not be compared ({error})'
  remedy: correct that or restart etcd on {member}, and run the same command again
learner-files-deleted:
  manual: The learner runs on deleted files. Stop it, and resume.
  reason: the data files of {member} have been deleted or replaced, so it stays a learner
  remedy: stop etcd there, and run the same command again
change-rejected:
  manual: etcd has rejected a change of its members for 20 seconds. Resume later.
  reason: '{error}'
  remedy: run the same command again later

# Restores over ssh.

has-quorum:
  manual: Without a snapshot, a restore is only for a cluster that has lost its quorum.
  reason: the cluster has a quorum, so it needs no restore
  remedy: repair single members with "bench fix replace", or pass a snapshot to roll back
  command: bench check {flags}
quorum-differs:
  manual: The cluster has a quorum, but its members serve different data. Compare them first.
  reason: the cluster has a quorum, but its members serve different data
  remedy: compare them first
  command: bench check --hash {flags}
quorum-lacks-writes:
  manual: The running members lack writes of a member that is down. Restore its data with `--from`, or salvage it if it is corrupt.
  reason: the running members have a quorum, but lack writes that {member} has
  remedy: 'to return to that data, [run "bench fix restore --from {intact} {flags}"][copy the data directory of {corrupt} here, run "bench fix salvage DIR --out FILE", and recover the missing keys from that file with "bench fix bring-back"]'
data-intact:
  manual: Enough members have intact data for a quorum. Start them instead of a restore.
  reason: the data of {intact} is intact, which is enough for a quorum
  remedy: start or reconnect etcd there instead
  command: bench {isStoppedByRepair|fix undo|check} {flags}
data-diverged:
  manual: No member has all writes of the others. Choose one with `--from`.
  reason: none of {copies} has all writes of the others
  remedy: choose the data to keep with --from MEMBER
no-usable-data:
  manual: No member has complete data. Pass a backup, or a salvage of a data directory.
  reason: no member has data that can be recovered completely
  remedy: pass a backup, or copy a data directory here, and run "bench fix salvage DIR --out FILE"
  command: bench fix restore BACKUP {flags}
source-unknown:
  manual: '`--from` names neither a member on the hosts nor a copy that a refusal has listed.'
  reason: --from {name} is not a member on these hosts
  remedy: name one of {hosts}
source-serving:
  manual: The member of `--from` is serving. Restore a snapshot of it instead.
  reason: '{name} is serving, so its data may still change'
  remedy: stop the clients, save a snapshot of it and restore that file, or replace the other members with "bench fix replace"
source-unusable:
  manual: The data of `--from` is incomplete, or in an archive. Salvage a copy of it.
  reason: '{name} has no data that can be recovered completely'
  remedy: pass a backup, or copy that data here, and run "bench fix salvage DIR --out FILE"
source-removed:
  manual: The data to restore is from a member that was removed. Name the hosts of the current members, or confirm with `data-loss`.
  reason: '{source} is from a member that was removed, and the cluster may have gone on with other hosts'
  remedy: name the hosts of the current members; if their data is lost, add --confirm {word}
foreign-snapshot:
  manual: The snapshot names none of the members on these hosts, as on new hosts. Check the file, and confirm with `other-cluster`.
  reason: '{source} is not a snapshot of the cluster on these hosts[ (its members: {saved})]'
  remedy: check the file; to replace the data of this cluster with it, add --confirm other-cluster
quorum-is-back:
  manual: The cluster has begun to serve again during the restore. Abandon the restore.
  reason: the cluster has regained its quorum since the plan was made
  remedy: abandon the restore
  command: bench fix undo {flags}
revision-passed:
  manual: A member has passed the revision of the new data during the restore. Run the command again.
  reason: the revision of {member} has passed that of the new data
  remedy: run the command again, and read its new plan
new-data-gone:
  manual: The new data has been deleted from a host during the restore. Run the command again.
  reason: the new data has disappeared from {members}
  remedy: run the command again, and read its new plan
started-astray:
  manual: A configuration that `bench` does not see has started etcd from another directory, or alone.
  reason: etcd on {astray} has started, but not as a member of the restored cluster
  remedy: stop it, check its --data-dir and remove any --force-new-cluster, and run the same command again
not-serving:
  manual: A member has been started, but does not serve. Correct the cause, and resume.
  reason: '{hosts} {hosts|has|have} not joined the cluster'
  remedy: find the cause with "bench check {flags}", correct it, and run the same command again
restarted:
  manual: The cluster lost its quorum during the repair, so `bench` has restarted the members that it had stopped.
  reason: '{reason}'
  remedy: bench has restarted what this repair had stopped, so check the cluster for the next step
  command: bench check {flags}
step-reverted:
  manual: A step has been reverted three times, probably by a configuration manager.
  reason: something keeps reverting this repair on {hosts}
  remedy: pause whatever manages etcd there, and run the same command again
stray-database:
  manual: etcd runs on a database that is no longer in its data directory, and cannot be asked for a snapshot.
  reason: etcd on {host} runs on a database that was moved, replaced or deleted, and does not serve a snapshot of it
  remedy: if you need that data, copy {path} there now; then stop that etcd, and run this again

# Undo.

nothing-to-undo:
  manual: No repair is unfinished, and no restore has moved data aside. A finished replacement cannot be undone.
  reason: these hosts have no unfinished repair, and no data that a restore has moved aside
  remedy: a finished replacement cannot be undone, but its old data is in before-* in the data directory; run "bench check {flags}" if something is wrong
undo-host-unexamined:
  manual: A host of `--ssh` could not be examined, and may have the journal.
  reason: '{unseen} could not be examined, so it is unknown what there is to undo'
  remedy: restore access to that host, or leave it out of --ssh if it is lost
old-data-unusable:
  manual: The data that the restore has moved aside is incomplete. Salvage a copy of it.
  reason: no directory before-{id}[ on {from}] has a complete copy of the old data
  remedy: copy one here, run "bench fix salvage DIR --out FILE", and restore that file
restart-unexamined:
  manual: Without a quorum, a restart needs all members to be examined. Check that the others have not served alone, and confirm with `no-newer-data`.
  reason: '{unseen} could not be examined, and may have newer writes than {hosts}, which a restart would overwrite'
  remedy: make {unseen|that host|those hosts} accessible through --ssh; if nobody has restored {unseen|it|them} or used --force-new-cluster there, add --confirm no-newer-data
restart-beside-running:
  manual: A member that is running could not be examined, so the outcome of the election is unknown. Add its host to `--ssh`.
  reason: '{running} {running|is|are} running but not on these hosts, so a restart of {hosts} could lose writes on either side'
  remedy: add {running|that host|those hosts} to --ssh, or stop etcd there
restart-unsafe:
  manual: The data of a stopped member has changed, or conflicts with that of the others. Run the command again.
  reason: a start of {hosts} with the present data is not known to be safe
  remedy: run the command again, and read its new plan
