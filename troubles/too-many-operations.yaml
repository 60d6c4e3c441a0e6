told: a transaction has too many operations
why: By default, etcd allows 128 operations per transaction (--max-txn-ops).
remedy: Split the transaction, or raise --max-txn-ops on all members.
effect: none
error:
  - too many operations in txn request
examples:
  - 'Error: etcdserver: too many operations in txn request'
