# yaml-language-server: $schema=workload.schema.json
#
# Models service discovery, controllers and caches, where many clients watch the same keys. Every change goes to every
# watcher, so 100 puts per second produce 100,000 watch events per second.
#
#   bench run watch-fanout --target etcd
#   bench run watch-fanout --target etcd --set watchers.count=200 --rate 500
#
name: watch-fanout
description: Sends 100 puts per second to a prefix that 1,000 clients watch over 100 connections.

clients: 100
connections: 10

keys:
  size: 64B
  count: 10000
values:
  size: 256B

watchers:
  count: 1000
  streams: 100 # each stream has its own connection and ten watches

phases:
  - name: warm-up
    warmUp: true
    arrival: { model: open, rate: 100 }
    duration: 3s

  - name: load
    arrival: { model: open, rate: 100 }
    duration: 30s

thresholds:
  maxEventP99: 200ms # from the scheduled time of a put until a watcher receives the event
  maxErrors: 0
