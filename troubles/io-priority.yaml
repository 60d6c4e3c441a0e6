told: etcd runs with a low I/O priority
why: WAL writes queue behind all other disk I/O, which delays heartbeats.
remedy: 'As root, raise the I/O priority of every etcd thread: "ionice -p PID" alone changes only one thread. In a systemd unit, set IOSchedulingClass=best-effort and IOSchedulingPriority=0.'
effect: slow
examples: []
