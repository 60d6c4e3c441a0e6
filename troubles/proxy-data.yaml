told: the data directory contains v2 proxy data, which this version does not support, or both proxy and member data
why: The v2 proxy kept a proxy directory next to the member directory. etcd 3.6 removed the v2 proxy.
remedy: To run a member, move the proxy directory out of the data directory, and keep the member directory. To run a proxy, use "etcd grpc-proxy start" or "bench grpc-proxy".
effect: does-not-start
log:
  last-words:
    - invalid datadir. Both member and proxy directories exist.
    - invalid datadir; both member and proxy directories exist
    - v2 http proxy has already been deprecated in 3.6
  only-at-end: true
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:224","msg":"invalid datadir; both member and proxy directories exist"}'
