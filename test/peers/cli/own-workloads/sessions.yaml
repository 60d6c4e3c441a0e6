# A web shop keeps its sessions in etcd, and reads its settings for each page.
parameters: { users: 600 }
clients: 40
prefixes:
  settings: { keys: { size: 30B, count: 50 }, values: { size: 2KiB }, preload: 50 }
  sessions: { keys: { size: 40B }, values: { size: 300B } }
phases:
  - name: shop
    duration: 20s
    mix:
      - { op: range, prefix: settings, rate: =users / 3 }
      - { op: put, prefix: sessions, rate: =users / 20, lease: { ttl: 30s } }
thresholds:
  minRate: 95%
  maxP50: 20ms
  maxP99: 200ms
  maxErrors: 0.1%
