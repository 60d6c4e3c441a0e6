told: a downgrade request was rejected
why: etcd downgrades only to the previous minor version, and only when all members run the same version.
remedy: Compare the versions with "etcdctl endpoint status --cluster -w table", and run "etcdctl downgrade validate VERSION" to see the reason. "etcdctl downgrade cancel" cancels a downgrade in progress.
effect: later
log:
  tells:
    - reject downgrade request
    - Cannot downgrade from cluster-version to downgrade-target
    - Cannot downgrade from minimal-server-version to downgrade-target
error:
  - 'etcdserver: invalid downgrade target version'
  - 'etcdserver: cluster has a downgrade job in progress'
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/v3_server.go:1255","msg":"reject downgrade request","error":"etcdserver: invalid downgrade target version"}'
