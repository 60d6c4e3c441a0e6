# yaml-language-server: $schema=workload.schema.json
#
# Measures the maximum throughput of linearizable single-key reads, for comparing hosts or builds. This workload has no
# thresholds.
#
#   bench run range-max --target etcd --duration 10s
#   bench run range-max --set 'phases[1].mix[0].serializable=true'
#
name: range-max
description: Measures the maximum throughput of linearizable single-key reads over 10,000 keys.

clients: 1000
connections: 100

keys:
  size: 256B
  count: 10000
  order: uniform
values:
  size: 1KiB

preload: 10000 # writes every key once, so that every read finds its key

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: closed }
    duration: 2s
    mix: [{ op: range }]

  - name: load
    arrival: { model: closed }
    duration: 60s
    # Reads are linearizable by default: the leader confirms its leadership with a quorum, so each read sees all
    # completed writes. With "serializable: true", the member responds immediately from its local data.
    mix: [{ op: range, span: key, serializable: false }]
