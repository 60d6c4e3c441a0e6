# yaml-language-server: $schema=workload.schema.json
#
# Finds the highest put rate at which a cluster meets a latency goal. bench runs short trials at different rates, and
# then confirms the highest passing rate with a full-length run.
#
#   bench run capacity --target etcd:3
#   bench run capacity --set goal.p99=50ms --endpoints https://10.0.0.5:2379 --max-bytes 2GB
#
name: capacity
description: Finds the highest put rate at which p99 latency stays below 100 ms.

clients: 1000
connections: 100
keys:
  size: 64B
values:
  size: 1KiB

goal:
  p99: 100ms
  errors: 0.1%
  probe: 5s # length of the trial at each rate

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: open, rate: 1000 } # the search replaces the rates of both phases
    duration: 3s
  - name: load
    arrival: { model: open, rate: 1000 }
    duration: 60s

quick:
  set:
    goal.probe: 3s
    phases[1].duration: 20s
