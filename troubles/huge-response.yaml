told: a client requested more data in one range read than gRPC can send
why: etcd builds the whole response in memory, and gRPC cannot send a message of more than 2 GiB. In Kubernetes, the cause is an unpaginated list request for a resource whose objects are too numerous or too large.
remedy: Find the largest key prefixes with "bench check --endpoints ... --contents". Delete the objects that you do not need, and make the client paginate (--limit).
effect: slow
log:
  errors:
    - 'grpc: message too large'
    - 'trying to send message larger than max (… vs. 2147483647)'
examples: []
