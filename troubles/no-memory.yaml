told: etcd could not allocate memory
why: etcd memory-maps its entire database, and keeps an index of all keys in memory.
remedy: Give etcd more memory, or find out what else uses the host's memory.
effect: ends
run:
  says: '{who} ran out of memory'
  remedy: If etcd has a memory limit, raise it. Otherwise, stop other processes, or use a host with more memory.
log:
  errors:
    - 'cannot allocate memory'
  last-words:
    - cannot allocate memory
    - 'runtime: out of memory'
    - out of memory allocating
    - heap out of memory
    - out of memory
  follows:
    - '[GOOS: …, GOARCH: …] mlock failed, fileSize: …, db.datasz: …, error: …'
    - '[GOOS: …, GOARCH: …] munlock failed, fileSize: …, db.datasz: …, error: …'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"backend/backend.go:189","msg":"failed to open database","error":"cannot allocate memory"}'
