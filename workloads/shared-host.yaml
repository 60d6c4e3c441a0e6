# yaml-language-server: $schema=workload.schema.json
#
# Shows whether etcd can share its hosts with a busy control plane. A neighbour writes to the disk of every member, as
# image pulls and audit logs do. It does not compete for CPU or memory: to measure that, run on the control plane itself.
#
#   bench run shared-host --ssh h1,h2,h3 --disk root=/var/lib/etcd --target etcd --set nodes=500
#
name: shared-host
description: Compares etcd beside a busy control plane with etcd on its own. Requires --disk NAME=DIR.

parameters:
  nodes: 100

clients: 500
connections: 30

# The most frequent requests of kubernetes.yaml, which has the sources of the sizes and rates.
prefixes:
  leases: { keys: { size: 64B, count: =nodes }, values: { size: 470B }, preload: =nodes }
  objects: { keys: { size: 96B, count: =nodes }, values: { size: 6KiB }, preload: =nodes } # pods and their owners
  events: { keys: { size: 96B }, values: { size: 630B } }

phases:
  - name: warm-up
    warmUp: true
    duration: 2s
    mix: &mix
      - { op: update, prefix: leases, rate: =nodes / 10 }
      - { op: update, prefix: objects, rate: =nodes * 0.24 }
      - { op: range, prefix: objects, rate: =nodes / 10 }
      - { op: put, prefix: events, rate: =nodes * 0.075, inTxn: true, lease: { ttl: 60s, keys: 1000 } }

  - name: load
    arrival: { model: open, spacing: poisson }
    duration: 30s
    mix: *mix

thresholds:
  minRate: 95%
  maxP99: 100ms
  maxErrors: 0.1%

variants:
  - name: a shared disk
    data: 1
    neighbour: { writes: &writes 50MiB/s } # an estimate for an image pull
  - name: a low-priority neighbour
    fallback: true
    data: 1
    neighbour: { writes: *writes, ioClass: idle }
  - name: a dedicated disk
    fallback: true
    data: 1

rounds: 3
quick:
  rounds: 2
  set:
    phases[1].duration: 8s
