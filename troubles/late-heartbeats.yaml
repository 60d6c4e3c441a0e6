told: etcd sent heartbeats late, or stalled briefly
why: A slow disk, CPU starvation or a paused VM delays heartbeats. If the delay exceeds the election timeout, the followers elect a new leader.
remedy: 'Check what else was running at that time, and check the disk: "bench check" on that host measures the CPU and the disk.'
effect: slow
symptom: true
log:
  tells:
    - failed to send out heartbeat on time (exceeded the … timeout for …, to …)
    - leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk
    - … A tick missed to fire. Node blocks too long!
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/raft.go:416","msg":"leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk","to":"91bc3c398fb3c146","heartbeat-interval":"100ms","expected-duration":"200ms","exceeded-duration":"2.87s"}'
