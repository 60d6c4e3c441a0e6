# bench fix --ssh. Its refusals are in refusals.yaml. src/troubles/template.ts describes the syntax.
leftUnfinished: 'The repair is unfinished.[ etcd stays stopped on {stopped}.][ The new data is in place on {installed}, and serves whenever it has a quorum, also after a reboot.][ "bench fix undo {flags}" abandons the repair.]{offersResume| To resume it, run:|}'
interrupted: Interrupted.
sideCopy: '{place} ({keys} {keys|key|keys}[ at revision {revision}][, from {time} UTC])'
resume: run the same command again to resume
unfinished: 'warning: "{command}" is unfinished[; "bench fix undo {flags}" abandons it]'
lockLost: the lock on {host} was lost
failed: 'a command failed on {host}[: {output}]'
failedRemedy: correct that, and run the same command again to resume
reading: reading the data of {host}
waiting: 'waiting: {reason}'
disabled: etcd on {disabled} will not start after a reboot. Afterwards, run "systemctl enable {unit}" there.
unexamined: 'warning: {host} is left out: {reason}'
rescued: 'warning: etcd on {hosts} runs on deleted files, and may crash at any moment; its data is saved as {path}'
unreadableRescue: 'warning: {path}, a snapshot of deleted data files, cannot be read, so it is not compared'
manual: 'You must run the steps marked "By hand" yourself: {reason}.'
pending:
  warning: 'warning: {reason}; correct that before any restart'
loss: '{members} {members|has|have} writes that {survivor} lacks[ ({isPartial|at least |}{keys} {keys|key|keys})][, as {others|does|do} {others}][, and no history in common with it, so {unrelated} may be from another cluster]'
possibleLoss: '{members} may have writes that {survivor} lacks[ ({keys} {keys|key|keys} that clients may also have changed or deleted since)]'
authLoss: '{members} {members|has|have} changes to users or roles that {survivor} may lack'
confirmed: 'Confirmed with --confirm {word}: {reason}.'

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
  stop: Stop {isKubeadm|etcd and any other control plane pods|etcd} on {hosts}
  restart: Start {isKubeadm|etcd and any other control plane pods|etcd} on {hosts} again
  remove: Remove {member} from the cluster
  disarm: Disarm the CORRUPT alarm, once {hosts} has left
  clear: Configure {hosts} to join, and move its data to {dataDirectory}/before-{id}
  add: Add {hosts} as a learner
  join: Start {hosts}, and wait until it has caught up
  reset-unit: Remove the temporary systemd drop-in of {hosts}{restarts|, and restart it|}
  promote: Promote {hosts} to a voting member
  stage: Copy the new data to {hosts}, and verify it
  install: Move the old data to before-{id} in each data directory, and put the new data in its place
  start: '{isKubeadm|Start the stopped pods, restart the kubelets|Start etcd}, and wait for a quorum'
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
  moves: '{member} moves to {host}, where these steps run. Keep etcd stopped on its old host.'
  suspicion: the running members look like a new cluster that {member} never joined, so {member} may have the only copy of the data
  reverted: '{unseen} {unseen|was a member|were members} after the last repair, and may have newer data if the cluster has been reset or rolled back since'
  stranger: '{sole} is a cluster of its own, and may have been reinstalled since {member} was its peer'
  lagging: it has fallen behind the leader
  oldData: The old data of {members} stays on disk.
  survivor: the running cluster

restore:
  plan: Restore {hosts} as a new cluster from {source} ({keys} {keys|key|keys} at revision {revision}).
  resuming: Resume the interrupted restore. It discards no more than you have agreed to.
  member: the data of {name}
  sinceSnapshot: All writes after revision {revision} are lost.[ The hosts have revision {current}.]
  notInSnapshot: All writes that the snapshot lacks are lost.
  noLoss: No acknowledged write{hasV2| of the v3 API|} is lost.
  unknownLoss: Any writes that only other members had are lost. Their number is unknown[, and the data of {corrupt} is missing or too corrupt to show it].
  mayBeUnmounted: No data was found on {empty}. If it was moved, or a missing or new mount hides it, correct that first.
  hidden: '{hidden} {hidden|has|have} no data, but no sign of a deletion either, so newer writes may be on a volume that is not mounted'
  covered: the mount at {path} on {name} hides a database that may have newer writes
  unmounted: '{volumes} on {name} {volumes|is|are} not mounted, and may have newer writes'
  disablesAuth: Authentication will be disabled, as it is in the snapshot.
  passwords: The users and passwords are restored too. If yours is then rejected, run this again with the earlier password.
  smallQuota: The data may exceed the quota of etcd on {hosts}. If the cluster then rejects writes, raise --quota-backend-bytes there.
  moved: '{member} gets the peer URL {configured} from its configuration, instead of {listed}.'
  keepStopped: Never start {labels} with the old data again. "bench fix replace NAME --ssh HOSTS" adds a member back.
  clients:
    kubeadm: The Kubernetes API is down meanwhile. Afterwards, restart the kubelets of the worker nodes.
    kubernetes: Stop all API servers first. Afterwards, restart all Kubernetes components.
    other: Afterwards, restart the clients that cache keys.
  formerAddress: '{name} at {peerUrls}'
  unread: '{paths} on {name} could not be examined. If that is newer data, unpack it there first.'
  copy: '{name} ({keys} {keys|key|keys} at revision {revision})'

undo:
  abandon: Abandon {commands}.
  abandoned: 'The repair is abandoned. Next, run:'
  leftStopped: '{left} {left|stays|stay} stopped, because a start with the present data is not known to be safe.'
  remainsOn: The restore may still be unfinished on {unseen}. Run this again with all hosts as soon as you can.
  staysRestored: The restored data stays in place. To return to the data from before the restore, run "bench fix undo {flags}" afterwards.
  source: the data in before-{id} on {member}
  note: This undoes the restore of {id}. The data that is in service now stays on disk.
