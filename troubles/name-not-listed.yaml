told: the member's --name {what} is not in --initial-cluster
why: A member looks up its own URLs in --initial-cluster by name. A member that has no data yet needs these URLs to start.
remedy: 'Use the same name in --name and --initial-cluster. --initial-cluster=NAME=PEER-URL,... needs an entry for every member, including this one. Without --name, the name is "default".'
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - couldn't find local name
    - couldn't find local name "{what}"
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"couldn''t find local name \"infra1\" in the initial cluster configuration"}'
