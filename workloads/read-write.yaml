# yaml-language-server: $schema=workload.schema.json
#
# Compares two builds or clusters over the dimensions of etcd's tools/rw-heatmaps: value size, clients and the ratio of
# reads to writes. It has fewer points than that tool, and sends plain puts and reads of one key. That tool reads
# ranges of 100 out of 65,536 keys, over up to 2,048 connections, so this workload misses regressions in those.
#
#   bench run read-write --target etcd@/opt/old/etcd --target etcd@/opt/new/etcd
#
name: read-write
description: Measures throughput over value size, clients and read ratio, and draws heatmaps.

parameters:
  reads: 1 # per write

clients: 32
connections: 32
keys: { size: 256B, count: 1000 }
preload: 1000

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: closed }
    duration: 1s
    mix: &mix [{ op: put }, { op: range, weight: =reads }]

  - name: load
    arrival: { model: closed }
    duration: 5s
    mix: *mix

matrix: true
variants:
  - set: { values.size: [256B, 2KiB, 16KiB], clients: [32, 512], reads: [0.125, 8] }

rounds: 5
quick:
  rounds: 2
  set:
    phases[0].duration: 500ms
    phases[1].duration: 1s
