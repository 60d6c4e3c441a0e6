# yaml-language-server: $schema=workload.schema.json
#
# Failure drill: one watcher stops reading, like a client that hangs. Then another one starts 100,000 revisions behind,
# like a client that reconnects after a long outage. The report shows the latency of concurrent puts and the members'
# memory, before and during each lag.
#
#   bench run lagging-watcher
#   bench run lagging-watcher --set preload=500000 --set keys.count=500000
#
name: lagging-watcher
description: Stalls one watcher, then starts one 100,000 revisions behind, while clients send 300 puts per second.

# A lagging watcher delays only the clients of its own member, so all clients use that member.
spread: leader
clients: 100
connections: 30
keys:
  size: 32B
  count: 100000
# A stalled watcher lags only after about 1.3 MiB of events have filled the buffers, which takes 4 s at this size and rate.
values:
  size: 1KiB
# Each preloaded key is one revision of the history that the second watcher replays.
preload: 100000

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: open, rate: 300 }
    duration: 3s
  - name: drill
    arrival: { model: open, rate: 300 }
    duration: 42s

events:
  - { at: 6s, do: stall-watch, member: leader, for: 13s }
  - { at: 25s, do: replay-watch, member: leader, for: 15s }

thresholds:
  maxErrors: 1%
