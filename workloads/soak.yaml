# yaml-language-server: $schema=workload.schema.json
#
# Holds a database of a chosen size under a steady load, with the maintenance of a production cluster. The report shows
# what each operation costs clients, and any step or drift, such as a cloud volume whose burst credits run out.
# Ctrl-C gives the report so far.
#
#   bench run soak --target etcd:3
#   bench run soak --target etcd --set megabytes=8000 --duration 8h
#
name: soak
description: Runs a steady load for two hours, with periodic compaction, snapshots and defragmentation.

parameters:
  megabytes: 1000 # of live data; the history between two compactions adds to it
  writesPerSec: 200
  readsPerSec: 200
  compactionSeconds: 300 # as the Kubernetes API server does

clients: 500
connections: 30
timeout: 5m # requests wait for a defragmentation, so that its whole cost is measured
keys: { size: 64B, count: =megabytes * 250 }
values: { size: 3900B } # with its key, a record fills one page of 4 KiB
preload: =megabytes * 250

flags:
  quota-backend-bytes: =megabytes * 4000000 + 8589934592

# These intervals rarely coincide with each other or with a compaction, so that each cost is measured alone.
maintenance:
  snapshot: 17m
  defragment: 47m

phases:
  - name: warm-up
    warmUp: true
    duration: 5s
    mix: &mix
      - { op: compact, rate: =1 / compactionSeconds, keep: 1000 }
      - { op: put, rate: =writesPerSec }
      - { op: range, rate: =readsPerSec }

  - name: load
    duration: 2h
    mix: *mix

quick:
  set:
    megabytes: 100
    compactionSeconds: 25
    maintenance: { snapshot: 40s, defragment: 85s }
    phases[1].duration: 2m

# A member serves nothing while it is defragmented, so the limit is on the p90 and not on the p99.
thresholds:
  minRate: 95%
  maxP90: 100ms
  maxErrors: 0.1%
