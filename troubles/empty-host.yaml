told: the URL {what} has an empty host, usually because a variable was unset when the configuration was written
why: A template or shell replaces an unset variable with nothing.
remedy: Put this member's IP address into the URL. Check the other listen and advertise URLs, and the list of initial members, for a missing address too.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - 'expected IP in URL for binding (http://:'
    - 'expected IP in URL for binding (https://:'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"expected IP in URL for binding (http://:2379)"}'
