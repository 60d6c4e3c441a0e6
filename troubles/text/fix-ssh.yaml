# bench fix --ssh. An error is printed as "why; remedy". src/troubles/template.ts describes the syntax.
leftUnfinished: 'The repair is unfinished.[ etcd stays stopped on {stopped}.][ The new data is in place on {installed}, and serves whenever it has a quorum, also after a reboot.][ "bench fix undo {flags}" abandons the repair.]{offersResume| To resume it, run:|}'
sideCopy: '{place} ({keys} {keys|key|keys}[ at revision {revision}][, from {time} UTC])'
resume: run the same command again to resume
planAgain: run the command again, and read its new plan
interrupted: Interrupted. Run the same command again to resume[, or "bench fix undo {flags}" to abandon the repair].
interruptedAfterStart: Interrupted, but the restored cluster has been started, and serves whenever it has a quorum. Run the same command again to finish[, or "bench fix undo {flags}" to see how to return to the old data].
unfinished: 'warning: "{command}" is unfinished[; "bench fix undo {flags}" abandons it]'
undoRemedy: abandon the restore with "bench fix undo {flags}"
restartedRemedy: bench has tried to restart what this repair had stopped, so run "bench check {flags}" for the next step
locked: another repair is running on {host}
lockedRemedy: wait for it to finish, or interrupt it; after a dropped connection, its lock expires within {ms}
lockLost: the lock on {host} was lost
needsRoot: use an ssh user with passwordless sudo
failed: 'a command failed on {host}[: {output}]'
failedRemedy: correct that, and run the same command again to resume
faultRemedy: correct that first; the member may then need no repair
reading: reading the data of {host}
waiting: 'waiting: {reason}'
notBack: '{hosts} {hosts|has|have} not joined the cluster'
notBackRemedy: find the cause with "bench check {flags}", correct it, and run the same command again
reverted: something keeps reverting this repair on {hosts}
revertedRemedy: pause whatever manages etcd there, and run the same command again
disabled: etcd on {disabled} will not start after a reboot. Afterwards, run "systemctl enable {unit}" there.
noSpace: '{dataDirectory} on {host} has {freeBytes} free, but the new data needs {neededBytes} next to the old'
noSpaceRemedy: enlarge the volume, or remove unrelated files
denied: etcd on {host} cannot write to {paths}
deniedRemedy: give the data directory back to the etcd user, and run this again
unwritableRemedy: free space there, repair the file system, or give the data directory back to the etcd user
smallQuota: the database ({databaseBytes}) exceeds the quota of etcd on {host} ({quotaBytes}), so the cluster would reject all writes
smallQuotaRemedy: raise --quota-backend-bytes in the configuration there, and run this again
unexamined: 'warning: {host} is left out: {reason}'
rescued: 'warning: etcd on {hosts} runs on deleted files, and may crash at any moment; its data is saved as {path}'
defragmentsUnlinked: the data files of {unlinked} have been deleted or replaced, so a defragmentation could crash etcd there
defragmentsUnlinkedRemedy: first run "bench fix replace MEMBER {flags}", or "bench fix restore {flags}" if no member has its files
unreadableRescue: 'warning: {path}, a snapshot of deleted data files, cannot be read, so it is not compared'
strayDatabase: etcd on {host} runs on a database that was moved, replaced or deleted, and does not serve a snapshot of it
strayDatabaseRemedy: if you need that data, copy {path} there now; then stop that etcd, and run this again
manual: 'You must run the steps marked "By hand" yourself: {reason}.'
foreign: etcd on {foreign} is not in the same cluster as etcd on {own}
foreignRemedy: name the hosts of one cluster, such as --ssh {own}
outdatedUrl: '{member} has the peer URL {listed} in the member list, but {configured} in its configuration'
outdatedUrlRemedy: if {listed} is its address, correct its --initial-advertise-peer-urls; otherwise {member} has moved there, or its data is from another host
misaddressed: 'etcd on {host} is configured with the peer URL {peerUrls}, which is not an address of that host[ as {resolvers} {resolvers|resolves|resolve} it]'
misaddressedRemedy: 'name the host that has that address instead, or correct [the name resolution on {resolvers}, or ]the configuration'
plainPeerUrl: etcd on {host} accepts peers only over https, but its --initial-advertise-peer-urls is {peerUrls}
plainPeerUrlRemedy: correct that flag and --initial-cluster, and run this again
expired: '{path} on {host} has expired, so the members could not reconnect after a restart'
expiredRemedy: renew that certificate, and run this again
exited: etcd on {host} has just exited
severalEtcds: '{host} has several etcds, with the client ports {ports}'
severalEtcdsRemedy: choose one with --etcd-port PORT
pending:
  forced: etcd on {host} is configured with --force-new-cluster, so its next start would drop all other members
  forcedRemedy: remove that flag (also see "systemctl show-environment"), and run this again
  flag: --{flag} has changed in the configuration of etcd on {host} since it started
  database: etcd on {host} runs on another database than the one in {dataDirectory}, from which it would restart
  warning: 'warning: {reason}; correct that before any restart'
  restart: this repair needs a restart, which is not safe with that configuration
  revert: revert that change, and run this again
  apply: revert that change or restart etcd there, and run this again
loss: '{members} {members|has|have} writes that {survivor} lacks[ ({isPartial|at least |}{keys} {keys|key|keys})][, as {others|does|do} {others}][, and no history in common with it, so {unrelated} may be from another cluster]'
possibleLoss: '{members} may have writes that {survivor} lacks[ ({keys} {keys|key|keys} that clients may also have changed or deleted since)]'
authLoss: '{members} {members|has|have} changes to users or roles that {survivor} may lack'
lossRemedy:
  intact: to keep them, start or reconnect the members instead, because enough data for a quorum is intact; to discard them, add --confirm {word}
  outage: to keep them, run "bench fix restore {flags}" without a snapshot; to discard them, add --confirm {word}
  diverged: to keep the writes of {member}, run "bench fix restore --from {member} {flags}"; to discard them, add --confirm {word}
  doubtful: unless the other members have lost or rolled back their data, add --confirm {word}; if they have, run "bench fix restore --from {member} {flags}"
  corrupt: the data of {member} is corrupt, but "bench fix salvage" may recover them from a copy, and "bench fix bring-back" can add them later; to discard them, add --confirm {word}
  noWal: '{member} has an intact database, but no usable WAL; to keep them, copy its data directory here, run "bench fix salvage DIR --out FILE", and restore that file; to discard them, add --confirm {word}'
  partial: the snapshot is an incomplete salvage; to keep them, run "bench fix restore --from {member} {flags}", and then add the keys that only the snapshot has with "bench fix bring-back"; to discard them, add --confirm {word}
  bothPartial: the snapshot is an incomplete salvage; if no member has a better one, add --confirm {word}, and then add missing keys from other salvages or backups with "bench fix bring-back"
  repairable: 'to keep them, repair the cluster without a restore, as "bench check {flags}" advises; to discard them and all further writes, add --confirm {word}'
  follower: to keep them, stop the clients, save a snapshot of {member} and restore that file; to discard them, add --confirm {word}
  odd: check that the other members have your latest writes; if they do, add --confirm {word}
  serving: save a snapshot of {member} first; to discard them and all further writes, add --confirm {word}
  repeated: this restore has already run, or the snapshot is older than the last undo; to discard these writes and all further ones, add --confirm {word}
  displaced: to return to that data, run "bench fix undo {flags}", or after a replacement, salvage the last before-* there; to discard it, add --confirm {word}
  retired: '{first}; otherwise add --confirm {word}'
  stranded: to keep them, run "bench fix restore {source} {flags}"; to discard them, add --confirm {word}
  unlinked: to keep them, stop its clients, and restore a snapshot that bench has saved after that; to go on with this data, add --confirm {word}
  behind: '{member} also lacks writes that the snapshot has, so either choice can lose some; if the snapshot (revision {saved}) is the data that you need, and not that of {member} (revision {own}), add --confirm {word}'
  rescued: check that the cluster has had those writes; if it has, add --confirm {word}
  unfinished: to keep them, run "bench fix undo {flags}"; to discard them and all further writes, add --confirm {word}
further: besides what you have confirmed, {reason}
confirmed: 'Confirmed with --confirm {word}: {reason}.'
displaced: 'in the data that an unfinished repair has moved aside, {reason}'
beforeDirectory: before-{id} in the data directory
retired: '{place} on {host} may have the last copy of writes that {survivor} lacks ({age})[, and so may {others}]'
otherRetired: '{place} on {host} ({age})'
retiredAge: 'from {time} UTC[, revision {revision}]'
stranded: '{sources} may have writes that no member has any more'
keptStaged: The data in restored-{stagedId}, from an unfinished restore, stays on disk as abandoned-{stagedId}.
changed: the data has changed since the plan was made, and writes on {members} could be lost

unsupported:
  unknown: etcd on {host} is run neither by kubeadm nor by systemd
  vendor: etcd on {host} is managed by {runner}
  walDirectory: etcd on {host} is started with --wal-dir
  unclear: the name, peer URL or absolute data directory of etcd on {host} could not be determined
  precondition: '{host} does not meet a precondition ({output})'
  notNamed: no host of --ssh is configured as {member} with the peer URL {peerUrls}

step:
  save: Save a snapshot of {hosts} in the current directory, and verify it
  move-leader: Transfer the leadership from {hosts} to another member
  stop: Stop {isKubeadm|the control plane|etcd} on {hosts}
  restart: Start {isKubeadm|the control plane|etcd} on {hosts} again
  remove: Remove {member} from the cluster
  disarm: Disarm the CORRUPT alarm, once {hosts} has left
  clear: Configure {hosts} to join, and move its data to {dataDirectory}/before-{id}
  add: Add {hosts} as a learner
  join: Start {hosts}, and wait until it has caught up
  reset-unit: Remove the temporary systemd drop-in of {hosts}{restarts|, and restart it|}
  promote: Promote {hosts} to a voting member
  stage: Copy the new data to {hosts}, and verify it
  install: Move the old data to before-{id} in each data directory, and put the new data in its place
  start: '{isKubeadm|Start the control plane, restart its kubelets|Start etcd}, and wait for a quorum'
  finish: Remove the journal of the repair from {hosts}

done:
  move-leader: '{hosts} is no longer the leader'
  stop: stopped {hosts}
  restart: restarted {hosts}
  remove: removed {member}
  clear: '{hosts} is ready to join'
  add: added {hosts} as a learner
  join: started {hosts}
  reset-unit: removed the drop-in of {hosts}
  promote: promoted {hosts}
  stage: copied the new data to {hosts}
  install: the new data is in place on {hosts}
  start: started {hosts}
  finish: removed the journal from {hosts}

replace:
  plan: '{members} will get a fresh copy of the data from the other members.'
  resuming: Finish the replacement of {members}, which already {members|has|have} a fresh copy of the data.
  notNamedRemedy: add its host to --ssh; to run the steps on that host by hand, use --endpoints instead
  unread: '{members} may have writes that the cluster lacks, and that data cannot be read[ ({reason})]'
  unreadRemedy: '{first}; if that data is lost or not needed, add --confirm data-loss'
  accessRemedy: make the host of {member} accessible through --ssh
  compareRemedy: check that the other members have not been restored or reverted without {member}
  moves: '{member} moves to {host}, where these steps run. Keep etcd stopped on its old host.'
  onlyHost: --ssh names only the host of {member}, which is about to be removed
  onlyHostRemedy: name the hosts of all members
  suspicion: the running members look like a new cluster that {member} never joined, so {member} may have the only copy of the data
  reverted: '{unseen} {unseen|was a member|were members} after the last repair, and may have newer data if the cluster has been reset or rolled back since'
  stranger: '{sole} is a cluster of its own, and may have been reinstalled since {member} was its peer'
  suspicionRemedy: check that the cluster has your latest writes; if it does, add --confirm no-newer-data
  undecided: the members serve different data, and it is not known whose is correct
  undecidedRemedy: do not remove any member yet; compare the members with "bench check --hash {flags}" while no client writes; to keep the data of one, save a snapshot of it and restore that file
  oddRemedy: run "bench fix replace {names} {flags}" first, which asks before it discards a write
  values: '{keys} {keys|key has another value|keys have other values} on {member} than on the other members, and either side may be corrupt'
  valuesRemedy: compare the output of "etcdctl get --prefix ''" on each; if the other members are correct, add --confirm {word}
  oddLearner: '{member} stays a learner, because replaying the Raft log has given it other data than the voters have'
  oddLearnerRemedy: stop the clients, save a snapshot of a voter, and run "bench fix restore FILE {flags}", which begins a new Raft log
  uncompared: '{member} stays a learner, because its data could not be compared ({error})'
  lagging: it has fallen behind the leader
  # After a Raft snapshot, etcd 3.5.1 rejects all auth tokens until it restarts.
  uncomparedRemedy: correct that or restart etcd on {member}, and run the same command again
  oldData: The old data of {members} stays on disk.
  survivor: the running cluster
  foreignRemedy: check the name of the host; to move it to this cluster, first remove it from the other one, empty its data directory, and correct its --initial-cluster
  noQuorum: the cluster has no quorum, so no member can be replaced
  unseenQuorum: the hosts of --ssh did not report a quorum
  emptyFirst: '[first stop etcd on {empty}, because a member without data can elect an outdated one; then ]{next}'
  noQuorumRemedy: 'start or reconnect only the members that still have their data; if those are too few, run "bench fix restore {flags}"'
  staleRemedy: 'keep etcd stopped on {stale}, whose outdated data could win an election, and run "bench fix restore {flags}"'
  unusedRemedy: a start would complete the unfinished restore, so resume it, or run "bench fix undo {flags}"
  restartRemedy: restart {stopped} with "bench fix undo {flags}"
  needed: the cluster would lose its quorum without {member}[, because {absent} {absent|is|are} down or partitioned]
  stalled: the cluster would lose its quorum without {member}, because {stalled} {stalled|does|do} not apply new writes
  stalledRemedy: check the disk of {stalled}, and run this again
  neededRemedy: repair {absent} first; "bench check {flags}" shows what is wrong
  unlinked: the data files of {unlinked} have been deleted or replaced, so the quorum cannot count on {unlinked|that member|those members}
  unlinkedRemedy: '[start etcd on {stopped}, and ]run "bench fix replace {first} {flags}" first'
  unseen: 'without {member}, the quorum would depend on {unseen}, which could not be examined'
  unseenRemedy: make {unseen|that host|those hosts} accessible through --ssh, and run this again
  unlinkedLearnerRemedy: stop etcd there, and run the same command again
  fragile: 'etcd on {fragile} has a full disk or deleted data files, so the quorum cannot count on {fragile|that member|those members}'
  fragileRemedy: repair that first
  full: a data volume of {full} is full or not writable, so the quorum cannot count on {full|that member|those members}
  tooFewRemedy: add members, or finish their replacement, until there are three voters
  wasAhead: '{member} had revision {own}, so its clients would see the revision fall to {revision}'
  wasAheadRemedy: to keep the revision, restore a snapshot of the other members on all hosts; otherwise restart its clients afterwards, and add --confirm {word}
  ahead: '{member} serves revision {own}, so its clients would see the revision fall to {revision}'
  aheadRemedy: to keep the revision, restore a snapshot of the other members on all hosts; otherwise stop etcd on {member} and its clients first
  split: these hosts serve as several separate clusters
  rival: '{member} is serving in a separate cluster that has a quorum'
  rivalRemedy: compare the clusters with "bench check {flags}", stop the one that you do not need, and run this again

restore:
  plan: Restore {hosts} as a new cluster from {source} ({keys} {keys|key|keys} at revision {revision}).
  resuming: Resume the interrupted restore. It discards no more than you have agreed to.
  member: the data of {name}
  survivor: the data to restore
  staged: the data that an unfinished restore has copied to {directory} on {name}
  rescued: the snapshot of deleted data files in {path}
  rescuedRemedy: to keep them, run "bench fix restore {source} {flags}"; if that file is outdated or from another cluster, move it away
  sinceSnapshot: All writes after revision {revision} are lost.[ The hosts have revision {current}.]
  notInSnapshot: All writes that the snapshot lacks are lost.
  noLoss: No acknowledged write{hasV2| of the v3 API|} is lost.
  unknownLoss: Any writes that only other members had are lost. Their number is unknown[, and the data of {corrupt} is missing or too corrupt to show it].
  mayBeUnmounted: No data was found on {empty}. If it was moved, or a missing or new mount hides it, correct that first.
  hidden: '{hidden} {hidden|has|have} no data, but no sign of a deletion either, so newer writes may be on a volume that is not mounted'
  covered: the mount at {path} on {name} hides a database that may have newer writes
  unmounted: '{volumes} on {name} {volumes|is|are} not mounted, and may have newer writes'
  hiddenRemedy: if that is your latest data, stop etcd there, correct the mounts, and run this again; otherwise add --confirm {word}
  disablesAuth: Authentication will be disabled, as it is in the snapshot.
  passwords: The users and passwords are restored too. If yours is then rejected, run this again with the earlier password.
  smallQuota: The data may exceed the quota of etcd on {hosts}. If the cluster then rejects writes, raise --quota-backend-bytes there.
  moved: '{member} gets the peer URL {configured} from its configuration, instead of {listed}.'
  keepStopped: Never start {labels} with the old data again. "bench fix replace NAME --ssh HOSTS" adds a member back.
  clients:
    kubeadm: The Kubernetes API is down meanwhile. Afterwards, restart the kubelets of the worker nodes.
    kubernetes: Stop all API servers first. Afterwards, restart all Kubernetes components.
    other: Afterwards, restart the clients that cache keys.
  printRemedy: omit --ssh, and pass a snapshot or the data directories, to print the manual steps
  gapRemedy: restore access to that host, or leave it out of --ssh if it is lost
  noEtcdRemedy: check the name of the host; if you have moved its etcd.yaml away, put it in /etc/kubernetes/stopped
  needsUser: the data to restore has authentication enabled, so the result could not be checked
  needsUserRemedy: add --user root
  twins: several hosts have the same member name or peer URL
  omitted: '{labels} {labels|is|are} not on these hosts, and may still be running or have newer writes'
  removed: '{source} is from a member that was removed, and the cluster may have gone on with other hosts'
  removedRemedy: name the hosts of the current members; if their data is lost, add --confirm {word}
  formerAddress: '{name} at {peerUrls}'
  omittedRemedy: add {labels|that host|those hosts} to --ssh; if {labels|it is|they are} shut down for good, add --confirm {word}
  reachable: '{members} {members|is|are} running but not on these hosts, so a restore would create a second cluster'
  reachableRemedy: 'add {members|that host|those hosts} to --ssh, so that the data can be compared; only if you do not need that data, stop and disable etcd there[; if that etcd is unrelated, remove it from --initial-cluster on {configured} instead][; if it has left this cluster, delete last-members in the data directory on {recorded}]'
  foreign: '{source} is not a snapshot of the cluster on these hosts[ (its members: {saved})]'
  foreignRemedy: check the file; to replace the data of this cluster with it, add --confirm other-cluster
  v2: 'etcd on {v2} serves the v2 API, whose keys a restore drops'
  v2Remedy: export those keys first, because no snapshot has them; if you do not need them, add --confirm v2-data
  hasQuorum: the cluster has a quorum, so it needs no restore
  hasQuorumRemedy: repair single members with "bench fix replace", or pass a snapshot to roll back
  differing: the cluster has a quorum, but its members serve different data
  differingRemedy: follow "bench check --hash {flags}", which compares them
  allUnlinked: the cluster has a quorum, but no data on disk
  allUnlinkedRemedy: stop its clients at once, run this again to save their last writes, and then restore the newest snapshot with the confirmation that it asks for
  quorumLacks: the running members have a quorum, but lack writes that {member} has
  quorumLacksRemedy: to return to that data, run "bench fix restore --from {member} {flags}"
  corruptAheadRemedy: its data directory is not intact, so copy it here, run "bench fix salvage DIR --out FILE", and recover the missing keys from that file with "bench fix bring-back"
  displacedRemedy: an unfinished repair has moved that data aside; to return to it, run "bench fix undo {flags}", or after a replacement, salvage the last before-* there
  unread: '{paths} on {name} could not be examined. If that is newer data, unpack it there first.'
  searchCut: The search for other copies of the data timed out on {cut}.
  snapshotRemedy: if {isOne|that|one of them} is your latest data, copy that snapshot here, and restore it
  retiredRemedy: if {isOne|that|one of them} is your latest data, copy {isMember|its files|that directory} here{isMember| in etcd's layout (DIR/member/snap and DIR/member/wal)|}, run "bench fix salvage DIR --out FILE", and restore that file
  quorumIsBack: the cluster has regained its quorum since the plan was made
  ahead: the revision of {member} has passed that of the new data
  astray: etcd on {astray} has started, but not as a member of the restored cluster
  astrayRemedy: stop it, check its --data-dir and remove any --force-new-cluster, and run the same command again
  gone: the new data has disappeared from {members}
  intact: the data of {intact} is intact, which is enough for a quorum
  configured: the configured data directory
  orStart: '{first}; otherwise start etcd on {intact}, whose data is enough for a quorum'
  intactRemedy: start or reconnect etcd there instead; "bench check {flags}" shows what prevents that
  copy: '{name} ({keys} {keys|key|keys} at revision {revision})'
  diverged: none of {copies} has all writes of the others
  divergedRemedy: choose the data to keep with --from MEMBER
  place: '{path} on {host}'
  former: no configured data directory has usable data, but there is data in {former}
  formerRemedy: if it was moved or --data-dir was changed by mistake, revert that while etcd is stopped, and run this again; otherwise pass a backup
  noData: no member has data that can be recovered completely
  noDataRemedy: pass a backup, or copy a data directory or a before-* in it here, and run "bench fix salvage DIR --out FILE"
  from:
    unknown: --from {name} is not a member on these hosts
    unknownRemedy: name one of {hosts}
    serving: '{name} is serving, so its data may still change'
    servingRemedy: stop the clients, save a snapshot of it and restore that file, or replace the other members with "bench fix replace"
    unusable: '{name} has no data that can be recovered completely'

undo:
  abandon: Abandon {commands}.
  abandoned: The repair is abandoned. Run "bench check {flags}" to see the state of the cluster.
  leftStopped: '{left} {left|stays|stay} stopped, because a start with the present data is not known to be safe. Afterwards, run "bench fix {next} {flags}".'
  remainsOn: The restore may still be unfinished on {unseen}. Run this again with all hosts as soon as you can.
  staysRestored: The restored data stays in place. To return to the data from before the restore, run "bench fix undo {flags}" afterwards.
  source: the data in before-{id} on {member}
  note: This undoes the restore of {id}. The data that is in service now stays on disk.
  unseen: '{unseen} could not be examined, so it is unknown what there is to undo'
  mayServeAlone: '{unseen} could not be examined, and may have served without {hosts} since the repair was interrupted'
  mayServeAloneRemedy: make {unseen|that host|those hosts} accessible through --ssh; if nobody has restored {unseen|it|them} or used --force-new-cluster there, add --confirm no-newer-data
  nothing: these hosts have no unfinished repair, and no data that a restore has moved aside
  nothingRemedy: a finished replacement cannot be undone, but its old data is in before-* in the data directory; run "bench check {flags}" if something is wrong
  diverged: 'in the data from before the restore, {reason}'
  divergedRemedy: to return to the data of {member} instead, run "bench fix undo --from {member} {flags}"; to discard them, add --confirm {word}
  corruptRemedy: 'that data is corrupt; to keep what is left, copy [before-{id} in ]the data directory from {host}, run "bench fix salvage DIR --out FILE", and restore that file; to discard them, add --confirm {word}'
  hasServed: the restored data on {used} may have served since the plan was made
  noCopy: --from {from} is not a member with a complete copy of the data from before the restore
  noCopyRemedy: name another member, or omit --from
  unusable: no directory before-{id} has a complete copy of the old data
  unusableRemedy: copy one here, run "bench fix salvage DIR --out FILE", and restore that file
