told: etcd closed a connection because the client sent too many keepalive pings
why: By default, etcd accepts at most one keepalive ping every 5 s (--grpc-keepalive-min-time).
remedy: Increase the client's keepalive interval, or lower --grpc-keepalive-min-time.
effect: later
log:
  errors:
    - 'too_many_pings'
  tells:
    - '…transport: Got too many pings from the client, closing the connection.'
    - …Client received GoAway with error code ENHANCE_YOUR_CALM and debug data equal to ASCII "too_many_pings".
examples:
  - 'ERROR: 2026/03/01 10:00:00 [transport] transport: Got too many pings from the client, closing the connection.'
