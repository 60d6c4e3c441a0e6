told: systemd stopped etcd because it did not become ready within the start timeout
why: With Type=notify, etcd reports readiness only once the cluster has a quorum. The first member of a new cluster waits for the others.
remedy: Start all members at about the same time, and check that they reach each other on the peer port. For a large database, raise TimeoutStartSec=.
effect: does-not-start
error:
  - 'start operation timed out'
examples:
  - 'etcd.service: start operation timed out. Terminating.'
