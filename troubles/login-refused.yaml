told: a client tried to authenticate with an invalid user name or password
why: Authentication is enabled, so every client needs valid credentials.
remedy: Compare the client's user name with "etcdctl user list". If the cluster mixes 3.4 and 3.5, set the password again once all members run 3.5.
effect: later
log:
  tells:
    - invalid authentication request to user … was issued
    - invalid authentication was requested
  follows:
    - 'incorrect password'
    - 'auth: incorrect password for user: …'
    - failed to create a merged permission
    - user doesn't exist
    - "'has-role' requested for non-existing user"
    - cannot find a user for permission check
    - invalid user name … for permission checking
    - tried to check user … has role …, but user … doesn't exist
error:
  - authentication failed, invalid user ID or password
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/v3_server.go:856","msg":"invalid authentication was requested","user":"reporting","error":"auth: authentication failed, invalid user ID or password"}'
