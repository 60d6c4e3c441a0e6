told: the client closed a connection or canceled a request that it no longer needed
why: gRPC logs a warning when a client abandons a connection attempt or a request. kube-apiserver does this periodically, also when etcd is healthy.
remedy: No action is needed. If requests also fail, look for other errors in the same log.
effect: none
symptom: true
examples: []
client:
  kind: harmless
  messages:
    - 'createTransport failed to connect…operation was canceled'
    - 'createTransport failed to connect…use of closed network connection'
    - 'createTransport failed to connect…context canceled'
    - 'Error while dialing…operation was canceled'
    - 'authentication handshake failed: context canceled'
    - 'retrying of unary invoker failed…code = Canceled desc = context canceled'
    - 'grpc: the client connection is closing'
    - 'loopyWriter.run returning. connection error: desc = "transport is closing"'
  examples:
    - 'W0301 10:00:00.000001 1 logging.go:55] [core] [Channel #7 SubChannel #8]grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379", ServerName: "127.0.0.1:2379", }. Err: connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.1:2379: operation was canceled"'
    - 'grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379"}. Err: connection error: desc = "error reading server preface: read tcp 127.0.0.1:40112->127.0.0.1:2379: use of closed network connection"'
