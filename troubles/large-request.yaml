told: a request or response exceeds the size limit
why: By default, etcd accepts writes of up to 1.5 MiB (--max-request-bytes). Clients have their own limit for responses.
remedy: 'Split the value: in Kubernetes, it is usually a large ConfigMap, Secret or custom resource. Paginate large reads (--limit). Raising --max-request-bytes slows down all other requests.'
effect: none
run:
  says: the server rejects requests with {size} values as too large
  remedy: Send smaller values, or start the server with a larger --max-request-bytes (1.5 MiB by default).
error:
  - 'etcdserver: request is too large'
  - received message larger than max
  - trying to send message larger than max
log:
  follows:
    - 'dropped a Raft message that is too long'
  errors:
    - 'etcdserver: request is too large'
    - 'received message larger than max'
examples:
  - 'Error: etcdserver: request is too large'
  - 'rpc error: code = ResourceExhausted desc = grpc: received message larger than max (3000008 vs. 2097152)'
client:
  messages:
    - 'gRPC message exceeds maximum size'
    - 'Sent message larger than max'
  examples:
    - 'io.grpc.StatusRuntimeException: RESOURCE_EXHAUSTED: gRPC message exceeds maximum size 2097152: 5000000'
