# yaml-language-server: $schema=workload.schema.json
#
# Shows whether a second disk improves throughput. With two disks, the variants are: everything on the first disk, only
# the WAL on the second disk, and everything on the second disk. With one disk, the variants are etcd alone and etcd
# with a noisy neighbour that writes to the same disk.
#
#   bench run disk-placement --disk a=/var/lib/etcd --disk b=/mnt/nvme --target etcd
#   bench run disk-placement --disk a=/var/lib/etcd --target etcd
#
name: disk-placement
description: Compares disk layouts for the data directory and the WAL. Requires --disk NAME=DIR.

clients: 64
connections: 16
keys:
  size: 64B
values:
  size: 4KiB

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: closed }
    duration: 2s
    mix: [{ op: put }]

  - name: load
    # Closed loop: a faster disk shows up as higher throughput.
    arrival: { model: closed }
    duration: 12s
    mix: [{ op: put }]

# Each variant has one member. In production every member has its own disk, but here several members would share one.
variants:
  - { disks: 2, members: 1, data: 1 }
  - { disks: 2, members: 1, data: 1, wal: 2 }
  - { disks: 2, members: 1, data: 2 }
  - { disks: 1, members: 1, data: 1, name: alone }
  - { disks: 1, members: 1, data: 1, name: beside a neighbour, neighbour: { writes: 50MiB/s } }

rounds: 6
quick:
  rounds: 4
  set:
    phases[0].duration: 1s
    phases[1].duration: 4s
