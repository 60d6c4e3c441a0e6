# The checks of data directories. src/troubles/rule.ts says what the fields are.

directory-majority:
  title: A quorum of members can start
  threshold: more than half of the voting members, with every committed entry
  warns: The check warns if too few of the given data directories are usable to start a quorum of members. It also warns if some directories are outdated copies.
  source: Raft
  trouble: no-majority
  effect: no-writes
  why: etcd acknowledges a write once a quorum of members has it in their WALs, so the other members may lack that write.
  remedy: If a quorum of members still have their data, stop the others, and start only those. Otherwise run "bench fix restore" with all the directories.
  remedies:
    outdated: 'Do not start these directories together: the older copies can elect a leader that drops the newer writes. Use the current data of these members, or run "bench fix restore" with all the directories.'

directory-history:
  title: The directories share one history
  threshold: one cluster, and the newest WAL has every entry that the others have committed
  warns: The check warns if the data directories are from different clusters, or contain conflicting committed Raft entries.
  source: Raft
  trouble: unequal-clusters
  effect: wrong-data
  why: Once members have diverged, their Raft terms and indexes no longer show which data is newer.
  remedy: Keep all directories, and do not start them together. Find out which one your clients used last, and leave out the others.

directory-whole:
  title: etcd can start from each directory
  threshold: the WAL checksums match, the database pages are intact, and the two are consistent
  warns: The check warns if the WAL or the database in a data directory is corrupt or missing. It fails if no directory has a usable database.
  trouble: broken-data
  effect: thin-margin
  why: etcd does not start from this directory, or starts with data missing.
  remedy: Keep the directory unchanged. Its intact parts are still taken into account.
  remedies:
    replace: Leave this member stopped, and keep its data. Before you start the others, check with this command that they have its writes. Then rebuild it with "bench fix replace".
    backup: Copy the directory first, because etcd can overwrite pages that still contain keys. If the other members have quorum, rebuild this one with "bench fix replace". Otherwise pass their directories, or else the newest snapshot, to "bench fix restore". If no healthy member has the data, "bench fix salvage DIR --out FILE" recovers the keys of this one.
