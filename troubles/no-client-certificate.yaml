told: a client or peer did not present the required client certificate
says: '{who} did not present the required client certificate'
why: With --client-cert-auth (--peer-client-cert-auth for peers), every connection needs a certificate signed by the trusted CA.
remedy: '{find-caller} Configure it with a certificate and key (--cert, --key). The etcd certificates do not need to be replaced.'
effect: later
error:
  - client didn't provide a certificate
  - 'tls: certificate required'
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:160","msg":"rejected connection","remote-addr":"10.0.0.9:42176","server-name":"","error":"tls: client didn''t provide a certificate"}'
client:
  messages:
    - 'alert certificate required'
    - 'alert: certificate_required'
    - 'ALERT_CERTIFICATE_REQUIRED'
  examples:
    - 'ssl.SSLError: [SSL: TLSV13_ALERT_CERTIFICATE_REQUIRED] tlsv13 alert certificate required'
