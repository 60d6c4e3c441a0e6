# The checks of `bench check --upgrade-to`. src/troubles/rule.ts says what the fields are.

upgrade-route:
  title: The members can be upgraded to this version in one step
  threshold: one minor version at a time, from a recent patch version
  warns: The check fails if the target version is older than the current version, or skips a minor version. It also fails if you must install a newer patch version first. It warns if that patch version is recommended but not required, or if the target version has a known bug.
  source: etcd's upgrade guides
  why: etcd does not support skipping a minor version, and only recent patch versions prepare the data for the next one.

stored-members:
  title: The stored member list matches the live one
  threshold: the same ids, learners and peer URLs
  warns: The check reports a problem if the member list stored in a database differs from the member list of the running cluster. Member IDs, learner status and peer URLs are compared.
  source: etcd issues 19557 and 20967
  why: etcd 3.6 reads the member list from the database. If that list has two learners, etcd 3.6 does not start. If it has removed members, they count as members again. If it has outdated peer URLs, etcd dials them after a later restart, which leaves the cluster without a leader.

replayed-log:
  title: The target version can replay the WAL
  threshold: no unsupported v2 API request since the last Raft snapshot
  warns: At startup, etcd replays the WAL entries that follow its last Raft snapshot. The check fails if these entries include a v2 API request that would crash the target version.
  source: etcd issue 20809; own
  why: At startup a member replays its WAL from the last Raft snapshot, and panics on an entry that it does not support.

v2-keys:
  title: No v2 keys are left
  threshold: none in the Raft snapshot
  warns: The check reports a problem if a member's Raft snapshot still contains keys, users or roles of the v2 API.
  source: etcd's upgrade guide for 3.6
  trouble: old-keys
  remedy: 'Find out which client wrote the keys, and migrate what is needed to the v3 API: no backup contains them. Then delete them through a 3.5 member with --enable-v2, and have each member write a Raft snapshot.'

upgrade-settings:
  title: The target version accepts the configuration
  threshold: no flag that it rejects, and no environment variable or configuration key that it ignores
  warns: The check fails if the target version would reject a flag. It warns if the target version would ignore an environment variable or a configuration key.
  source: etcd's upgrade guides
  why: etcd does not start with an unknown flag. It ignores an unknown environment variable or configuration key, so that setting is lost.
  remedy: Change these settings on each member when you replace its binary, and keep the old configuration for a rollback. A distribution updates the settings that it manages.

upgrade-users:
  title: No password can be lost between 3.4 and 3.5
  threshold: no users
  warns: The check warns if the cluster has users and a member runs etcd 3.4, because passwords can be lost during the upgrade to 3.5.
  source: etcd's upgrade guide for 3.5, which rules out a rolling upgrade with authentication enabled; own
  trouble: lost-passwords

upgrade-backup:
  title: A backup was saved just before the upgrade
  threshold: '{minutes} minutes'
  warns: The check warns if the backup given with `--backup` is missing or older than {minutes} minutes.
  limits: { minutes: 60 }
  why: Once all members are upgraded, restoring the backup may be the only way to roll back.
  remedy: Save a snapshot just before the upgrade. "bench fix upgrade" does this for you.
