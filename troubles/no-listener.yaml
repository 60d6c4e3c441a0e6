told: nothing is listening on this address
why: etcd is not running, is still starting, or listens on another address or port.
check: '"nc -zv ADDRESS PORT" is also refused.'
remedy: On that host, check that etcd is running, and where it listens ("ss -ltnp"). If etcd has exited, "bench check --log" shows why.
effect: away
error:
  - connection refused
examples:
  - 'dial tcp 10.0.0.5:2379: connect: connection refused'
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/probing_status.go:68","msg":"prober detected unhealthy status","round-tripper-name":"ROUND_TRIPPER_RAFT_MESSAGE","remote-peer-id":"91bc3c398fb3c146","rtt":"0s","error":"dial tcp 10.0.0.6:2380: connect: connection refused"}'
client:
  messages:
    - 'ECONNREFUSED'
    - 'target machine actively refused it'
  ended-by:
    - '] Serving securely on '
    - 'service[etcd](Running): Health check successful'
    - 'etcd data store connection OK'
  examples:
    - 'rpc error: code = DeadlineExceeded desc = latest balancer error: last connection error: connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.1:2379: connect: connection refused"'
    - 'io.netty.channel.AbstractChannel$AnnotatedConnectException: Connection refused: /127.0.0.1:2379'
    - "request etcd endpoint 'http://127.0.0.1:2379/version' error, connection refused"
