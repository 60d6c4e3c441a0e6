# Members with different data, and the CORRUPT alarm.
passed: equal at revision {revision}
compacted: a compaction ran during the comparison; try again

page:
  found: the database of {corrupt} has a corrupt page that can crash etcd at any read
  remedy: Do not restart {corrupt}. Bring back any absent member whose data is intact, and then replace {corrupt}. Otherwise stop the clients, save a snapshot of an intact member, and restore it.

# One side is provably right.
odd:
  hash: the data of {odd} differs from the other members' at revision {revision}
  revision: "the data of {odd} differs from the other members': after the same Raft entries it is at revision {revision}, not {expected}"
  replace: 'The other members form a quorum with equal data: replace {member}{isLeader|, after moving leadership to another member|}.'
  replaceLater: 'The other members form a quorum with equal data. Replace {member} once they have a leader: until then no member can be removed.'
  next: Then run this check again for the next member.
  upgrade: 'etcd 3.5.0 to 3.5.2 can corrupt its data when it is killed: upgrade.'

alarm:
  alone: '{alarm}, and there is nothing to compare: {member} is the only {hasLearners|voting member|member}'
  aloneRemedy: 'Save a snapshot, and verify its keys (bench check --backup FILE --contents). If they are correct, disarm the alarm. Otherwise restore the newest good backup: bench fix restore FILE.'
  ifCorrect: 'only after you have verified its data:'
  odd: Follow the advice of the corruption check. The data of {odd} differs from the rest, even if the alarm names another member.
  undecided: Follow the advice of the corruption check. It is not yet known which data is correct, and the alarm may name a healthy member.
  stale: "{alarm}, but the members' data is equal[ up to revision {revision}]: the alarm is stale"
  disarm: Disarm the alarm. No member needs to be replaced.
  oneDown: "{alarm}; {member} does not respond, and the other members' data is equal"
  start: Start {member} and check again. If it cannot be started, replace it.
  uncompared: "{alarm}, and the members' data has not been compared"
  compare: 'Compare the data first, with all members running, and as root if authentication is enabled. Do not replace a member before that: the alarm can name a healthy one.'

# Neither side is provably right.
undecided:
  silent: '{silent} {silent|serves|serve} no clients, and {silent|its|their} data differs from that of {others}'
  noQuorum: '{members} do not all have the same data, and no quorum of members with equal data was found'
  uncompared: '{members} do not all have the same data, and their keys could not be compared ({why})'
  sameKeys: the data of {first} differs from that of {others}, although they have the same keys
  ownKeys: 'the data of {first} differs from that of {others}: {counts}'
  manySides: 'the data of {members} differs, with {count} versions among them[: {pairs}]'
  pair: '{keys} {keys|key|keys} of {members} {keys|is|are} missing or older on {other}'
  count: '{keys} {keys|key is|keys are} newer or only on {members}[ ({prefixes})]'
  remedy: 'Do not remove, wipe or restore any member yet. {cause} Save one snapshot from each group of members that agree.[ Also copy the data directory of {silent}.] Inspect each file with "bench check --backup FILE --contents". {restore} Keep the other files, because they contain the data that is not restored.'
  restoreChosen: Then restore all members from the snapshot that has the keys you need.
  restoreFrom: Then restore all members from the snapshot of {member}, because the others have no keys.
  cause:
    unknown: 'Even a majority can have the wrong data. For example, members that lost their data and were restarted with --initial-cluster-state=new all have the same, incomplete data.'
    newCluster: '{many} appear to have lost their data, and formed a new cluster when they were started with --initial-cluster-state=new.'
    lostOrDeleted: Either {many} lost writes that remain on {few}, or {few} missed a deletion.
  copy: stop etcd, and copy {itsData}
  bump: clients have seen revision {revision}, so restore with --mark-compacted and a --bump-revision above that
  ifDecided: 'only after you have decided which snapshot is correct:'
