# yaml-language-server: $schema=workload.schema.json
#
# Measures how one slow disk affects a five-member cluster, first on a follower and then on the leader. Pass the fast
# disk first and the slow disk second.
#
#   bench run one-slow-disk --disk fast=/var/lib/etcd --disk slow=/mnt/hdd --target etcd
#
name: one-slow-disk
description: Measures the effect of one slow disk on a five-member cluster. Requires two --disk NAME=DIR flags.

clients: 100
connections: 25
keys:
  size: 64B
values:
  size: 1KiB

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: closed }
    duration: 2s
    mix: [{ op: put }]

  - name: load
    # Closed loop: delays caused by the slow member show up as lower throughput.
    arrival: { model: closed }
    duration: 12s
    mix: [{ op: put }]

# A member needs a snapshot if it lags by more than 5,000 entries when its peers compact their Raft logs. By default,
# etcd 3.4 and 3.5 compact the Raft log every 100,000 entries, which a short run does not reach. These variants use
# 10,000, the default of newer versions.
variants:
  - { name: equal disks, disks: 2, members: 5, data: 1, leader: 1, flags: &flags { snapshot-count: 10000 } }
  - { name: a follower on the slow disk, disks: 2, members: 5, memberDisks: [1, 1, 1, 1, 2], leader: 1, flags: *flags }
  - { name: the leader on the slow disk, disks: 2, members: 5, memberDisks: [1, 1, 1, 1, 2], leader: 5, flags: *flags }

rounds: 6
quick:
  rounds: 4
  set:
    phases[0].duration: 1s
    phases[1].duration: 4s
