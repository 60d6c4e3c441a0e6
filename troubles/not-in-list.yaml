told: the member cannot join, because it is missing from the cluster's member list or listed with other URLs
why: A joining member fetches the member list from its peers, and that list must match --initial-cluster.
check: '"etcdctl member list" on another member shows no entry with its peer URL.'
remedy: Add the member first with "etcdctl member add --learner". Start it with the --initial-cluster that this command prints, and with --initial-cluster-state=existing. Promote it once it has caught up. Compare the peer URLs with "etcdctl member list".
destructive: true
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - member count is unequal
    - unmatched member while checking PeerURLs
    - 'PeerURLs: no match found for existing member'
    - error validating peerURLs
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"error validating peerURLs {ClusterID:7cf6a1d6ba45cc97 Members:[&{ID:8211f1d0f64f3269 RaftAttributes:{PeerURLs:[https://10.0.0.5:2380] IsLearner:false} Attributes:{Name:infra1 ClientURLs:[https://10.0.0.5:2379]}}] RemovedMemberIDs:[]}: member count is unequal"}'
  - 'etcdserver: assign ids error: unmatched member while checking PeerURLs'
