told: etcd cannot load the certificate or key file {what}
why: With TLS enabled, etcd reads the certificate, the key and the CA file at startup.
remedy: Check that the file exists, that the etcd user can read it, and that the key matches the certificate.
effect: does-not-start
log:
  follows:
    - 'a changed TLS file cannot be used'
  errors:
    - 'open {what.pem}: no such file or directory'
    - 'open {what.crt}: no such file or directory'
    - 'open {what.key}: no such file or directory'
    - 'open {what.pem}: permission denied'
    - 'open {what.crt}: permission denied'
    - 'open {what.key}: permission denied'
    - 'private key does not match public key'
    - 'failed to find any PEM data'
  only-at-end: true
  last-words:
    - 'open {what.pem}: no such file or directory'
    - 'open {what.crt}: no such file or directory'
    - 'open {what.key}: no such file or directory'
    - 'open {what.cert}: no such file or directory'
    - 'open {what.pem}: permission denied'
    - 'open {what.crt}: permission denied'
    - 'open {what.key}: permission denied'
    - 'open {what.cert}: permission denied'
    - private key does not match public key
    - failed to find any PEM
    - failed to parse certificate
    - failed to parse private key
    - KeyFile and CertFile must both
    - 'x509: malformed'
    - 'x509: negative'
  tells:
    - failed to create client certificate
    - failed to create peer certificate
    - failed to find client cert files
    - failed to find peer cert files
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"open /etc/etcd/pki/infra1.crt: permission denied"}'
  - '2026-03-01 10:00:00.000001 C | etcdmain: open /etc/etcd/ca.pem: no such file or directory'
  - '2026-03-01 10:00:00.000001 C | etcdmain: tls: private key does not match public key'
