name: light
description: Sends 5 puts per second, with no latency limit, because emulation is slow.
clients: 10
connections: 3
keys: { size: 32B }
values: { size: 256B }
phases:
  - name: warm-up
    warmUp: true
    arrival: { model: open, spacing: constant, rate: 2 }
    duration: 10s
    mix: [{ op: put }]
  - name: load
    arrival: { model: open, spacing: constant, rate: 5 }
    duration: 21s # a shorter run recommends no hardware
    mix: [{ op: put }]
thresholds:
  maxErrors: 0
