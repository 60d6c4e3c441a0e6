told: its database is as large as its quota allows, and it refuses writes
says: 'the database was [{count} times ]as large as its quota allows, and all writes were refused[, for {time} in all]'
why: Old revisions and free pages count, too.
check: '"etcdctl alarm list" has NOSPACE, and "etcdctl endpoint status --cluster -w table" the size of each database.'
remedy: 'Run "bench fix space": it checks what can be reclaimed, then compacts, defragments and disarms the alarm. {defrag-preconditions} If live keys fill the quota, delete some or raise --quota-backend-bytes.'
effect: no-writes
run:
  says: the database has reached its space quota (alarm NOSPACE), and takes no more writes
  remedy: 'Raise --quota-backend-bytes or write less data. To clear the alarm on your own cluster, run `bench fix space`.'
log:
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
