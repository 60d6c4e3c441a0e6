# Words that several remedies share. A remedy, or another one of these, has them as {name}.

# What is copied, moved away or emptied together. Under other data, an old WAL replays its writes over them, or etcd ends. No metric and
# no log tells whether a member has a WAL directory of its own.
its-data: its data directory (and its --wal-dir, if set)

# The order matters: a member that starts empty while it can still vote can lose acknowledged writes for the whole cluster.
replace-steps: '(1) Stop the member, and copy {its-data}. (2) Run "etcdctl member remove ID". (3) Then move its data away. (4) Run "etcdctl member add". (5) Start the member with --initial-cluster-state=existing. Never start the member with an empty data directory before you have removed it from the cluster. "bench fix replace" guides you through these steps.'

# A member of a cluster with several members.
replace: 'Check that the other members have a quorum, and that they still store the cluster''s data ("bench check --endpoints ..."). Only then replace this member: {replace-steps}'

# A member that started on an empty directory can log that it is the only voter.
only-member: 'The log shows a single-member cluster. If there are other members, do not continue: check them with "bench check --endpoints ...".'

repair-volume: 'Check "dmesg" for I/O errors. Repair or reattach the volume, and start etcd with its existing data, which may be intact.'

# The only member. An intact database lacks only the last seconds of writes, but the log cannot prove that it is intact.
restore: '{only-member} Stop the member, and copy {its-data}. Delete nothing. {restore-if-intact}'

restore-if-intact: 'Verify the member''s database with "bench check --backup DATA-DIR/member/snap/db". If the database is intact and newer than your latest backup, run "bench fix restore DATA-DIR", which prints the steps to recover from it. Otherwise restore the backup ("bench fix restore FILE").'

# The only member, when member/snap/db is known to be corrupt or missing.
restore-backup: '{only-member} Stop the member, and copy {its-data}. Delete nothing. The member''s database is unusable, so restore your latest backup: "bench fix restore FILE".'

replace-if-quorum: 'Delete nothing yet. If the other members have a quorum ("bench check --endpoints ..."), replace this member: {replace-steps} If the quorum is permanently lost, run "bench fix restore" on a copy of each data directory, or on a backup.'

# For logs that do not show whether there are other members.
replace-or-restore: '{replace-if-quorum} In a single-member cluster, do this instead: {restore-if-intact}'

replace-or-restore-backup: '{replace-if-quorum} In a single-member cluster, keep a copy of the member''s data, and restore your latest backup: "bench fix restore FILE".'

join: To rejoin the member, first check that the other members have a quorum, and that they still store the cluster's data ("bench check --endpoints ..."). (1) Stop the member, move away {its-data}, and keep what you moved. (2) Run "etcdctl member add". (3) Start the member with --initial-cluster-state=existing and the --initial-cluster value that step 2 printed.

# Without unused space nothing is freed, without free disk space etcd 3.5.1 can crash, and during a backup the member blocks until that ends.
defrag-preconditions: 'Defragment by hand only if the database file is much larger than its size in use, the disk has room for a copy of the data in use, the member has caught up with the leader, and no snapshot is being streamed.'

# For a full quota when the size in use is close to it. That size includes history that has not been compacted.
shrink-data: 'Defragmenting now would free almost nothing: live keys, and any history that is not yet compacted, fill the database. Find the largest key prefixes with "bench check --endpoints ... --contents", delete the keys that you do not need, and stop the client that writes them. Then run "bench fix space", which also compacts the history. If you need all the data, check that the disks have room, restart each member with a larger --quota-backend-bytes, and run "etcdctl alarm disarm".'

# etcd 3.4.23, 3.5.1 and 3.7.1 leave the partial copy behind, so the disk stays full.
free-disk: 'Free disk space first, and do not defragment until then: defragmentation writes a copy of the data in use, and a full disk can crash the member. Delete any member/snap/db.tmp.* file that a failed defragmentation left behind, but nothing else in the data directory. Enlarge the volume, or remove unrelated files, until the disk has room for a copy of the data in use. Then run "bench check --endpoints ..." for the next step.'

move-wal: 'Setting --wal-dir alone breaks an existing member: move its WAL files as "bench explain slow-disk" describes.'

# 3.6 reads the members from another store than 3.5. Where the two differ, it does not start, or members that were removed come back;
# 3.5.26 makes them equal. https://etcd.io/blog/2025/upgrade_from_3.5_to_3.6_issue and 2025/zombie_members_upgrade.
bridge: First upgrade every 3.5 member to 3.5.26 or a later 3.5 version, and restart each one once more. Wait until all members are healthy before you upgrade to 3.6.

# A release replays the log from the newest raft snapshot on, and ends at an entry that it does not know.
raft-snapshot: 'Before the upgrade, force a Raft snapshot on each member, one at a time: restart it with --snapshot-count=1, then restart it without that flag.'

outside: 'Find out what stopped etcd: "kubectl describe pod" shows failed probes, and "journalctl -u etcd" shows a systemd start timeout (TimeoutStartSec=). Check that the probe uses the address, port and certificates of etcd, and increase its timeout. If other pods on the node restart too, check that the kubelet and the container runtime use the same cgroup driver.'

# For a member of another cluster, if nothing tells which one it is.
find-stranger: 'First find out which member is in the wrong cluster: "etcdctl endpoint status -w json", with all members in --endpoints, shows each cluster_id and dbSize. Leave the data of the other members alone. {join}'

find-caller: 'Identify the caller by its address: it may be a client, a probe or a peer.'

look-at-certificates: '"bench check --endpoints ..." checks the certificates of all members.'

look-for-pause: Check for a VM snapshot or live migration at that time, and for processes that saturated the host's CPU.

fewer-connections: 'Run "ss -tnp" on the member''s host to find the client that holds many connections. A client needs only one connection, and should close it on exit. Then set LimitNOFILE=65536 in the systemd unit of etcd, and restart the members one at a time.'

find-slowness: 'Check the logs of all members for the same time period. Run "bench check --endpoints ..." to distinguish the usual causes: a slow disk, CPU starvation and packet loss. "bench check" on a member''s host tests its disk.'
