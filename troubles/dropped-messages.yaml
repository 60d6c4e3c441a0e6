told: Raft messages to or from a peer were dropped because a buffer was full
why: When the network or the peer cannot keep up, etcd drops the messages that do not fit in its buffers and resends them later.
remedy: Check that the peer is running, and measure packet loss and bandwidth between the two members ("ping", "iperf3").
effect: slow
log:
  tells:
    - dropped … to … since …sending buffer is full
    - dropped internal Raft message since sending buffer is full
    - dropped Raft message since sending buffer is full (overloaded network)
    - dropped internal Raft message since sending buffer is full (overloaded network)
    - dropped Raft message since receiving buffer is full (overloaded network)
    - dropped internal Raft message since receiving buffer is full (overloaded network)
    - dropped internal raft message to … since … sending buffer is full (bad/overloaded network)
    - dropped internal raft message to … since sending buffer is full (bad/overloaded network)
    - dropped internal raft message from … since receiving buffer is full (overloaded network)
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/peer.go:255","msg":"dropped internal Raft message since sending buffer is full","message-type":"MsgHeartbeat","local-member-id":"8211f1d0f64f3269","remote-peer-id":"91bc3c398fb3c146","remote-peer-active":true}'
