told: a certificate was rejected
says: '{whose} was rejected[: {error}]'
why: With mutual TLS, each side verifies the certificate of the other.
check: The log of the other side shows, for the same time period, why it rejected the certificate.
remedy: Replace the certificate with one that the other members accept. {look-at-certificates}
effect: away
error:
  - bad certificate
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:160","msg":"rejected connection","remote-addr":"10.0.0.6:40112","server-name":"","error":"remote error: tls: bad certificate"}'
client:
  messages:
    - 'alert: bad_certificate'
    - 'ALERT_BAD_CERTIFICATE'
  examples:
    - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"clientv3/retry_interceptor.go:62","msg":"retrying of unary invoker failed","error":"remote error: tls: bad certificate"}'
    - 'javax.net.ssl.SSLHandshakeException: Received fatal alert: bad_certificate'
