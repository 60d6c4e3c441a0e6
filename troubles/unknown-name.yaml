told: the hostname {what} does not resolve in DNS
why: etcd resolves the hostnames in its configuration at startup.
check: '"getent hosts NAME" on that host returns nothing.'
remedy: Resolve the hostname on that host with "getent hosts". In Kubernetes, set publishNotReadyAddresses on the members' Service.
effect: does-not-start
log:
  errors:
    - 'no such host'
    - 'lookup {what}: no such host'
    - 'lookup {what} …: no such host'
    - 'lookup {what} …server misbehaving'
    - 'lookup {what} on …i/o timeout'
    - 'lookup {what} on …connection refused'
    - 'lookup {what}: i/o timeout'
    - 'Temporary failure in name resolution'
  last-words:
    - no such host
    - 'lookup {what}: no such host'
    - 'lookup {what} …: no such host'
    - 'lookup {what} …server misbehaving'
    - 'lookup {what} …i/o timeout'
    - 'lookup {what}: i/o timeout'
  follows:
    - failed to parse URL Host while resolving URL
    - failed to resolve URL Host
    - failed to resolve URL Host; returning
    - failed resolving host … (…); retrying in …
    - could not resolve host …
    - could not parse url … during tcp resolving
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"failed to resolve http://infra1.example.com:2380: lookup infra1.example.com on 10.0.0.2:53: no such host"}'
  - '2026-03-01 10:00:00.000001 C | etcdmain: lookup infra1.example.com: no such host'
client:
  messages:
    - 'UnknownHostException: {what}:'
    - 'java.net.UnknownHostException'
    - 'Unable to resolve host {what}'
    - 'DNS resolution failed for {what}:'
    - 'DNS resolution failed'
    - 'Name or service not known'
    - 'host or service not provided, or not known'
    - 'could not be resolved (3: Host not found)'
    - 'failed to resolve host {what}:'
    - 'name resolver error: produced zero addresses'
  examples:
    - 'io.grpc.StatusRuntimeException: UNAVAILABLE: Unable to resolve host etcd-0'
    - "Warning! Request etcd endpoint 'http://etcd:2379/version' error, host or service not provided, or not known, retry time=1"
    - 'WARNING: failed to resolve host etcd1: [Errno -2] Name or service not known'
    - 'init with etcd failed: dial tcp: lookup etcd on 127.0.0.11:53: no such host'
