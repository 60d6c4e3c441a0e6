told: too few etcd pods are running for a quorum
why: Without a quorum, the cluster accepts no writes, and the remaining pods fail their readiness probes.
remedy: Fix the pods that are not running, and keep their volumes. Writes resume once more than half of the members are running.
effect: no-writes
explains:
  cluster: [no-majority, no-leader]
caused-by:
  member: [any-does-not-start, any-ends, any-wrong-data, crash-loop, probe-restarts, pod-not-running]
examples: []
