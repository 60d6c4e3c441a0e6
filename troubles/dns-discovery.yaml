told: the DNS SRV records for the cluster are missing, or do not include this member
why: With --discovery-srv, etcd looks up the SRV records _etcd-server-ssl._tcp and _etcd-server._tcp in that domain.
remedy: Run "dig SRV _etcd-server-ssl._tcp.DOMAIN" on that host. Each member needs a record whose hostname matches its --initial-advertise-peer-urls.
effect: does-not-start
log:
  follows:
    - couldn't resolve during SRV discovery (…)
    - failed to resolve during SRV discovery
  last-words:
    - cannot find local etcd member … in SRV records
    - error querying DNS SRV records
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:183","msg":"discovery failed","error":"error setting up initial cluster: cannot find local etcd member \"infra1\" in SRV records"}'
