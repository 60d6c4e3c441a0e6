# yaml-language-server: $schema=workload.schema.json
#
# Failure drill: the leader is partitioned from its peers while clients can still reach it. The peers elect a new
# leader, and the old leader must stop accepting writes. The report shows how long writes were unavailable, and whether
# any acknowledged write was lost.
#
#   bench run partition
#   bench run partition --target etcd:5
#   bench run partition --set 'events[0].direction=outgoing'
#
name: partition
description: Partitions the leader of a three-member cluster from its peers, while clients send 300 puts per second.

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
    duration: 60s

events:
  # The links go silent, as when a switch fails. Both sides detect the partition only through timeouts.
  - { at: 5s, do: cut, member: leader, for: 10s }
  # Connections are refused, as by a firewall. This event waits until all members have caught up, which can take many
  # seconds. Partitioning another member before then would stop all writes.
  - { after: stable, do: cut, member: leader, for: 10s, reset: true }

# A third of the clients use the partitioned member, and their requests fail until it has a leader again. That is 11% of
# all requests, and the elections add a few more. A lost write fails the run regardless of these thresholds.
thresholds:
  maxErrors: 18%
