# The sentences about data directories, for `bench check` and `bench fix restore`. src/troubles/template.ts describes the syntax.
verdict:
  startOne: 'start {members} as it is: no restore is needed'
  startAll: 'start {members} as they are, while etcd is stopped on any other member: no restore is needed'
  best: '{member} has the best data: {reach}'
  bestDatabase: 'the database of {member} has the best data: revision {revision}'
  apart: cannot determine which directory has the correct data
  none: 'do not start etcd on this data: the database is corrupt or missing'
  newest: '{member} has the newest data: {reach}'
  neverForce: 'do not start any of them with --force-new-cluster: it can drop the newest writes'

table:
  title: Data directories
  nothing: nothing

reach: revision {revision}[, and {more} more {more|write|writes} in its WAL]
writes: '{writes} {writes|write|writes}'
atLeastWrites: at least {writes} {writes|write|writes}
# Nothing in a directory records when it was copied.
unlessOlder: this assumes that the directories are the members' latest data, not older copies
uncheckedValues: the database has no data checksums, so some corruption cannot be detected

integrity:
  pass: the WAL and the database are readable and consistent
  cannotStart: '{member} is not safe to start: {fault}'
  wal: 'its WAL is unusable: {why}'
  database: 'its database is unusable: {why}'
  corruptMeta: 'one database meta page of {member} is corrupt: etcd uses the other one, and replays the WAL'
  tornWal: 'the WAL of {member} ends with a torn write, which etcd discards; unless the disk lost synced data, this member never acknowledged that write'

history:
  pass: the newest WAL contains every entry that the others have committed
  single: fewer than two WALs to compare
  clusters: '{members} belong to different clusters'
  histories: '{members} have diverged, as after a restore or --force-new-cluster: each may have writes that the other lacks'

quorum:
  noChoice: no directory could be chosen
  count: '{able} of {voters} {voters|member|members} can start[ from these directories; {proof}]'
  proven: the WALs of a quorum prove that no acknowledged write is missing; {caveat}
  lacks: the best directory lacks {writes} from the WAL of {member}, which may have been acknowledged
  outdated: 'acknowledged writes may be missing: {members} must be older copies'
  noWal: "acknowledged writes may be missing: no WAL shows the cluster's last commit"
  noQuorum: 'acknowledged writes may be missing: only intact WALs from a quorum ({quorum} of {voters}) can rule that out'
