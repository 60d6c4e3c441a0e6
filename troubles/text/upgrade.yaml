# The sentences of `bench check --upgrade-to`. src/troubles/template.ts describes the syntax.
usage:
  noInput: --upgrade-to needs --endpoints, --backup or --config
  noInputFix: name the cluster, a snapshot or a configuration file
  severalBackups: --upgrade-to accepts only one --backup
  noVersion: the target version is missing
  badVersion: --{flag} {value} is not a supported etcd version
  versionFix: use --{flag} 3.6 or --{flag} 3.6.14; bench supports {first} to {last}
  localConfig: this host

verdict:
  headline: '{meaning}: {count} {count|member|members} of etcd {versions}'
  PASS: nothing blocks the upgrade to {to}
  WARNING: the upgrade to {to} has risks
  FAIL: do not upgrade to {to} yet
  partial: the checks that could run found nothing that blocks the upgrade to {to}
  done: all members already run {to}
  doneWithProblems: all members already run {to}, but the cluster needs attention
  snapshotsRead: the stored member list was read from {sources}; pass --backup to avoid this download
  listsUnread: 'the stored member list of {members} was not read and may differ: run "{command}" there'
  logsUnread: 'the WAL and Raft snapshot of {members} were not read: run "{command}" there too'

files:
  headline: '{meaning}; not checked: {areas} (add --endpoints to include them)'
  PASS: nothing in {files} blocks the upgrade to {to}
  INCONCLUSIVE: these files are not enough to determine whether the upgrade to {to} is safe
  tableTitle: Current versions
  health: cluster health
  # By the id of a skipped check.
  areas:
    upgrade-route: member versions
    stored-members: the member list
    replayed-log: the WAL
    v2-keys: v2 keys
    upgrade-users: authentication
    upgrade-settings: the configuration
  backupCluster: the cluster in {file}
  configuredEtcd: etcd in {file}
  noVersion: these files do not record the current etcd version
  noPatch: 'these files record only the minor version, {from}; {to} requires {from}.{patch} or later on every member'
  noBackup: no readable snapshot was given with --backup
  noDirectory: the WAL and the Raft snapshot are read only on a member's host, with --endpoints local
  notCompared: '{file} stores {count} {count|member|members} ({peerUrls}), but there is no live member list to compare with'
  learners: '{file} stores {count} {count|learner|learners} ({peerUrls}); etcd 3.5 can store a promoted member as a learner'
  sharedUrls: '{file} stores more than one member with the peer URL {peerUrls}'
  membersFix: Run this check with --endpoints. It compares the stored member list with the live one, and prints the repair.

route:
  noVersion: no member reports its version
  running: '{members} {members|runs|run} {versions}'
  done: '{running} already'
  pass: '{running} and can be upgraded to {to}'
  downgrade: '{running}, so {to} is a downgrade'
  downgradeWhy: An older version does not start in a cluster that has moved to a newer one, unless a downgrade is enabled.
  downgradeFix: Choose a newer version, or follow etcd's downgrade guide.
  skipsMinor: '{running}, more than one minor version behind {to}'
  patchRequired: '{running}, but {to} requires {version} first'
  patchAdvised: "{running}, but etcd's upgrade guide recommends {version}"
  orLater: '{minor}.{patch} or a later {minor}'
  laterStop: ', then to {stop}'
  stopsFix: Upgrade all members to {first}{later}. Run this check again before each step.
  advisedFix: >-
    {fix} If your distribution does not offer that version, continue once replayed-log and v2-keys pass on every member: these checks
    cover the same problems as the tools in {version}.
  knownBugFix: Upgrade to the latest {minor} instead of {to}.
  knownBug:
    '3.5': before 3.5.4, members can become inconsistent, or crash at startup with authentication enabled
    '3.6': before 3.6.4, a member can crash at startup if members were removed and added again

members:
  notRead: the stored member list was not requested
  pass: the stored member list matches the live one in {sources}
  differs: '{differences}; found in {sources}'
  promoted: '{members} {members|is stored as a learner|are stored as learners} but listed as voting'
  extra: '{count} stored {count|member is|members are} not in the live list: {members}'
  extraMember: '{id} at {peerUrls}'
  absent: '{members} {members|is|are} listed but not stored'
  moved: '{member} is stored with {stored} but listed with {listed}'
  databases: the {members|database|databases} of {members}
  snapshots: '{members|a snapshot|snapshots} of {members}'
  backupFix: 'If members were changed or restarted since the backup, run this check without --backup. Otherwise: {fix}'
  upgradeFix: >-
    Upgrade all members to 3.5.{advised} or a later 3.5. Then restart each member once more: when a member starts, its peers on
    3.5.{needed} or later correct their stored entry for it.
  restartFix: 'Restart each member: when a member starts, its peers on 3.5.{needed} or later correct their stored entry for it.'
  recheckFix: 'Do not restart any member yet. Run this check again: a membership change may have been in progress.'
  updateFix: Before any member restarts, update the stored peer URLs to match the live member list.

replay:
  notRead: "no member's WAL and Raft snapshot could be read: {reasons}"
  notReadFix: Run "{command}" as root on each member's host. That also checks for v2 keys.
  entries: '{entries} {entries|entry|entries} {since}'
  sinceStart: since the start of the WAL (no Raft snapshot yet)
  sinceSnapshot: since a Raft snapshot that is {age} old
  rejected: '{version} does not start on {members}'
  requests: the WAL has {requests} {since}
  reads: '{count} v2 API {count|read|reads} (in 3.4, or with --enable-v2, every GET /health is a v2 read)'
  writes: '{count} v2 API {count|write|writes}'
  own: '{count} internal v2 API {count|request|requests} (3.5 makes one at every start)'
  laterFix: Once all members run {version}, have each member write a Raft snapshot. Run this check again at that point to get the commands.
  disableV2: First remove --enable-v2 from every member that has it.
  fix: >-
    [{first} ]Have each member write a Raft snapshot before the upgrade. etcd does so every --snapshot-count entries, or immediately
    with these steps:

v2Keys:
  pass: no v2 keys on {members}
  rejected: 3.6 does not start with the Raft snapshot of {members}
  count: '{count} top-level v2 {count|key|keys}'

users:
  none: there are no users
  some: the cluster has users, and etcd does not support a rolling upgrade from 3.4 with authentication enabled
  comment: 'when all members run 3.5, for each user NAME that was added or changed during the upgrade:'

settings:
  notRead: no configuration was read
  notReadFix: Add --config with the unit, manifest or file that starts the members, or run this check on a member's host.
  pass: 'etcd {to} accepts every setting[; not read: {unread}]'
  rejected: '{setting} prevents {to} from starting: etcd expects {wants}'
  ignored: '{setting} is ignored by {to}[: use {successor}]'

backup:
  none: no backup was given with --backup
  age: '{file} is {age} old'
