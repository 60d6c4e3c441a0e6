told: the listener closed immediately, usually because --cipher-suites lacks a cipher suite that HTTP/2 requires
why: HTTP/2 requires ECDHE with AES_128_GCM_SHA256. Without such a cipher suite, etcd starts, fails to serve, and exits with an error that does not mention cipher suites.
check: Run "bench check --config FILE", or look for --cipher-suites in the etcd configuration.
remedy: Add TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 to --cipher-suites (TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 for an ECDSA key), or omit the flag.
effect: ends
log:
  only-at-end: true
  last-words:
    - 'http2: TLSConfig.CipherSuites is missing an HTTP/2-required'
    - 'listener failed: accept tcp …: use of closed network connection'
    - 'accept tcp …: use of closed network connection'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:198","msg":"listener failed","error":"http2: TLSConfig.CipherSuites is missing an HTTP/2-required AES_128_GCM_SHA256 cipher (need at least one of TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 or TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256)"}'
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:218","msg":"listener failed","error":"accept tcp 10.0.0.5:2379: use of closed network connection"}'
