# yaml-language-server: $schema=workload.schema.json
#
# Shows whether mass lease expiry slows down writes. Service registries, locks and sessions attach each key to its own
# lease. If their clients or the network are down for longer than the TTL, all leases expire within seconds. Each expiry
# is a write.
#
#   bench run lease-storm --target etcd:3
#   bench run lease-storm --set sessions=30000 --target etcd:3
#   bench run lease-storm --set keysPerLease=10000 --target etcd:3
#
name: lease-storm
description: Measures put latency while thousands of leases expire within a few seconds.

parameters:
  sessions: 10000
  keysPerLease: 1 # all keys of a lease are deleted in one write, which blocks other writes
  putsPerSec: 300

clients: 200
connections: 20

prefixes:
  sessions:
    keys: { size: 64B }
    values: { size: 200B }

keys: { size: 64B, count: 10000 }
values: { size: 1KiB }

phases:
  - name: sessions begin
    warmUp: true
    arrival: { model: open, rate: =sessions / 10 }
    duration: 10s
    mix: [{ op: put, prefix: sessions, lease: { ttl: 20s, keys: =keysPerLease } }]

  - name: quiet
    arrival: { model: open, rate: =putsPerSec }
    duration: 8s

  # etcd revokes at most 1,000 expired leases per second, so this phase needs one second per 1,000 leases.
  - name: sessions end
    arrival: { model: open, rate: =putsPerSec }
    duration: 30s

thresholds:
  maxP99: 100ms # as in kubernetes.yaml
  maxErrors: 0
