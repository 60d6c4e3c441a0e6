told: the port {what} is already in use, usually by another etcd
why: Two processes cannot listen on the same address and port.
check: '"ss -ltnp" shows the process that listens on the port.'
remedy: Find the process that uses the port with "ss -ltnp". Either stop that process, or configure different ports for this member.
effect: does-not-start
run:
  says: a port of {who} is already in use
  remedy: 'Repeat the run: it picks different ports.'
log:
  errors:
    - 'address already in use'
    - 'listen tcp… {what}: bind: address already in use'
  only-at-end: true
  last-words:
    - address already in use
    - 'listen tcp… {what}: bind: address already in use'
    - 'listen udp… {what}: bind: address already in use'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"listen tcp 10.0.0.5:2380: bind: address already in use"}'
client:
  messages:
    - 'ERROR Port-{what}]: Port 2379 is in use'
    - 'ERROR Port-{what}]: Port 2380 is in use'
    - 'Port 2379 is in use'
    - 'Port 2380 is in use'
  examples:
    - '[ERROR Port-2379]: Port 2379 is in use'
