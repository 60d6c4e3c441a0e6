told: leases do not expire, because etcd cannot sign its own auth token
why: With authentication enabled, etcd revokes expired leases as the root user. With --auth-token=jwt, that requires the private key.
remedy: Give every member the private key (priv-key= in --auth-token), and restart the members one at a time.
effect: later
log:
  tells:
    - failed to assign token for lease revoking
    - 'failed to assign token for lease revoking: …'
  follows:
    - failed to generate prefix of internally used token
examples:
  - '{"level":"error","ts":"2026-03-01T10:00:00.000Z","caller":"auth/store.go:1184","msg":"failed to assign token for lease revoking","error":"auth: token signing attempted with verify-only key"}'
