# A nightly import writes as fast as the server answers.
clients: 8
values: { size: { p50: 1KiB, p99: 4KiB, max: 8KiB } }
phases:
  - name: import
    duration: 20s
    arrival: { model: closed }
    mix: [{ op: txn, puts: 2 }]
thresholds:
  minRate: 100
  maxStddev: 200ms
  maxP999: 1s
  maxErrors: 0
