# yaml-language-server: $schema=workload.schema.json
#
# Failure drill: the leader is killed, then paused, and finally stopped gracefully, as in an upgrade. The report shows
# how long writes were unavailable, how many requests were affected, and whether any acknowledged write was lost.
#
#   bench run leader-loss
#   bench run leader-loss --target etcd:3
#
name: leader-loss
description: Kills, pauses and stops the leader of a three-member cluster, while clients send 300 puts per second.

# During an election, requests wait until they time out. With fewer clients, all clients would soon be blocked, and the
# measured write outage would be longer than the real one.
clients: 1000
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
    duration: 50s

events:
  - { at: 5s, do: kill, member: leader, for: 5s }
  - { at: 20s, do: pause, member: leader, for: 5s }
  - { at: 35s, do: stop, member: leader, for: 5s }

# An election takes one to two election timeouts (1 s each by default), and writes wait for it. Writes in flight to the
# old leader fail, because their outcome is unknown. A lost write fails the run regardless of these thresholds.
thresholds:
  maxErrors: 10%
