told: etcd could not register its gRPC metrics, so the grpc_server_* metrics miss the requests of some listeners
why: Some 3.6 versions register these metrics once for each client listener, and only the first registration succeeds. Requests are not affected.
remedy: If you rely on the grpc_server_* metrics, upgrade to the latest patch version.
effect: none
log:
  tells:
    - 'etcdserver: failed to register grpc metrics'
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"v3rpc/grpc.go:52","msg":"etcdserver: failed to register grpc metrics","error":"duplicate metrics collector registration attempted"}'
