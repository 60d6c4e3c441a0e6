told: etcd rejected requests because its apply backlog is too large
why: More than 5,000 committed entries are waiting to be applied. The disk or the CPU is too slow for the load.
remedy: Run "bench check --endpoints ..." to find the bottleneck, and add --traffic to find the heaviest writers.
effect: no-writes
run:
  says: more than 5,000 requests were waiting to be applied, and the server rejected new ones
  remedy: Lower the rate or --clients. Slow backend commits make requests queue up.
error:
  - 'etcdserver: too many requests'
log:
  follows:
    - '… appending new entries to log would exceed uncommitted entry size limit; dropping proposal'
  errors:
    - 'etcdserver: too many requests'
examples:
  - 'Error: etcdserver: too many requests'
