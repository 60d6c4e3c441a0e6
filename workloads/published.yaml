# yaml-language-server: $schema=workload.schema.json
#
# The seven loads of etcd's performance page (https://etcd.io/docs/v3.6/op-guide/performance/). Its figures are from
# etcd 3.2 on three separate hosts. Its commands write a single key, and so does this workload
# (https://github.com/etcd-io/etcd/discussions/15597). Here the key also has the run's prefix.
#
# In the order of the variants, the page reports 583, 44,341, 50,104, 1,353, 2,909, 141,578 and 185,758 requests per
# second. It used no TLS, and sent the load from a fourth host with 16 vCPUs. --ssh always uses mutual TLS, so for a like
# comparison, start a cluster without TLS yourself and use --endpoints.
#
#   bench run published --ssh h1,h2,h3 --load-from h4 --target etcd
#
name: published
description: Runs the seven loads of etcd's published performance tables.

clients: 1000
connections: 100
keys: { size: 8B, count: 1 }
values: { size: 256B }
preload: 1

phases:
  - name: load
    arrival: { model: closed }
    count: 100000

matrix: true
variants:
  - name: put, 1 client, leader
    set: { clients: 1, connections: 1, phases.0.count: 10000, spread: leader }
  - name: put, 1000 clients, leader
    set: { spread: leader }
  - name: put, 1000 clients
  - name: linearizable, 1 client
    set: { clients: 1, connections: 1, phases.0.count: 10000, phases.0.mix: [[{ op: range }]] }
  - name: serializable, 1 client
    set: { clients: 1, connections: 1, phases.0.count: 10000, phases.0.mix: [[{ op: range, serializable: true }]] }
  - name: linearizable, 1000 clients
    set: { phases.0.mix: [[{ op: range }]] }
  - name: serializable, 1000 clients
    set: { phases.0.mix: [[{ op: range, serializable: true }]] }

rounds: 3
quick:
  rounds: 1
