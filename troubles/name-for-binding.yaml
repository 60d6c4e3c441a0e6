told: a listen URL contains a hostname, but etcd requires an IP address
why: A hostname can resolve to several addresses, or to another host.
remedy: Use an IP address, such as 0.0.0.0, in --listen-peer-urls and --listen-client-urls. The advertised URLs may use hostnames.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - expected IP in URL for binding
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:74","msg":"failed to verify flags","error":"expected IP in URL for binding (https://infra1.example.com:2380)"}'
