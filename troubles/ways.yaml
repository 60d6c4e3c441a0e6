# Words that several remedies share. A remedy, or another one of these, has them as {name}.

# What is copied, moved away or emptied together. Under other data, an old WAL replays its writes over them, or etcd ends. No metric and
# no log tells whether a member has a WAL directory of its own.
its-data: its data directory and, if it has one, its --wal-dir

# A member of several. One that forgets what it has confirmed while it still counts can lose writes for all.
replace: 'Replace it, once you have seen that the others have the data: remove it from the list first ("etcdctl member remove ID"). Then stop it, and move away {its-data}. Then add it ("etcdctl member add"), and start it with --initial-cluster-state=existing. Never start it empty before it is removed. "bench fix replace" does all this in order.'

# An only member. Its own database has all but the last seconds; a backup is older.
restore: 'Stop it, and copy {its-data}. Empty nothing. Then run "bench fix restore DATA-DIR": it changes nothing, and prints how the member starts anew from its own database, member/snap/db. Only if that fails take the newest backup, which has less.'

# Where nothing says whether it has others.
replace-or-restore: 'Empty nothing yet: copy {its-data}. If it is the only member, run "bench fix restore DATA-DIR": it prints how the member starts anew from its own database, member/snap/db, which has more than any backup. If others run, replace it: "etcdctl member remove ID" first, then move its data away, "etcdctl member add", and start it with --initial-cluster-state=existing.'

join: If it is to come back, and the others have the data, move away {its-data}, keep what you moved, add it with "etcdctl member add", and start it with --initial-cluster-state=existing and the --initial-cluster that this printed.

# Without unused space nothing is freed, without free disk space etcd 3.5.1 can crash, and during a backup the member blocks until that ends.
defrag-preconditions: 'Defragment by hand only if the database file is much larger than its size in use, the disk has room for a copy of the data in use, and no snapshot is being streamed.'

# For a full quota when the size in use is close to it. That size includes history that has not been compacted.
shrink-data: 'Defragmenting now would free almost nothing: live keys, and any history that is not yet compacted, fill the database. Find the largest key prefixes with "bench check --endpoints ... --contents", delete the keys that you do not need, and stop their writer. Then run "bench fix space", which also compacts the history. If you need all the data, check that the disks have room, restart each member with a larger --quota-backend-bytes, and run "etcdctl alarm disarm".'

# etcd 3.4.23, 3.5.1 and 3.7.1 leave the partial copy behind, so the disk stays full.
free-disk: 'Free disk space first, and do not defragment until then: defragmentation writes a copy of the data in use, and a full disk can crash the member. Delete any member/snap/db.tmp.* file that a failed defragmentation left behind, but nothing else in the data directory. Enlarge the volume, or remove unrelated files, until that copy fits. Then run "bench check --endpoints ..." for the next step.'

# 3.6 reads the members from another store than 3.5. Where the two differ, it does not start, or members that were removed come back;
# 3.5.26 makes them equal. https://etcd.io/blog/2025/upgrade_from_3.5_to_3.6_issue and 2025/zombie_members_upgrade.
bridge: Upgrade each member of 3.5 to 3.5.26 or a later 3.5 first, and restart each once more. Wait until all are healthy, and then go on to 3.6.

# A release replays the log from the newest raft snapshot on, and ends at an entry that it does not know.
raft-snapshot: 'Let each member write a raft snapshot before the upgrade: restart it with --snapshot-count=1, and again without that, one member after the other.'

outside: 'Look at what asked: "kubectl describe pod" names a probe that failed, and "journalctl -u etcd" a start that systemd gave up (TimeoutStartSec=). Compare the address, port and certificates of the probe with those of etcd, and give it more time.'

# For a member of another cluster, if nothing tells which one it is.
find-stranger: 'Find out which one first: "etcdctl endpoint status -w json", with all members in --endpoints, has the cluster_id and the dbSize of each. Empty no other one. {join}'

find-caller: 'Find that caller by its address: it may be a client, a probe or a member.'

look-at-certificates: '"bench check --endpoints ..." looks at all of them.'

look-for-pause: Look for a snapshot or a migration of its virtual machine at that time, and for programs that used all of its CPU.

fewer-connections: 'Find who keeps so many connections (ss -tnp on that machine): a client needs one, and closes it when it ends. Then set LimitNOFILE=65536 in the systemd unit of etcd, and restart one member after the other.'

find-slowness: 'Look at the logs of all members for the same time. Most often it is a slow disk ("bench check" on that machine tries it), too little CPU, or a network that loses packets; "bench check --endpoints ..." tells them apart.'
