told: the member that received the request is shutting down
why: The member closes its connections gracefully. A client with all members in its endpoints fails over to another one.
remedy: List all members in the client's --endpoints. If the shutdown was not intended, "bench check --log" shows why the member stopped.
effect: none
error:
  - 'etcdserver: server stopped'
examples:
  - 'rpc error: code = Unavailable desc = etcdserver: server stopped'
