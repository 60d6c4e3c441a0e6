# yaml-language-server: $schema=workload.schema.json
#
# Failure drill: network latency is added first to a follower and then to the leader. A write waits only for the fastest
# quorum, so one slow follower does not delay it. A slow leader adds a round trip to every write.
#
#   bench run slow-member
#   bench run slow-member --set 'events[1].by=200ms'
#
name: slow-member
description: Adds 50 ms of network delay to a follower, then to the leader, while clients send 300 puts per second.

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
    duration: 40s

events:
  - { at: 5s, do: slow, member: follower, by: 50ms, for: 10s }
  - { at: 22s, do: slow, member: leader, by: 50ms, for: 10s }

thresholds:
  maxErrors: 1%
