# What `bench fix restore` says. Steps are printed with their line breaks; an error is printed as "why; remedy".
unreadable: '{path} cannot be read: {reason}'
unusable: '{file} cannot be restored: {reason}'
unseenRevision: 'warning: the revision at --endpoints could not be read, so these steps may restore a lower one'
unpack: unpack it with the tool that created it

live:
  healthy: The cluster at --endpoints is healthy, at revision {revision}, and a restore discards its data. Save a snapshot of it first.

snapshot:
  intact: '{file} is intact: {bytes}[, {keys} {keys|key|keys}], up to revision {revision}. Any later writes will be lost.'
  preferDirectory: |-
    The data directory of a surviving member is usually newer. If there is one, pass that instead, or add --ssh, which
    compares the snapshot with the data on the hosts.
  incomplete: |-
    It is an incomplete salvage, so earlier writes may be missing too. If another member has intact data, even outdated,
    restore that instead, and then add the keys that only this file has with "bench fix bring-back".
  noChecksum: |-
    This file is a copy of a member's database and has no SHA-256 checksum, so corrupt values cannot be detected.
    It lacks any writes that only the WAL of that member has.
  authentication: The snapshot has authentication enabled. Passwords and roles revert to their state in the snapshot.
  addChecksum: "A distribution's restore requires the checksum. Write a copy that has one:"

directories:
  startOne: 'Start {labels} as it is: it has {reach}. {caveat}.'
  startQuorum: 'Start {labels} as they are, while etcd is stopped on any other member: they are {able} of {voters} members, which is a quorum. {caveat}.'
  noRestore: No restore is needed, and --force-new-cluster can drop writes.
  replaceCorrupt: Leave {labels} stopped. When the other members are running, replace {labels} with "bench fix replace".
  ifNoStart: 'If it does not start, or to create a new cluster, restore its database without the WAL: {command}'
  ifNoQuorum: 'If fewer than {quorum} members can run, for example because a host is lost, create a new cluster from the best directory: {command}'
  preferQuorum: If {quorum} of the {voters} members can start with their data, stop the others, and start only those.
  noWal: >-
    {path} has no member/wal. If etcd has a --wal-dir, do not follow the steps below, which lose the newest writes:
    copy the data directory, put the WAL in the copy as member/wal, and run this again on the copy.
  bestDatabase: The database of {label} has the best data.
  notInWal: Its WAL does not list it as a member, so only the database is restored.
  vendorLoss: >-
    A procedure that restores only the database loses {inWal} {inWal|write|writes}.
    One that force-starts the member loses {uncommitted} {uncommitted|write|writes}.

copy:
  plan: >-
    The new cluster starts from a copy of the data directory in which the entire WAL is marked as
    committed.[ --force-new-cluster alone would drop {dropped} {dropped|write|writes}.] Writes that were never acknowledged to a client may therefore take effect.
  target: bench writes that copy to {to} ({bytes}), and prints the steps. {directory} is not changed.
  done: 'The copy is complete. Move {folder} to {member} if that is another host, and restrict access to it, because it contains all keys.'
  changed: '{directory} changed while it was being copied'
  changedRemedy: stop its etcd, and run this again
  failed: 'cannot copy {directory} to {to}: {reason}'
  failedRemedy: run bench in another directory

steps:
  ifDistribution: 'If this is {distribution}:'
  vendor: '{distribution} has its own restore procedure, which bench has not tested.'
  members: The new cluster has {hosts}.
  staleUrls: |-
    These URLs may be out of date, because etcd 3.5.1 to 3.5.19 does not store changes to peer URLs. If a host has a different
    --initial-advertise-peer-urls, run this again with --initial-cluster=NAME=URL,... for all members.
  elsewhere: |-
    None of these hosts was a member before. If the old cluster is to keep running, as when you clone it, stop etcd only on
    these hosts, and make sure that no client uses both clusters.
  learner: '{learner} was a learner. Stop it too, and add it again later.'
  asRoot: Run the commands as root. Each block stops at its first failure; continue only if it succeeded.
  stopKubeadm: |-
    On every control plane node, stop the control plane. Keep unreachable nodes powered off.
    A member that keeps running, or starts later with its old data, forms a second cluster.
  stop: |-
    Stop etcd on every host that has ever run a member, including hosts that are not named here.
    A member that keeps running, or starts later with its old data, forms a second cluster.{isKubernetes|
    This is the data of a Kubernetes cluster: stop all API servers first.|}
  forceStart: |-
    On {member}, in the directory that contains {folder}, force-start etcd on that copy and take a snapshot.
    A forced start cannot bump the revision, so clients must not use this etcd.
  distribute: |-
    Copy the snapshot to each host of the new cluster. The restore command only creates a directory named DIR (keep that name).
    {alternative}
  insteadOfBench: |-
    etcdutl 3.5.10 or later, and etcdctl 3.4.27 or later, accept the same arguments as "bench ctl".
    With an older tool, omit --bump-revision and --mark-compacted on every host. The revision then goes backwards, so stop
    all clients before you start etcd: a client that keeps running silently misses watch events.
  insteadOfTool: If {tool} is missing, "bench ctl" accepts the same arguments.
  restore: 'Only on {member}, in the directory that contains the snapshot:'
  setPathsKubeadm: On each of these hosts, set DATA and WAL. Change WAL if etcd has a --wal-dir.
  setPaths: On each of these hosts, complete the first line with the --data-dir of etcd. Change WAL if etcd has a --wal-dir.
  recreate: Only on a host that has lost its data, create the directories, and make the etcd user their owner.
  swap: |-
    Move the new data into place. The old data is kept in $DATA/{kept}, or under that name on its own volume.
    If the first line reports a missing file, nothing has changed: correct DATA or WAL, or repeat the restore.
  uncompared: bench has not seen the current data of this host, which may have newer writes.
  omitted: The new cluster leaves out {omitted}, which may have newer writes.
  keepOrDiscard: '{reason} To keep them, press Enter, and pass the data directories of all members to bench fix restore. To discard them, type data-loss:'
  startKubeadm: When all these hosts are ready, start the control plane on each.
  start: |-
    When all these hosts are ready, start etcd on each, without --force-new-cluster.
    Before clients connect, check that every member has your keys.
  restartKubelets: Restart the kubelet on every node, and then your controllers and operators, because they may have cached newer data.
  restartKubernetes: Start the API servers. Then restart all controllers, schedulers and kubelets, because they may have cached newer data.
  restartClients: Restart all clients of etcd, because they may have cached newer data.
  rejoin: |-
    To add the other members again, run this command, with the certificates and the user that your cluster needs.
    Never start one of them with its old data, and keep that data: it may have writes that the new cluster lacks.
  unknownVersion: |-
    The snapshot does not record its etcd version. If the members run "bench node", move the data directory away instead, and
    start each member with --restore SNAPSHOT {flags}.
