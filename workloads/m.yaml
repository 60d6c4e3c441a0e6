# yaml-language-server: $schema=workload.schema.json
#
# The medium load of `etcdctl check perf`. etcd's hardware guide calls a cluster medium if it serves under 1,000
# requests per second. This workload sends only puts, and is meant for comparing hosts. To size etcd for a Kubernetes
# cluster, use kubernetes.yaml.
#
#   bench run m --target etcd
#
name: m
description: Sends 1,000 puts per second from 200 clients, like etcdctl check perf --load=m.

clients: 200
connections: 200 # one per client, as in etcdctl
keys:
  size: 256B # excludes the run's key prefix; without keys.count, every put writes a new key
values:
  size: 1KiB

phases:
  # The warm-up keeps the server's cold start and the load generator's JIT compilation out of the results.
  - name: warm-up
    warmUp: true
    arrival: { model: open, spacing: constant, rate: 1000 }
    duration: 2s
    mix: [{ op: put }]

  - name: load
    # Open loop: requests are sent on a schedule, and latency is measured from the scheduled time. A server stall
    # therefore counts against every request that it delays, as it would for real clients.
    arrival: { model: open, spacing: constant, rate: 1000 }
    duration: 60s
    mix: [{ op: put }]

# The same pass criteria as etcdctl check perf.
thresholds:
  minRate: 90%
  maxLatency: 500ms
  maxStddev: 100ms
  maxErrors: 0
