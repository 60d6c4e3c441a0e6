told: etcd could not generate the self-signed certificates for --auto-tls or --peer-auto-tls
why: etcd writes these certificates to the fixtures directory inside its data directory.
remedy: Check the logged error. The etcd user must be able to write to the data directory, and --self-signed-cert-validity must be greater than 0.
effect: does-not-start
log:
  follows:
    - cannot cert file
    - cannot create cert directory
    - cannot generate ECDSA key
    - cannot generate cert
    - cannot generate random number
    - cannot generate x509 certificate
    - cannot key file
  last-words:
    - failed to get client self-signed certs
    - failed to get peer self-signed certs
    - could not get certs
    - failed to get self-signed certs for peer
    - failed to initialize self-signed client cert
    - 'proxy: could not initialize self-signed client certs'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"embed/etcd.go:512","msg":"failed to get peer self-signed certs","error":"mkdir /data/fixtures: read-only"}'
