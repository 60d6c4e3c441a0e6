# yaml-language-server: $schema=workload.schema.json
#
# Failure drill: a noisy neighbour writes to the disk that all members use, and syncs every write. Puts compete with the
# neighbour for the disk. Set --dir to a directory on the disk that you want to test.
#
#   bench run slow-disk --target etcd:3 --dir /var/lib/etcd
#   bench run slow-disk --set 'events[0].writes=200MiB/s'
#
name: slow-disk
description: Writes 50 MiB/s of unrelated data to the members' disk, while clients send 300 puts per second.

clients: 100
connections: 30
keys:
  size: 32B
values:
  size: 1KiB

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: open, rate: 300 }
    duration: 3s
  - name: drill
    arrival: { model: open, rate: 300 }
    duration: 35s

events:
  - { at: 10s, do: neighbour, writes: 50MiB/s, for: 15s }

thresholds:
  maxErrors: 1%
