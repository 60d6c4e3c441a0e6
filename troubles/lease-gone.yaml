told: the lease has expired or was revoked, and its keys have been deleted
why: A client must renew its lease before the TTL expires. The client was disconnected or too slow, or the lease was revoked.
remedy: Have the client grant a new lease and write its keys again. If the error is frequent, use a longer TTL.
effect: none
error:
  - requested lease not found
examples:
  - 'Error: etcdserver: requested lease not found'
client:
  messages:
    - 'Our lease disappeared from Etcd'
  examples:
    - 'ERROR: Our lease disappeared from Etcd. Will try to get a new one and retry attempt'
