told: etcd lacks permission to bind to its port
why: Ports below 1024 require root privileges.
remedy: Use a port above 1023, or run etcd as a user that may bind to this port.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - 'bind: permission denied'
examples:
  - '2026-03-01 10:00:00.000001 C | etcdmain: listen tcp 0.0.0.0:443: bind: permission denied'
