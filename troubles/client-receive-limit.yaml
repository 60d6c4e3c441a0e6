told: a response exceeds the 4 MiB receive limit of the gRPC client
why: Most gRPC clients reject responses of more than 4 MiB by default. The server's --max-request-bytes does not affect this limit.
remedy: Paginate the read, or raise the limit in the client (grpc.max_receive_message_length in Python, maxInboundMessageSize in Java, MaxCallRecvMsgSize in Go).
effect: none
examples: []
client:
  messages:
    - 'received message larger than max (… vs. 4194304)'
    - 'gRPC message exceeds maximum size 4194304'
  examples:
    - 'details = "Received message larger than max (5000000 vs. 4194304)"'
    - 'io.grpc.StatusRuntimeException: RESOURCE_EXHAUSTED: gRPC message exceeds maximum size 4194304: 5000000'
