told: the database has reached its quota, so etcd rejects writes
says: the database reached its quota[ {count} times], and all writes were rejected[ for {time} in total]
why: Old revisions and free pages also count toward the quota.
check: '"etcdctl alarm list" shows NOSPACE, and "etcdctl endpoint status --cluster -w table" shows the size of each database.'
remedy: 'Run "bench fix space": it checks what can be reclaimed, then compacts, defragments and disarms the alarm. {defrag-preconditions} If live keys fill the quota, delete some or raise --quota-backend-bytes.'
destructive: true
effect: no-writes
explains-if-coinciding:
  cluster: [heavy-writer]
observed-by: [alarms]
run:
  says: the database has reached its quota (NOSPACE alarm), and the server rejects writes
  remedy: 'Raise --quota-backend-bytes or write less data. To clear the alarm on your own cluster, run `bench fix space`.'
log:
  errors:
    - 'ALARM NOSPACE'
    - 'database space exceeded'
  follows:
    - /health error due to …
    - applying raft message exceeded backend quota
    - /health error; QGET failed … (status code …)
    - serving /health false due to an alarm
    - alarm disarmed
    - alarm raised
    - alarm … raised by peer …
    - message exceeded backend quota; raising alarm
error:
  - database space exceeded
examples:
  - 'Error: etcdserver: mvcc: database space exceeded'
client:
  messages:
    - 'alarm:NOSPACE'
    - 'Active Alarm(s): NOSPACE'
  examples:
    - '10.0.0.5:2379 is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE'
    - 'etcd: endpoint ([https://127.0.0.1:2379]) compact failed: etcdserver: mvcc: database space exceeded'
