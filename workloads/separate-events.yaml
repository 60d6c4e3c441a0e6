# yaml-language-server: $schema=workload.schema.json
#
# Shows whether Kubernetes Events need an etcd cluster of their own (--etcd-servers-overrides of the API server). It
# measures the main cluster with and without a storm of Events, so it assumes that the other cluster has other hosts.
#
#   bench run separate-events --ssh h1,h2,h3 --target etcd --set nodes=500 --set eventsPerSec=1000
#
name: separate-events
description: Compares a storm of Kubernetes Events in the main etcd with Events in another etcd.

parameters:
  nodes: 100
  eventsPerSec: =nodes # an estimate for failing pods on every node; a rollout causes less than a tenth of that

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
      - &renew { op: update, prefix: leases, rate: =nodes / 10 }
      - &update { op: update, prefix: objects, rate: =nodes * 0.24 }
      - &read { op: range, prefix: objects, rate: =nodes / 10 }
      # The TTL is an hour in Kubernetes. Here it is short, so that Events also expire during the load.
      - { op: put, prefix: events, rate: =eventsPerSec, inTxn: true, lease: { ttl: 10s, keys: 1000 } }

  - name: load
    arrival: { model: open, spacing: poisson }
    duration: 30s
    mix: *mix

thresholds:
  minRate: 95%
  maxP99: 100ms
  maxErrors: 0.1%

variants:
  - name: Events in the same etcd
  - name: Events in another etcd
    fallback: true
    set: { phases.0.mix: &others [[*renew, *update, *read]], phases.1.mix: *others }

rounds: 3
quick:
  rounds: 2
  set:
    phases[1].duration: 8s
