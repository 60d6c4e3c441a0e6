# Quorum, the leader, replication lag, and recovery from lost quorum.
margin:
  lost: 'quorum is lost, so writes fail: {up} of {voters} voting members {up|is|are} available, and {quorum} are required'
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
  stale: '{member} still reports itself as the leader, although {leader} has been elected'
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
