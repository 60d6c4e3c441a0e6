told: the listen address {what} does not belong to the host
why: etcd can bind only to the addresses of local network interfaces, which excludes load balancer and NAT addresses.
check: '"ip addr" lists the addresses of the host.'
remedy: Use a local address, or 0.0.0.0, in --listen-peer-urls and --listen-client-urls. Peers and clients connect to the advertised URLs.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - cannot assign requested address
    - 'listen tcp… {what}: bind: cannot assign requested address'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"listen tcp 192.0.2.5:2380: bind: cannot assign requested address"}'
