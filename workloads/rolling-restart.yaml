# yaml-language-server: $schema=workload.schema.json
#
# Failure drill: each member is stopped gracefully and restarted in turn, the leader last, as in an upgrade. Clients
# that fail over to another member and retry should see no errors.
#
#   bench run rolling-restart
#   bench run rolling-restart --target etcd:5
#
name: rolling-restart
description: Restarts the members one at a time, ending with the leader, while clients send 300 requests per second (puts and reads).

clients: 100
connections: 30
keys:
  size: 32B
  count: 10000
values:
  size: 1KiB
repeatWrites: true # a retried put may be applied twice; etcd's clients leave such retries to the application

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: open, rate: 300 }
    duration: 3s
  - name: drill
    arrival: { model: open, rate: 300 }
    duration: 30s
    mix: [{ op: put }, { op: range }]

events:
  - { at: 5s, do: stop, member: each, for: 1s }

thresholds:
  maxErrors: 0
