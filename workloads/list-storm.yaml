# yaml-language-server: $schema=workload.schema.json
#
# Failure drill: several clients read all keys in a loop, like controllers that relist after losing their watch. The
# report shows the effect on concurrent puts.
#
#   bench run list-storm
#   bench run list-storm --set preload=50000 --set keys.count=50000 --set 'events[0].readers=20'
#
name: list-storm
description: Runs 6 clients that list 10,000 keys of 1 KiB in a loop, while clients send 300 puts per second.

clients: 100
connections: 30
keys:
  size: 32B
  count: 10000
values:
  size: 1KiB
preload: 10000

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: open, rate: 300 }
    duration: 3s
  - name: drill
    arrival: { model: open, rate: 300 }
    duration: 35s

events:
  - { at: 10s, do: list, readers: 6, for: 15s }

thresholds:
  maxErrors: 1%
