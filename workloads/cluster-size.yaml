# yaml-language-server: $schema=workload.schema.json
#
# Compares the throughput and fault tolerance of clusters of different sizes. All members share the CPUs and the disk of
# this host, so the measured cost of additional members is an upper bound.
#
#   bench run cluster-size --target etcd
#   bench run cluster-size --set 'variants[0].members=[3, 5, 7]'
#
name: cluster-size
description: Compares the maximum put throughput of clusters with 1, 3 and 5 members.

clients: 200
connections: 50
keys:
  size: 64B
values:
  size: 1KiB

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: closed }
    duration: 3s
    mix: [{ op: put }]

  - name: load
    # Closed loop: each client sends its next put as soon as the previous one completes. This measures maximum
    # throughput.
    arrival: { model: closed }
    duration: 15s
    mix: [{ op: put }]

variants:
  - members: [1, 3, 5]

rounds: 5 # the variants alternate, so changes in host performance affect all of them equally
quick:
  rounds: 3
  set:
    phases[0].duration: 1s
    phases[1].duration: 4s
