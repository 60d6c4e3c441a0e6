# yaml-language-server: $schema=workload.schema.json
#
# Models an application that sends reads, writes, deletes and transactions, mostly to a few hot keys. The rate ramps
# from 200 to 2,000 requests per second. In the report's timeline, look for the rate at which latency starts to rise. If
# latency stays flat, use the second command to ramp higher.
#
#   bench run mixed --target etcd
#   bench run mixed --target etcd --rate '{from: 200, to: 10000}'
#
name: mixed
description: Sends reads, puts, deletes and transactions, mostly to a few hot keys. The rate rises from 200 to 2,000 requests per second.

clients: 200
connections: 50
seed: 20 # the same seed sends the same requests at the same times; change it for a different sample

keys:
  size: { min: 32B, max: 256B } # each key keeps its size for the whole run
  count: 100000
  # With theta 0.99 (the YCSB default), nearly a quarter of the requests go to 10 of the 100,000 keys. Hot keys help
  # caches, but cause contention wherever work on one key is serialized.
  order: zipfian
  theta: 0.99
values:
  size: { min: 100B, max: 2KiB }

preload: 20000 # a fifth of the keys exist at the start, so some reads find no key, as in production

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: open, spacing: poisson, rate: 200 }
    duration: 5s
    mix: [{ op: range, weight: 3 }, { op: put }]

  - name: ramp
    # Poisson arrivals model many independent users. Requests arrive in bursts, which constant spacing never tests.
    arrival: { model: open, spacing: poisson, rate: { from: 200, to: 2000 } }
    duration: 60s
    mix: # weights, not percentages: 10 + 5 + 1 + 1 + 1
      - { op: range, weight: 10 }
      - { op: put, weight: 5 }
      - { op: delete, weight: 1 }
      - { op: txn, weight: 1, puts: 3 } # compares the version of one key, then writes three keys atomically
      - { op: range, weight: 1, span: prefix, limit: 100, serializable: true } # the first page of a listing

thresholds:
  maxP99: 50ms
  maxErrors: 0.1%
