told: the discovery token has already been used, and the data directory contains no member
why: A discovery token bootstraps one cluster, once. The discovery service has already registered this member.
remedy: If the member has run before, find its old data directory and start the member with that directory. For a new cluster, use a new token.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - previously registered with discovery service token
    - 'discovery: found duplicate id'
  follows:
    - But etcd could not find valid cluster configuration in the given data dir (…).
    - but could not find valid cluster configuration
    - check data dir if previous bootstrap succeeded
    - member "…" has previously registered with discovery service token (…).
    - member has been registered with discovery service
    - or use a new discovery token if previous bootstrap failed
examples:
  - '2026-03-01 10:00:00.000001 E | etcdmain: member "infra1" has previously registered with discovery service token (https://discovery.example.com/3e86b59982e4906e).'
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:157","msg":"member has been registered with discovery service","name":"infra1","error":"discovery: found duplicate id"}'
