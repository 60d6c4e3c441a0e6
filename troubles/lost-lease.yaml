told: some keys have lost their lease and will never expire
why: The lease of these keys no longer existed when the member loaded its data.
remedy: Clients that refresh their keys will attach a new lease. Look up the other affected keys by name, before an application relies on a key that should have expired.
effect: later
log:
  tells:
    - 'unexpected Attach error: …'
    - failed to attach a lease
examples:
  - '{"level":"error","ts":"2026-03-01T10:00:00.000Z","caller":"mvcc/kvstore.go:401","msg":"failed to attach a lease","lease-id":"694d5765fc71500b","error":"lease not found"}'
