told: a client or member speaks plain HTTP to a port with TLS
says: '{who} speaks plain HTTP to a port with TLS'
why: The port takes https only, and the caller has a URL with http.
remedy: '{find-caller} Give it https:// and the CA (--cacert). No certificate of etcd has to be replaced.'
effect: later
error:
  - first record does not look like a TLS handshake
  - 'tls: oversized record received' # in old releases of Go
  - client sent an HTTP request to an HTTPS server
  - server gave HTTP response
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:160","msg":"rejected connection","remote-addr":"10.0.0.9:42176","server-name":"","error":"tls: first record does not look like a TLS handshake"}'
  - '2026-03-01 10:00:00.000001 I | embed: rejected connection from "10.0.0.9:42176" (error "tls: oversized record received with length 20527", ServerName "")'
  - 'Get "https://10.0.0.5:2379/version": http: server gave HTTP response to HTTPS client'
