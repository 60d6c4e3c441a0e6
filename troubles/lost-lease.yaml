told: some keys have lost their lease and will never expire
why: Their lease no longer existed when the member loaded its data.
remedy: Clients that refresh their keys will attach a new lease. Find the remaining keys by name before anything relies on them.
effect: later
log:
  tells:
    - 'unexpected Attach error: …'
    - failed to attach a lease
examples:
  - '{"level":"error","ts":"2026-03-01T10:00:00.000Z","caller":"mvcc/kvstore.go:401","msg":"failed to attach a lease","lease-id":"694d5765fc71500b","error":"lease not found"}'
