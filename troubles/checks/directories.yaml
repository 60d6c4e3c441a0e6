# The checks of data directories. src/troubles/rule.ts says what the fields are.

directory-majority:
  title: A majority of the members can start
  threshold: more than half of the voters, and they have all that any has committed
  warns: fewer than a majority can start, or they are older copies
  source: Raft
  trouble: no-majority
  effect: no-writes
  why: An acknowledged write is in the logs of a majority, and need not be in any other.
  remedy: If a quorum of members still has its data, start them, and do nothing else. Otherwise run "bench fix restore" with all the directories.
  remedies:
    outdated: Do not start them together, because the older ones can elect a leader that drops the newer writes. Use the current data of these members, or run "bench fix restore" with all the directories.

directory-history:
  title: The directories have one history
  threshold: one cluster, and the newest log has all that the others have committed
  warns: of two clusters, or with committed entries that differ
  source: Raft
  trouble: unequal-clusters
  effect: wrong-data
  why: Terms and indexes of two histories say nothing about which is newer.
  remedy: Keep all, and do not start them together. Find out which one your clients have used last, and leave the others out.

directory-whole:
  title: etcd can start on each directory
  threshold: the checksums of the log fit, the pages of the database are sound, and the two fit together
  warns: a log or a database is damaged or missing; fails if no database is left
  trouble: broken-data
  effect: thin-margin
  why: etcd does not start on it, or starts without some of its data.
  remedy: Keep it as it is. What is whole in it still counts.
  remedies:
    replace: Leave it stopped, and keep its data. When the others run, "bench fix replace" gives it theirs.
    backup: Keep them as they are. Restore the newest snapshot with "bench fix restore".
