told: a transaction modifies the same key more than once
why: All changes of a transaction have the same revision, so etcd allows only one change per key.
remedy: Change the client so that each branch of a transaction writes a key only once.
effect: none
examples: []
client:
  messages:
    - 'duplicate key given in txn request'
  examples:
    - 'io.grpc.StatusRuntimeException: INVALID_ARGUMENT: etcdserver: duplicate key given in txn request'
