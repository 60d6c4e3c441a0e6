told: the request size limit is above the recommended 10 MB
why: Each large write delays all other writes and the leader's heartbeats.
remedy: Set --max-request-bytes no higher than your largest value requires (the default is 1.5 MB).
effect: later
log:
  tells:
    - exceeded recommended request limit
    - MaxRequestBytes … exceeds maximum recommended size …
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/bootstrap.go:56","msg":"exceeded recommended request limit","max-request-bytes":33554432}'
