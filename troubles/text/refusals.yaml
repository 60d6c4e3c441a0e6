# Every refusal of bench fix, by id. docs/refusals.md is generated from this table. src/troubles/template.ts describes the syntax.
#
#   manual   when it happens and what to do, in whole sentences without placeholders
#   reason   printed first
#   remedy   printed after a semicolon
#   command  optional; the next command on the way to a healthy cluster, printed on a line of its own

# Any repair
root-only:
  manual: Authentication is enabled, and the user lacks the root role. Add `--user root`.
  reason: 'this requires the root user of etcd: {error}'
  remedy: use --user root
password-withheld:
  manual: A member advertises a local URL, to which `bench` sends no password unless you name it. List all members in `--endpoints`.
  reason: '{reason}'
  remedy: 'list all members: --endpoints {urls}'
version-too-new:
  manual: The version of etcd is newer than any that `bench` was tested with. Update `bench`, or follow the operations guide of etcd.
  reason: '{fact}, and this procedure has not been tested on it'
  remedy: update bench, or follow the operations guide of your version at https://etcd.io/docs/
no-leader:
  manual: The cluster has no leader, or too few running members for a quorum. Stop any member whose data was lost or rolled back, and start the others. If too few remain, [restore the cluster](restore.md).
  reason: '{alive} of {voters} members {alive|is|are} running{hasLeader||, and there is no leader}: nothing can be changed'
  remedy: stop any member whose data was lost or rolled back, and then start the others; "bench check --endpoints ..." reports what is wrong with them
needs-confirmation:
  manual: '`bench` cannot check a precondition of the next step. Check it yourself, and pass the word that the refusal names to `--confirm`.'
  reason: 'bench cannot check this itself: {check}'
  remedy: run this again with {flags}
corrupt-page:
  manual: A member that the quorum needs has a corrupt database page, so the repair could crash it. Bring back an absent member and then replace the corrupt one, or restore a snapshot of an intact member.
  reason: the database of {corrupt} has a corrupt page that can crash etcd at any read, and the quorum cannot spare a member
  remedy: bring back any absent member whose data is intact, and then replace {corrupt}; otherwise stop the clients, save a snapshot of an intact member, and restore it
sole-member-corrupt:
  manual: The only member has a corrupt database page. Do not restart it. Stop the clients, copy its data directory, and [salvage](salvage.md) the copy.
  reason: the database of {corrupt} has a corrupt page that can crash etcd at any read, and the quorum cannot spare a member
  remedy: do not restart it; stop the clients, copy its data directory, and run "bench fix salvage DIR --out FILE"
corrupt-alarm:
  manual: etcd rejects compaction while the CORRUPT alarm is raised. Follow the advice of `bench check` first.
  reason: the CORRUPT alarm is raised, and etcd rejects compaction until it is disarmed
  remedy: follow the advice of "bench check --endpoints ...", and then run this again
local-disk-full:
  manual: The machine that runs `bench` has too little space for a copy of the data. Set `XDG_STATE_HOME` to a directory on a larger disk.
  reason: '{directory} has too little space for a copy of the data[, because {reserveBytes} must stay free]'
  remedy: set XDG_STATE_HOME to a directory with more free space
upgrade-blocked:
  manual: A check fails that must pass before an upgrade. Follow the advice of `bench check --upgrade-to VERSION`.
  reason: 'the upgrade cannot start: {reasons}'
  remedy: follow the advice of the upgrade check
  command: bench check --upgrade-to {to}[ {flags}]

# Preconditions that bench check shares. Their sentences are in repairs.yaml.
no-spare-voter:
  manual: A member is down or partitioned, so the quorum would not survive the pause or removal of another. Start or reconnect that member first.
  reason: '{reason}'
  remedy: '{remedy}. Then run this again'
successor-down:
  manual: The member that is to become the leader is down or partitioned. Start or reconnect it first.
  reason: '{reason}'
  remedy: '{remedy}. Then run this again'
too-many-learners:
  manual: etcd would reject the new learner, because the cluster already has one. Promote or remove that learner first.
  reason: '{reason}'
  remedy: '{remedy}. Then run this again'
forced-member:
  manual: A member runs with `--force-new-cluster`, and would drop all other members at its next start. Remove the flag, and restart that member.
  reason: '{reason}'
  remedy: '{remedy}. Then run this again'
member-behind:
  manual: A member has not caught up with the leader, so a defragmentation could corrupt its data. Wait until it has caught up.
  reason: '{reason}'
  remedy: '{remedy}. Then run this again'
backup-running:
  manual: A member is streaming a snapshot, so a defragmentation would block its requests. Wait for the backup, or cancel it.
  reason: '{reason}'
  remedy: '{remedy}. Then run this again'
no-defrag-space:
  manual: The disk of a member is too small for the copy that a defragmentation writes. Enlarge the volume, or delete unrelated files.
  reason: '{reason}'
  remedy: '{remedy}. Then run this again'

# Hosts of --ssh
host-locked:
  manual: Another repair is running on a host. Wait for it, or interrupt it. After a dropped connection, its lock expires within five minutes.
  reason: another repair is running on {host}
  remedy: wait for it to finish, or interrupt it; after a dropped connection, its lock expires within {ms}
lock-failed:
  manual: '`bench` cannot create its lock file on a host, usually because it is not root there. Use an ssh user with passwordless sudo.'
  reason: 'a command failed on {host}[: {output}]'
  remedy: use an ssh user with passwordless sudo
download-failed:
  manual: The files of a member could not be downloaded. Run the same command again.
  reason: 'a command failed on {host}[: {output}]'
  remedy: run the same command again to resume
several-etcds:
  manual: A host runs several etcds. Choose one with `--etcd-port`.
  reason: '{host} has several etcds, with the client ports {ports}'
  remedy: choose one with --etcd-port PORT
unsupported-setup:
  manual: '`bench` cannot run the steps for this installation of etcd, such as that of another Kubernetes distribution, or one with `--wal-dir`. Omit `--ssh` to print the manual steps.'
  reason: '{reason}'
  remedy: omit --ssh, and pass a snapshot or the data directories, to print the manual steps
duplicate-hosts:
  manual: Several hosts have the same member name or peer URL. Correct `--ssh` or their configuration, or omit `--ssh` to print the manual steps.
  reason: several hosts have the same member name or peer URL
  remedy: omit --ssh, and pass a snapshot or the data directories, to print the manual steps
host-not-ready:
  manual: etcd could not restart safely on a host, because a data volume is not mounted, or a copy of a manifest would run too. Correct the fault that the refusal names. The member may then need no repair.
  reason: '{host} does not meet a precondition ({output})'
  remedy: correct that first; the member may then need no repair
etcd-exited:
  manual: etcd exited while `bench` was examining its host. Run the command again, and read its new plan.
  reason: etcd on {host} has just exited
  remedy: run the command again, and read its new plan
wrong-address:
  manual: The peer URL in the configuration of a host is not an address of that host, as on a cloned VM. Name the right host, or correct the configuration or the name resolution.
  reason: etcd on {host} is configured with the peer URL {peerUrls}, which is not an address of that host[ as {resolvers} {resolvers|resolves|resolve} it]
  remedy: name the host that has that address instead, or correct [the name resolution on {resolvers}, or ]the configuration
peer-url-mismatch:
  manual: The member list and the configuration have different peer URLs for a member. Correct `--initial-advertise-peer-urls`, or check whose data is on that host.
  reason: '{member} has the peer URL {listed} in the member list, but {configured} in its configuration'
  remedy: if {listed} is its address, correct its --initial-advertise-peer-urls; otherwise {member} has moved there, or its data is from another host
plain-peer-url:
  manual: A member accepts peers only over https, but advertises an http URL. Correct `--initial-advertise-peer-urls` and `--initial-cluster`.
  reason: etcd on {host} accepts peers only over https, but its --initial-advertise-peer-urls is {peerUrls}
  remedy: correct that flag and --initial-cluster, and run this again
force-new-cluster:
  manual: The configuration of a member has `--force-new-cluster`, so its next start would drop all other members. Remove the flag.
  reason: etcd on {host} is configured with --force-new-cluster, so its next start would drop all other members
  remedy: remove that flag (also see "systemctl show-environment"), and run this again
config-changed:
  manual: The name, data directory, WAL directory or peer URL of a member has changed in its configuration since it started. Revert the change. For a peer URL, you can restart etcd instead.
  reason: --{flag} has changed in the configuration of etcd on {host} since it started
  remedy: revert that change{mayRestart| or restart etcd there|}, and run this again
database-replaced:
  manual: A member runs on another database than the one from which it would restart. Revert the change to its data directory.
  reason: etcd on {host} runs on another database than the one in {dataDirectory}, from which it would restart
  remedy: revert that change, and run this again
certificate-expired:
  manual: A peer certificate has expired, so the members could not reconnect after a restart. Renew it.
  reason: '{path} on {host} has expired, so the members could not reconnect after a restart'
  remedy: renew that certificate, and run this again
host-disk-full:
  manual: A data volume has too little space for the new data next to the old. Enlarge the volume, or remove unrelated files.
  reason: '{dataDirectory} on {host} has {freeBytes} free, but the new data needs {neededBytes} next to the old'
  remedy: enlarge the volume, or remove unrelated files
data-not-writable:
  manual: etcd cannot write to its data directory, and may crash in a defragmentation. Give the directory back to the etcd user.
  reason: etcd on {host} cannot write to {paths}
  remedy: give the data directory back to the etcd user, and run this again
needs-user:
  manual: The data to restore has authentication enabled, so `bench` could not check the result. Add `--user root`.
  reason: the data to restore has authentication enabled, so the result could not be checked
  remedy: add --user root

# bench fix replace
unknown-member:
  manual: 'No member has that name, ID or peer URL. If it has already been removed, add its peer URL: `NAME=URL`.'
  reason: 'no member is called "{wanted}": the cluster has {members}'
  remedy: 'if it has already been removed, add its peer URL: {wanted}=http://10.0.0.5:2380'
ambiguous-member:
  manual: Several members have that name. Pass the ID of one.
  reason: '{count} members are called {wanted}'
  remedy: give one of the IDs {ids}
duplicate-member:
  manual: The command names a member twice. Name each member once.
  reason: '{member} is named twice'
  remedy: name each member only once
ambiguous-peer-urls:
  manual: '`--peer-urls` was given with several members. Write each as `NAME=URL`.'
  reason: --peer-urls applies to a single member
  remedy: 'give each member with its URL: infra1=http://10.0.0.5:2380'
peer-url-taken:
  manual: The peer URL belongs to another member. Correct the URL, or omit it.
  reason: that peer URL belongs to {found}, not to {wanted}
  remedy: correct the URL, or leave it out to replace {wanted} at its present address
running-elsewhere:
  manual: The member is to move to a new peer URL, but still runs at its old one. Stop it there, after transferring the leadership if it is the leader.
  reason: '{member} is running at {actual}, not at {peerUrls}'
  remedy: 'to move it, {leads|first transfer its leadership with "etcdctl move-leader", and run this again|stop etcd there first}; to replace it in place, give only its ID: {id}; if another member called {name} has already been removed, run "etcdctl member add --learner" first'
voters-down:
  manual: Another voter is down, so etcd may reject the new member. Start that voter, or replace both with one command.
  reason: '{who} {down|is|are} down, and etcd may reject a new member until all other voters are running'
  remedy: start {down|it|them} first; if that is impossible, add {down} to this command, to replace all at once[; {warning}]
voters-partitioned:
  manual: Another voter is partitioned from the leader. Reconnect it first.
  reason: '{partitioned} {partitioned|is|are} running, but partitioned from the leader, and a replacement needs all other voters'
  remedy: reconnect {partitioned} first; "bench check" reports what is wrong with the connection
sole-member:
  manual: The only member cannot be replaced, because no other has its data. Save a snapshot, and [restore](restore.md) it.
  reason: '{member} is the only member, so there is no other copy of its data'
  remedy: save a snapshot, and restore it with "bench fix restore"
two-members:
  manual: A cluster of two loses its quorum if one member stops. Add a third member first.
  reason: the cluster has only two members, so it loses its quorum if {member} stops
  remedy: add a third member first
only-endpoint:
  manual: '`--endpoints` lists only the member that is to be removed. List another member.'
  reason: --endpoints lists only {member}, which is about to be removed
  remedy: list another member there[, such as {other}]
no-data-majority:
  manual: The members have different data, and no majority agrees. Remove no member until `bench check` has shown whose data is correct.
  reason: '{reason}'
  remedy: do not remove any member yet; "bench check --endpoints ..." shows how to find out whose data is correct
member-diverged:
  manual: The data of another member differs from that of the majority. Replace that member first.
  reason: the data of {members} differs from that of the majority
  remedy: replace {members} first
member-unreachable:
  manual: The member is running, but `bench` cannot reach it to compare its data. Use an address that reaches it, or stop it and copy its data directory.
  reason: '{member} is running but responds to no client from this host, so bench cannot check whether it has keys that the others lack'
  remedy: if it serves clients at another address, reach it with --endpoints or --ssh. Otherwise stop the member, copy {itsData}, and run this again
foreign-peer:
  manual: An etcd of another cluster responds at the peer URL. Check the URL. If it is right, add that host to `--ssh`.
  reason: the etcd at {peerUrls} is a member of another cluster
  remedy: check the cluster and the peer URL; if both are right, add that host to --ssh, which compares its data
member-has-writes:
  manual: The member may have writes that the cluster lacks. Save a snapshot of it or salvage its data directory, and then add `--confirm data-loss`.
  reason: '{reason}'
  remedy: save a snapshot of {member} or salvage its data directory, so that "bench fix bring-back" can recover missing keys; then add --confirm data-loss

# bench fix restore: the snapshot
no-snapshot:
  manual: The path cannot be read, or has no snapshot. Pass a file written by `etcdctl snapshot save`.
  reason: '{reason}'
  remedy: pass a file written by "etcdctl snapshot save"
snapshot-corrupt:
  manual: The snapshot is corrupt or incomplete. Use another one.
  reason: '{file} cannot be restored: {reason}'
  remedy: pass a file written by "etcdctl snapshot save"
snapshot-empty:
  manual: The snapshot has no keys. Pass a snapshot of the cluster that has the data.
  reason: '{file} cannot be restored: it has no keys'
  remedy: pass a snapshot of the cluster that has the data
snapshot-compressed:
  manual: The snapshot is compressed or archived. Unpack it first.
  reason: '{file} cannot be restored: it is compressed or archived'
  remedy: '{unpack}, and pass the resulting file'
ambiguous-snapshot:
  manual: The newest file in the directory is not the one with the highest revision. Pass the file that you want.
  reason: '{file} (revision {revision}) is the newest file, but {other} has revision {otherRevision}'
  remedy: pass the file that you want to restore
ambiguous-directory:
  manual: The path is a data directory that also contains a snapshot. Pass its `member` subdirectory, or the snapshot.
  reason: '{folder} is a data directory, and also contains the snapshot {file}'
  remedy: pass {member} for the data of the member, or the name of the snapshot
no-member-list:
  manual: The snapshot has no reliable member list. List all members of the new cluster with `--initial-cluster`.
  reason: '{file} has no reliable member list'
  remedy: list all members of the new cluster, with the --name and --initial-advertise-peer-urls of their hosts
  command: '{command}'
bad-initial-cluster:
  manual: An entry of `--initial-cluster` is malformed or repeated. List each member once, as `NAME=URL`.
  reason: --initial-cluster has "{entry}"
  remedy: 'list the name and peer URL of each member once: infra0=http://10.0.0.5:2380,infra1=http://10.0.0.6:2380'

# bench fix restore: the cluster at --endpoints
wrong-cluster:
  manual: The snapshot seems to be from another cluster than the one at `--endpoints`. Check the file. To migrate its data, add `--confirm other-cluster`.
  reason: '{path} seems to be from another cluster: none of its members ({voters}) has a peer URL of the cluster at --endpoints'
  remedy: check the file; to migrate that data here, add --confirm other-cluster
members-changed:
  manual: The snapshot lists other members than the cluster has now. List the members of the new cluster with `--initial-cluster`.
  reason: '{path} lists other members than the cluster at --endpoints, so its steps would name the wrong hosts'
  remedy: list the members of the new cluster; the present ones are {flag}
still-running:
  manual: etcd may still run on another member, with newer writes. If that cluster works, replace the stopped members. Otherwise stop it, and pass its data directories too.
  reason: etcd {responds|still runs at --endpoints|may still run on another member}, and may have writes that {path} lacks
  remedy: if that cluster works, leave the other members stopped and replace them; otherwise stop it, and pass its data directories too; to discard such writes, add --confirm data-loss
writes-not-compared:
  manual: The members may have writes that the data to restore lacks. Use `--ssh`, or stop them and pass their data directories. To discard such writes, add `--confirm data-loss`.
  reason: the members may have writes that {path} lacks, and bench cannot compare them from here
  remedy: use --ssh, which compares the data, or stop the members and pass their data directories; to discard such writes, add --confirm data-loss
cluster-is-newer:
  manual: The cluster has a quorum, and newer writes than the data to restore. Follow `bench check` instead. To discard the writes, add `--confirm data-loss`.
  reason: '{newest} has revision {revision}, but {path} only {own}, so a restore would discard writes'
  remedy: the cluster has a quorum, so follow "bench check" instead; to discard these writes, add --confirm data-loss
member-is-newer:
  manual: The cluster has no quorum, but a member has newer writes than the data to restore. Use `--ssh`, or stop that member and pass its data directory. To discard the writes, add `--confirm data-loss`.
  reason: '{newest} has revision {revision}, but {path} only {own}, so a restore would discard writes'
  remedy: to keep them, stop {newest} and pass its data directory instead, or use --ssh; to discard them, add --confirm data-loss

# bench fix restore: data directories
directories-diverged:
  manual: The data directories are from different clusters or histories. Keep all of them, and pass only those that your clients used last.
  reason: '{reason}'
  remedy: keep all the directories, and pass only those that your clients used last
directories-corrupt:
  manual: No data directory is intact. Pass those of other members or a snapshot, or [salvage](salvage.md) one.
  reason: '{reason}'
  remedy: do not start etcd on this data, keep a copy of it, and pass the directories of the other members or a file written by "etcdctl snapshot save"; if there are none, run "bench fix salvage DIR --out FILE"
directory-in-use:
  manual: etcd is running on the data directory. Stop it first, or save a snapshot of it.
  reason: '{path} is in use by a running etcd'
  remedy: stop that etcd first, or save a snapshot of it
corrupt-but-newer:
  manual: A corrupt data directory may have writes that the restore would lose. [Salvage](salvage.md) it, and restore that file. To discard the writes, add `--confirm data-loss`.
  reason: '{label} is not intact, but may have writes that this restore would lose[, and so may {others}]'
  remedy: to keep them, salvage that directory, and restore that file[ unless a salvage of {others} has more]; to discard them, add --confirm data-loss
  command: '{command}'
newer-copy:
  manual: A renamed database or a snapshot in a data directory has a higher revision than the data to restore. Restore that copy, or add `--confirm data-loss`.
  reason: '{file} has a higher revision than the best data directory[, and {others} may have later writes too]'
  remedy: if that is your latest data, rename it back, or pass that snapshot; otherwise add --confirm data-loss
unread-copy:
  manual: Renamed files in a data directory may have newer writes. [Salvage](salvage.md) them, or add `--confirm data-loss`.
  reason: '{file} was moved aside, and may have writes that the best data directory lacks[, and so may {others}]'
  remedy: if that is your latest data, copy its files to etcd's layout (DIR/member/snap/db and DIR/member/wal/*.wal), and run "bench fix salvage DIR --out FILE"; otherwise add --confirm data-loss
no-space-for-copy:
  manual: The current directory has too little space for a copy of the data directory. Run `bench` in another one.
  reason: a copy of {directory} needs {neededBytes}, and {target} has {freeBytes} free
  remedy: run bench in a directory with more free space

# bench fix salvage
bad-output:
  manual: '`--out` is missing, exists, is inside the data directory, or cannot be written. Pass the path of a new file, preferably on another disk.'
  reason: '{reason}'
  remedy: pass the path of a new file to --out, preferably on another disk
directory-unreadable:
  manual: The data directory cannot be read. Run `bench` as root. After an I/O error, copy the files with `ddrescue` first.
  reason: '{directory} cannot be read: {reason}'
  remedy: pass the --data-dir of etcd, as root; after an I/O error, copy the files with ddrescue first
etcd-running:
  manual: etcd is running on the directory to salvage, and overwrites free pages that may still contain keys. Stop it first.
  reason: etcd is running on {directory}
  remedy: stop it first, because it overwrites free pages that may still contain keys
nothing-to-salvage:
  manual: The directory has no etcd keys. Pass the directory that contains `member`, or restore a backup.
  reason: no etcd keys were found in {directory}
  remedy: pass the directory that contains member/snap/db or member/wal, or restore a backup
users-lost:
  manual: The users and roles cannot be recovered, and authentication may have been enabled. Add `--without-auth` to write a snapshot that every client can read and change.
  reason: the users and roles are lost, and authentication may have been enabled
  remedy: add --without-auth to write a snapshot that every client can read and change

# bench fix bring-back
source-unreadable:
  manual: The snapshot of `--from` is corrupt or compressed. Unpack it, or use another one.
  reason: '{file} {isCorrupt|is corrupt|cannot be read}: {reason}'
  remedy: '{isCorrupt|use another snapshot|unpack it first}'
foreign-source:
  manual: The snapshot of `--from` is from another cluster. Check `--from` and `--endpoints`.
  reason: '{file} is from another cluster: {reason}'
  remedy: check --from and --endpoints
revision-not-in-snapshot:
  manual: The snapshot does not have the revision of `--rev`. Pass one from the range that the refusal names.
  reason: '{file} has revisions {oldest} to {newest}, but not {revision}'
  remedy: pass one of these to --rev
needs-revision:
  manual: '`--rev` is missing or unavailable, but the history still has the deleted keys. Pass the revision that the refusal names, before it is compacted.'
  reason: '{reason}'
  remedy: use --rev {revision} before it is compacted, or --from SNAPSHOT
not-in-history:
  manual: The history of the cluster has no deletion of those keys, or has been compacted. Pass a snapshot to `--from`.
  reason: '{reason}'
  remedy: use --from SNAPSHOT
no-such-key:
  manual: The snapshot or revision has no such prefix or object. Check the name, or use an older source. A namespaced object is `KIND/NAMESPACE/NAME`.
  reason: '{past} has no {isPrefix|key below |}{subject}'
  remedy: check the name{mayNeedNamespace|; a namespaced object is KIND/NAMESPACE/NAME|, or use an older snapshot or revision}
ambiguous-kind:
  manual: Several API groups have an object of that kind and name. Write the kind as `KIND.GROUP`.
  reason: 'several objects have this name: {keys}'
  remedy: write the kind as KIND.GROUP
selection-too-large:
  manual: The selected keys are too large to hold in memory. Restore them in parts, with longer prefixes.
  reason: the selected keys and values exceed {limitBytes}
  remedy: restore them in parts, with longer prefixes
quota-full:
  manual: The NOSPACE alarm is raised, or the keys would not fit the quota. Raise the quota. Alternatively, save a snapshot, run `bench fix space`, and pass that snapshot to `--from`.
  reason: '{reason}'
  # "bench fix space" compacts the history that --rev reads.
  remedy: raise --quota-backend-bytes, or save a snapshot, run "bench fix space", and run this again with --from SNAPSHOT
