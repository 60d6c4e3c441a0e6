told: one of the listeners failed
why: etcd runs one listener per address, and exits if any of them fails.
remedy: Read the logged error, check for another process on that port ("ss -ltnp"), and start etcd again.
effect: ends
log:
  follows:
    - closing client listener
    - closing peer listener
    - creating peer listener failed
    - 'creating peer listener failed: …'
    - failed to setup grpc-gateway client
    - grpc gateway failed to dial
    - setting up serving from embedded etcd failed.
    - Configure http server failed
    - 'Configure http server failed: …'
    - Configure https server failed
    - 'Configure https server failed: …'
    - registerGateway failed
    - 'registerGateway failed: …'
    - stopped insecure grpc server due to error
    - 'stopped insecure grpc server due to error: …'
    - stopped secure grpc server due to error
    - 'stopped secure grpc server due to error: …'
    - stopping insecure grpc server due to error
    - 'stopping insecure grpc server due to error: …'
    - stopping secure grpc server due to error
    - 'stopping secure grpc server due to error: …'
  last-words:
    - done serving
    - listener failed
    - Failed to configure the http server
    - failed to create TLS listener
    - failed to set up TLS
    - gRPC proxy server metrics URL returned
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:172","msg":"listener failed","error":"accept tcp 10.0.0.1:2379: accept4: invalid argument"}'
