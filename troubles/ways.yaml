# Words that several remedies share. A remedy, or another one of these, has them as {name}.

# What is copied, moved away or emptied together. Under other data, an old WAL replays its writes over them, or etcd ends. No metric and
# no log tells whether a member has a WAL directory of its own.
its-data: its data directory (and its --wal-dir, if set)

keep-data: Stop the member, and copy {its-data}. Delete nothing.

check-path: Check that the volume is mounted, and that --data-dir, --wal-dir and any hostPath point to this member's data. If not, correct that and start etcd.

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
find-stranger: 'First find out which member is in the wrong cluster: "etcdctl endpoint status -w json", with all members in --endpoints, shows each cluster_id and dbSize. Leave the data of the other members alone.'

find-caller: 'Identify the caller by its address: it may be a client, a probe or a peer.'

look-at-certificates: '"bench check --endpoints ..." checks the certificates of all members.'

look-for-pause: Check for a VM snapshot or live migration at that time, and for processes that saturated the host's CPU.

fewer-connections: 'Run "ss -tnp" on the member''s host to find the client that holds many connections. A client needs only one connection, and should close it on exit. Then set LimitNOFILE=65536 in the systemd unit of etcd, and restart the members one at a time.'

find-slowness: 'Check the logs of all members for the same time period. Run "bench check --endpoints ..." to distinguish the usual causes: a slow disk, CPU starvation and packet loss. "bench check" on a member''s host tests its disk.'
