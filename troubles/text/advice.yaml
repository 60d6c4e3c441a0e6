# The repairs that can discard data. src/checks/advice/plan.ts chooses one by the state of the cluster.

# A member that starts empty while it can still vote can lose acknowledged writes for the whole cluster.
replace: >-
  If its data remains unusable, check that the other members have a quorum and still store the cluster's data ("bench check --endpoints ...").
  Only then run "bench fix replace". Never start a member with an empty data directory before it was removed from the cluster.
noRollback: 'Do not roll the cluster back to a backup: enough other members are running.'
withoutQuorum: Keep every data directory, and do not remove or replace a member until the cluster has quorum.
lastResort: Only if {hasPeers|the|there is no other member, or the} quorum is permanently lost, run "bench fix restore" on a copy of each data directory, or on a backup.

# A member that started on an empty directory can log that it is the only voter.
onlyMember: 'The log shows a single-member cluster. If there are other members, do not continue: check them with "bench check --endpoints ...".'
# An intact database lacks only the last seconds of writes, but the log cannot prove that it is intact.
restoreDirectory: >-
  Verify the database with "bench check DATA-DIR". If it is intact and newer than your latest backup, run "bench fix restore DATA-DIR".
  Otherwise try "bench fix salvage DATA-DIR --out FILE", or restore the backup ("bench fix restore FILE").
restoreBackup: 'If the database remains unusable, recover its keys with "bench fix salvage DATA-DIR --out FILE". Restore that file or your latest backup: "bench fix restore FILE".'
restoreQuorum: >-
  Run "bench fix restore" only if most members have lost their data. That command prints the steps to recover from the remaining data directories or from a snapshot.

rejoin: >-
  To rejoin the member, first check that the other members have a quorum, and that they still store the cluster's data ("bench check --endpoints ...").
  "bench fix replace" with --ssh compares the data, and runs these steps for you.
  (1) Stop the member, move away {itsData}, and keep what you moved. (2) Run "etcdctl member add --learner", after "member remove" if it is still listed.
  (3) Start the member with --initial-cluster-state=existing and the --initial-cluster value that step 2 printed.
  (4) Once it has caught up, run "etcdctl member promote".

join: Only if the other members have all your data, stop the member, move away {itsData}, and keep what you moved. Then start the member with --initial-cluster-state=existing, and with all members in --initial-cluster.

# A rolling update could restart a healthy pod while this one is down. A new voter would count toward the quorum before it runs.
statefulSet:
  intro: 'To rejoin the pod, follow the procedure of its chart or operator. If there is none, confirm that the other members have your data, and then:'
  remove: 'Run "etcdctl member remove {id}" in a healthy pod.'
  add: 'Run "etcdctl member add {name} --learner --peer-urls={peerUrls}" in a healthy pod.'
  flags: In the StatefulSet, set updateStrategy to OnDelete, --initial-cluster-state to existing, and --initial-cluster to all members.
  claim: "Set the reclaim policy of the pod's volume to Retain. Delete its claim and the pod, so that the pod gets a new, empty volume."
  # With authentication enabled, a promotion through a follower times out on etcd 3.6.4.
  promote: Run "etcdctl member promote" with the new ID in the leader's pod.

managed:
  staticPod: 'If this is a Kubernetes static pod ({distributions}), delete nothing, and run "bench check --all --endpoints ..." for the procedure of that distribution. For a standalone etcd: {standalone}'
  withCommands: This etcd is managed by {name}. Delete nothing yet. {danger} Run "bench check --all --endpoints ...", which prints the commands. See {source}
  byVendor: This etcd is managed by {name}. Delete nothing yet. {danger} Run "bench check --all --endpoints ...", which prints the vendor's documented procedure and its known pitfalls. See {source}

# What src/checks/advice/workable-steps.ts puts in place of a step that cannot work.
unworkable:
  quorumFirst: Restore the quorum first, because the following steps need it.
  missingFlag: 'The usual next step needs {flag}, which etcd {versions} does not have.'
  thisHost: on this host
  nothingLeft: Add --all to see what this check measured on each member.
