told: the endpoint responded with HTTP/1.1 instead of gRPC
why: gRPC needs HTTP/2. The client reached an HTTP proxy, a load balancer in HTTP mode, or a port that is not the etcd client port.
remedy: Point the client at the etcd client port (2379 by default), and add the etcd hosts to no_proxy. Configure any load balancer to forward TCP.
effect: away
examples: []
client:
  messages:
    - 'Trying to connect an http1.x server'
    - 'First received frame was not SETTINGS. Hex dump for first 5 bytes: 485454502f'
    - 'frame header looked like an HTTP/1.1 header'
  examples:
    - 'failed to connect to all addresses; last error: INTERNAL: ipv4:10.0.0.5:80: Trying to connect an http1.x server'
