told: etcd does not authenticate clients of the HTTP gateway by the Common Name of their certificate
why: The gateway connects to etcd with the server's own certificate, so etcd ignores the Common Name in the client's certificate.
remedy: Authenticate with a user name and password, and use a client certificate that has no Common Name. Alternatively, use gRPC.
effect: none
log:
  tells:
    - 'ignoring common name in gRPC-gateway proxy request'
    - 'ignoring common name in gRPC-gateway proxy request …'
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"auth/store.go:1020","msg":"ignoring common name in gRPC-gateway proxy request","common-name":"etcd"}'
client:
  messages:
    - 'CommonName of client sending a request against gateway'
    - '"client-cert-auth" cannot be used with gRPC-gateway'
  examples:
    - 'etcd "client-cert-auth" cannot be used with gRPC-gateway, please configure the etcd username and password in configuration file'
