# yaml-language-server: $schema=workload.schema.json
#
# The extra large load of `etcdctl check perf`. etcd's hardware guide calls a cluster extra large if it serves over
# 10,000 requests per second. This workload sends only puts, and is meant for comparing hosts. To size etcd for a
# Kubernetes cluster, use kubernetes.yaml.
#
#   bench run xl --target etcd
#
name: xl
description: Sends 15,000 puts per second from 1,000 clients, like etcdctl check perf --load=xl.

clients: 1000
# etcdctl opens one connection per client, but here ten clients share a connection. Without sharing, every put needs its
# own socket read and write on both sides, which doubles its CPU cost. A server that shares two cores with the load
# generator then becomes CPU-bound below this rate. Use --connections 1000 to match etcdctl exactly.
connections: 100
keys:
  size: 256B # excludes the run's key prefix; without keys.count, every put writes a new key
values:
  size: 1KiB

phases:
  # The warm-up keeps the server's cold start and the load generator's JIT compilation out of the results.
  - name: warm-up
    warmUp: true
    arrival: { model: open, spacing: constant, rate: 15000 }
    duration: 2s
    mix: [{ op: put }]

  - name: load
    # Open loop: requests are sent on a schedule, and latency is measured from the scheduled time. A server stall
    # therefore counts against every request that it delays, as it would for real clients.
    arrival: { model: open, spacing: constant, rate: 15000 }
    duration: 60s
    mix: [{ op: put }]

# The same pass criteria as etcdctl check perf.
thresholds:
  minRate: 90%
  maxLatency: 500ms
  maxStddev: 100ms
  maxErrors: 0
