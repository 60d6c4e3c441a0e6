# Services register themselves, and 20 proxies must hear of it soon.
clients: 20
keys: { size: 60B, count: 200 }
values: { size: 500B }
preload: 200
watchers: { count: 20 }
phases:
  - { name: warm-up, warmUp: true, duration: 1s, mix: [{ op: update, rate: 20 }] }
  - name: rollout
    duration: 20s
    arrival: { model: open, spacing: poisson, rate: 100 }
    mix:
      - { op: update, weight: 4 }
      - { op: range, span: prefix, limit: 50, weight: 1 }
thresholds:
  maxEventP99: 250ms
  maxP90: 100ms
  maxLatency: 2s
