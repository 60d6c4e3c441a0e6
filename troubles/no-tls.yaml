told: a client or peer sent plain HTTP to a TLS port
says: '{who} sent plain HTTP to a TLS port'
why: The port accepts only HTTPS, but the caller uses an http:// URL.
remedy: '{find-caller} Configure it with an https:// URL and the CA (--cacert). The etcd certificates do not need to be replaced.'
effect: later
error:
  - first record does not look like a TLS handshake
  - 'tls: oversized record received' # in old releases of Go
  - client sent an HTTP request to an HTTPS server
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:160","msg":"rejected connection","remote-addr":"10.0.0.9:42176","server-name":"","error":"tls: first record does not look like a TLS handshake"}'
  - '2026-03-01 10:00:00.000001 I | embed: rejected connection from "10.0.0.9:42176" (error "tls: oversized record received with length 20527", ServerName "")'
client:
  messages:
    - 'First received frame was not SETTINGS. Hex dump for first 5 bytes: 1503'
  examples:
    - 'Http2Exception: First received frame was not SETTINGS. Hex dump for first 5 bytes: 1503010002'
