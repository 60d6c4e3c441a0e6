told: the client has no network route to the etcd host
why: The host is down, its address has changed, a route is missing, or a firewall rejects the connection.
remedy: Test the port from the host of the client with "nc -zv ADDRESS 2379". If the etcd host responds to ping, check its firewall for ports 2379 and 2380.
effect: away
symptom: true
examples: []
client:
  messages:
    - 'connect: no route to host'
    - 'connect: network is unreachable'
    - 'NoRouteToHostException'
    - '[Errno 113] No route to host'
  examples:
    - 'etcd cluster is not healthy: dial tcp 10.0.0.5:2379: connect: no route to host'
