told: the path {what} has a directory where etcd expects a file, or a file where it expects a directory
why: Docker and Kubernetes create an empty directory if the source of a mount does not exist.
remedy: Inspect the path and its parents with "ls -ld", and correct the option or the mount.
effect: does-not-start
log:
  last-words:
    - 'read {what}: is a directory'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"read /certs/server.pem: is a directory"}'
