# bench fix --ssh. src/troubles/template.ts describes the syntax.
resume: run the same command again to resume
resuming: This repair was interrupted, and resumes where it stopped.
locked: another repair is running on {host}
lockedRemedy: wait for it to finish; after a dropped connection, its lock expires within {ms}
lockLost: the lock on {host} was lost
needsRoot: use an ssh user with passwordless sudo
unfinished: 'another repair is unfinished: {command}'
unfinishedRemedy: finish it on the machine and with the version that began it; to abandon it, delete {marker} on each host
noHost: '{host} is part of this repair, but was not reached'
failed: 'a command failed on {host}[: {output}]'
failedRemedy: correct that, and run the same command again to resume
notBack: '{member} did not rejoin within {ms}'
notBackRemedy: find the cause with "bench check --ssh", correct it, and run the same command again
noSpace: '{dataDirectory} on {host} has {freeBytes} free, but the new data needs {neededBytes} next to the old'
noSpaceRemedy: enlarge the volume, or remove unrelated files
manual: 'You must run the steps marked "By hand" yourself: {reason}.'
replaceLoss: The old data of {targets} stays on disk.
ran: done {where}

unsupported:
  unknown: etcd on {host} is run neither by kubeadm nor by systemd
  vendor: etcd on {host} is managed by {runner}
  flag: etcd on {host} is started with {flag}
  unclear: the name, peer URL or absolute data directory of etcd on {host} could not be determined
  precondition: '{host} does not meet a precondition ({output})'
  notNamed: no host of --ssh is configured as {member}

step:
  stop: Stop {isKubeadm|the control plane|etcd} on {hosts}
  moveAside: Configure {member} to join, and move its data to {dataDirectory}/before-{id}
  rejoin: Start {member}, and wait until it has caught up
  resetUnit: Remove the temporary systemd drop-in of {member}{restarts|, and restart it|}
  upload: Copy the new data to {hosts}, and verify it
  swap: Move the old data to before-{id} in each data directory, and put the new data in its place
  start: '{isKubeadm|Start the control plane, restart its kubelets|Start etcd}, and wait for a quorum'

restore:
  preparing: preparing the new data on this machine
  plan: Restore {members} as a new cluster from {origin}.
  snapshot: '{file}[ ({keys} {keys|key|keys})]'
  member: the data of {member} ({keys} {keys|key|keys} at revision {revision})
  sinceSnapshot: All writes after revision {revision} are lost.[ The cluster is at revision {current}.]
  noLoss: No acknowledged write is lost.
  lacksWrites: '{isAtLeast|At least |}{writes} newer {writes|write is|writes are} lost, which only a corrupt member has.'
  unknownLoss: Writes that only the other members had are lost. Their number is unknown.
  keepStopped: Never start {omitted} with the old data again. "bench fix replace NAME=PEER-URL" adds a member back.
  clients:
    kubeadm: The Kubernetes API is down meanwhile. Afterwards, restart the kubelets of the worker nodes.
    kubernetes: Stop all API servers first. Afterwards, restart all Kubernetes components.
    other: Afterwards, restart the clients that cache keys.
  printRemedy: omit --ssh, and pass a snapshot or the data directories, to print the manual steps
  gapRemedy: restore access to that host, or leave it out of --ssh if it is lost
  twins: several hosts have the same member name or peer URL
  omitted: '{omitted} {omitted|is|are} not on these hosts, and may still be running or have newer writes'
  omittedRemedy: add {omitted|that host|those hosts} to --ssh; if {omitted|it is|they are} shut down for good, add --confirm data-loss
  hasQuorum: the cluster has a quorum, so it needs no restore
  hasQuorumRemedy: repair single members with "bench fix replace", or pass a snapshot to roll back
  intact: the data of {members} is intact, which is enough for a quorum
  intactRemedy: start etcd there instead; "bench check --ssh" shows what prevents that
  noData: no member has data that can be recovered completely
  noDataRemedy: pass a backup, or copy a data directory here and run "bench fix salvage DIR --out FILE"
