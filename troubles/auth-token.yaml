told: the value of --auth-token is invalid
why: JWT tokens require a sign-method and a matching key.
remedy: Use the form "jwt,pub-key=FILE,priv-key=FILE,sign-method=RS256,ttl=10m", with files that the etcd user can read, or omit the flag to use "simple" tokens. Use the same setting on all members.
effect: does-not-start
log:
  follows:
    - problem loading JWT options
    - 'problem loading JWT options: …'
    - invalid token option
    - 'invalid token specific option, duplicated parameters (…): …'
    - 'invalid token specific option: …'
    - unknown token type
    - 'unknown token type: …'
    - failed to create token provider
    - failed to create token provider,err is …
  last-words:
    - 'auth: invalid auth options'
    - 'auth: invalid auth signature method'
    - 'auth: invalid auth method'
    - 'auth: missing key data'
    - "auth: public and private keys don't match"
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:183","msg":"discovery failed","error":"auth: invalid auth options"}'
