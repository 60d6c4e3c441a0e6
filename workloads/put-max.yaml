# yaml-language-server: $schema=workload.schema.json
#
# Measures maximum put throughput, for comparing disks, hosts or builds. This workload has no thresholds.
#
#   bench run put-max --target etcd --rounds 3 --duration 10s
#   bench run put-max --endpoints http://10.0.0.1:2379 --max-bytes 1GiB
#
name: put-max
description: Measures maximum put throughput with 1,000 clients on 100 connections.

clients: 1000
connections: 100 # ten clients share a connection, so per-connection overhead does not dominate

keys:
  size: 256B
values:
  size: 1KiB

phases:
  # The warm-up keeps cold-start costs (opening files, growing memory maps, JIT compilation) out of the results.
  - name: warm-up
    warmUp: true
    arrival: { model: closed }
    duration: 2s

  - name: load
    # Closed loop: each client sends its next put as soon as the previous one completes, and latency is measured from
    # the send. By Little's law, the mean latency is about 1,000 clients divided by the throughput. To measure latency
    # below saturation, use an open loop.
    arrival: { model: closed }
    duration: 20s # at 130,000 puts per second, a longer run would fill the 8 GiB quota of a --target server
    mix: [{ op: put }]
