told: the connection was closed before the client received a response
why: This happens on every attempt if a client connects without TLS to a TLS port, or if etcd rejects its certificate. It happens once if etcd or a proxy restarts.
remedy: 'Check that the endpoint uses https:// if etcd serves TLS, and that the client has a CA, a certificate and a key. If etcd rejected the connection, its log shows why: run "bench check etcd.log".'
effect: away
symptom: true
examples: []
client:
  messages:
    - 'error reading server preface: EOF'
    - 'error reading server preface: …connection reset by peer'
    - 'error reading from server: EOF'
    - 'connection closed before server preface received'
    - 'authentication handshake failed: EOF'
    - 'authentication handshake failed: …connection reset by peer'
    - 'desc = transport is closing'
    - 'last connection error: connection closed'
    - 'UNAVAILABLE: Network closed for unknown reason'
    - 'Remote end closed connection without response'
  examples:
    - 'rpc error: code = DeadlineExceeded desc = latest balancer error: last connection error: connection error: desc = "error reading server preface: EOF"'
    - 'io.grpc.StatusRuntimeException: UNAVAILABLE: Network closed for unknown reason'
