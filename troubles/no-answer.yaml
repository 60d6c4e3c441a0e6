told: the request timed out without a response
why: Possible causes are an overloaded member, a cluster without a leader, and a firewall that silently drops packets.
remedy: Run "bench check --endpoints ..." to narrow down the cause. If it cannot reach the member either, test the port with "nc -zv ADDRESS 2379".
effect: away
symptom: true
caused-by:
  cluster: [member-down, cut-off]
  voter:
    [
      any-does-not-start,
      any-ends,
      any-wrong-data,
      stopped-once,
      certificate,
      other-cluster,
      other-member,
      peer-without-name,
      no-majority,
      no-way-between,
      no-leader-known,
      lost-leader,
      lost-heartbeats,
    ]
error:
  - context deadline exceeded
  - i/o timeout
  - no route to host
  - network is unreachable
examples:
  - 'Error: context deadline exceeded'
  - 'dial tcp 10.0.0.5:2380: i/o timeout'
client:
  kind: generic
  messages:
    - 'code = DeadlineExceeded'
    - 'DEADLINE_EXCEEDED'
    - 'etcd connection timeout'
    - 'etcd3.exceptions.ConnectionTimeoutError'
    - 'io.netty.channel.ConnectTimeoutException'
    - 'connection timed out'
    - 'Read timed out'
    - 'grpc: timed out when dialing'
    - 'exceeded header timeout'
    - 'Client.Timeout exceeded while awaiting headers'
    - 'keepalive ping failed to receive ACK within timeout'
  ended-by:
    - 'service[etcd](Running): Health check successful'
  examples:
    - 'io.grpc.StatusRuntimeException: DEADLINE_EXCEEDED: deadline exceeded after 4.999s'
    - 'etcd3.exceptions.ConnectionTimeoutError: etcd connection timeout'
    - 'Error: context deadline exceeded'
