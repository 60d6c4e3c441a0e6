told: the member has a different cluster ID than its peers
why: The member was once bootstrapped as a new cluster, or started with the data of another cluster. Members communicate only with peers that have the same cluster ID.
remedy: '{find-stranger}'
repair: rejoin
effect: does-not-start
log:
  errors:
    - 'cluster ID mismatch'
  last-words:
    - cluster ID mismatch
  follows:
    - cluster ID mismatch
    - request cluster ID mismatch
    - request cluster ID mismatch (got … want …)
    - 'request sent was ignored (cluster ID mismatch: peer[…]=…, local=…)'
    - request sent was ignored by remote peer due to cluster ID mismatch
    - 'request sent was ignored (cluster ID mismatch: remote[…]=…, local=…)'
    - request sent was ignored due to cluster ID mismatch
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"cluster ID mismatch"}'
