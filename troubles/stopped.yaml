told: etcd is repeatedly stopped by an external signal
says: '{who} was stopped by an external signal {time} after each of {count} starts, most likely because of a failing probe; etcd itself did not fail'
why: Kubernetes probes and systemd stop a process that does not become ready in time.
remedy: '{outside}'
effect: ends
examples: []
