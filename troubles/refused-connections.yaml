told: etcd rejected incoming connections, or the other side rejected its certificate
why: With mutual TLS, each side verifies the certificate of the other.
remedy: Read the logged error. Typical causes are an expired certificate, an untrusted CA, an address missing from the certificate, and a caller that uses plain HTTP.
effect: away
observed-by: [peer-connections]
log:
  tells:
    - rejected connection
    - rejected connection on client endpoint
    - rejected connection on peer endpoint
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:188","msg":"rejected connection on peer endpoint","remote-addr":"10.0.0.2:41234","server-name":"","error":"tls: no cipher suite supported by both client and server"}'
