# yaml-language-server: $schema=workload.schema.json
#
# The rehearsal of an upgrade: the program is replaced member by member, the leader last, and then the way back is tried. With
# --data the members begin with copies of your data directories, in a network of their own (docs/upgrade.md).
#
#   bench run upgrade --target etcd@/opt/etcd-3.5.21/etcd --to /opt/etcd-3.6.14/etcd
#   bench run upgrade --target etcd@/opt/old/etcd --to /opt/new/etcd \
#     --data infra1=/copy/infra1 --data infra2=/copy/infra2 --data infra3=/copy/infra3
#
name: upgrade
description: 200 puts and reads per second, with watchers and leases, while each member gets the program of --to.

clients: 100
connections: 30
keys:
  size: 32B # every put writes a new key, so that each lost one is missed
values:
  size: 256B
prefixes:
  settings:
    keys: { size: 32B, count: 100 }
    values: { size: 1KiB }
    preload: 100
repeatWrites: true # a put may be done twice; etcd's own clients leave that to the application
watchers: { count: 6, streams: 6 }

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: open, rate: 200 }
    duration: 2s
  - name: rehearsal
    arrival: { model: open, rate: 200 }
    duration: 10m # at most: it ends with the rehearsal
    mix: [{ op: put }, { op: range, prefix: settings }]

events:
  - { at: 5s, do: stop, member: each, with: new, endsLoad: true }

thresholds:
  maxErrors: 1% # a request that a leader has taken just before its end may time out
