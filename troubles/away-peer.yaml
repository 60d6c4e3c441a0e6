told: a peer did not respond, or the connection to it was lost
why: The peer was stopped or restarted, or the network between the members failed.
remedy: 'Check that all members are running: "etcdctl endpoint health --cluster". If they are, check the network.'
effect: away
observed-by: [members]
log:
  tells:
    - peer became inactive (message send to peer failed)
    - lost TCP streaming connection with remote peer
    - lost the TCP streaming connection with peer … (… reader)
    - lost the TCP streaming connection with peer … (… writer)
    - cannot get the version of member … (…)
    - failed to get version
    - failed to reach the peer URL
    - failed to reach the peerURL(…) of member … (…)
  follows:
    - failed to decode Raft message
    - failed to parse from … into ID (…)
    - failed to parse path into ID
    - failed to read Raft message
    - failed to read raft message (…)
    - failed to unmarshal Raft message
    - failed to unmarshal raft message (…)
    - unexpected Raft message type
    - unexpected raft message type … on snapshot path
    - failed to process Raft message
    - failed to process raft message (…)
    - failed to convert response
    - failed to get downgrade enabled status
    - failed to parse cluster version of remote member
    - failed to read body of response
    - failed to read out the response body from the peerURL(…) of member … (…)
    - failed to unmarshal response
    - failed to unmarshal the response body got from the peerURL(…) of member … (…)
    - failed to parse server version of remote member
    - 'health check for peer … could not connect: …'
    - failed to dial … on … (…)
    - failed to read … on … (…)
    - failed to write … on … (…)
    - failed to heartbeat … on … (…)
    - failed to post … on … (…)
    - failed to decode raft message (…)
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/stream.go:421","msg":"lost TCP streaming connection with remote peer","stream-reader-type":"stream MsgApp v2","local-member-id":"8211f1d0f64f3269","remote-peer-id":"91bc3c398fb3c146","error":"unexpected EOF"}'
