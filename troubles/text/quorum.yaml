# Quorum, the leader, replication lag, and recovery from lost quorum.
margin:
  lost: 'quorum is lost, so writes fail: {up} of {voters} voting members {up|is|are} up, and {quorum} are required'
  lostHere: 'quorum is lost on this side, so writes fail here: {up} of {voters} voting members {up|is|are} reachable, and {quorum} are required'
  left: the cluster tolerates {failures} more {failures|failure|failures}
  none: one more failure stops all writes
  noneIfDown: if {members|it is|they are} down, one more failure stops all writes
  unknown: the remaining fault tolerance is not known
  hub: if {hubs} {hubs|stops|stop}, {apart} cannot reach each other, and writes stop
  single: 'single-member cluster: no fault tolerance'
  two: 'two-member cluster: no fault tolerance'
  tolerates: '{voters} voting members tolerate {failures} {failures|failure|failures}[, the same as {fewer}]'
  undecided: 'not known: no member reports whether {who} {members|is|are} running'
  restore: Writes resume once {missing} more voting {missing|member is|members are} running.
  grow: Run three or five members.
  growHidden: Run three or five members. Before you add one, give this member a peer URL that other hosts can reach, or the cluster loses quorum.

leader:
  passed: '{leader} is the leader'
  none: the cluster has no leader, so writes fail
  noneReachable: no reachable member is the leader
  partitioned: '{member} is partitioned: it has no leader, while the other members follow {leader}'
  partlyPartitioned: '{member} is partitioned: it has no leader, and {disconnected} cannot connect to it, although {connected} can'
  split: '{member} follows {other}, while the other members follow {leader}'

lag:
  passed: all members are at or near the leader's applied index
  leaderSilent: the leader does not respond
  stoppedResponding: it stopped responding
  behind: '{member} is {entries} entries behind the leader[ ({lagMs} of writes)]'

links:
  tooFew: fewer than two followers
  passed: all followers are connected
  broken: '{pairs} can reach the leader ({leader}), but not each other[: if {critical} stops, writes stop]'

# For a member whose data may be unusable, when the state of the other members is known.
advice:
  withQuorum: '{step} Do not roll the cluster back to a backup: enough other members are running.[ Replace this member only if its data remains unusable. {replace}]'
  withoutQuorum: '{step} Keep every data directory, and do not remove or replace a member until the cluster has quorum.'
  first:
    path: "Check that the volume is mounted, and that --data-dir, --wal-dir and any hostPath point to this member's data. If not, correct that and start etcd."
    removed: 'Find out what removed the data: a /tmp cleaner, an unmounted volume, or a script. If the data still exists, put it back before you start etcd.'
    compare: Copy this member's data, which may have writes that the others lack. Then check that the other members agree ("etcdctl endpoint hashkv --cluster").
    newerFile: If the WAL or the database was replaced by an older copy and you still have the newer one, back up the data directory, and then put the newer one back.
    previousVersion: 'Start the previous version again: the data is intact. Upgrade by one minor version at a time. To downgrade, use "etcdctl downgrade" (3.6 and later).'
    upgraded: If etcd was just upgraded, start the previous version again.
    patchVersion: 'On etcd 3.6.0 to 3.6.3, start a later patch version: a bug causes this error after a member is removed and added again.'

# Comments among commands. Tests carry out those that follow "on NAME:" (test/tools/hand-lines.ts).
recovery:
  # test/incidents/incident.ts recognizes this condition by "only ... lost:".
  ifLost: 'only if the members that are down cannot come back, because their data or hosts are lost:'
  ifNoneStarts: 'only if no other member can be started:'
  fromSnapshot: 'only if every member has lost its data, restore a snapshot (all writes since the snapshot are lost): {command}'
  splitBrain: 'never do this while the other members are running behind a network partition: you would get two clusters, each with writes that the other lacks'
  before: before you start
  newest: '{name} has the newest data of the members that respond. Writes that exist only on the other members will be lost'
  stop: stop etcd
  stopControlPlane: stop the control plane, if the host is reachable
  separateWal: if etcd has a --wal-dir, copy the data directory, put the WAL in the copy as member/wal, and use the copy as DATA-DIR below
  otherDirectories: copy the data directories of the other members to this host, where still readable, and add their paths to the restore command below
  moveData: stop etcd, and move away {itsData}
  unforce: stop etcd, and remove --force-new-cluster from its configuration
