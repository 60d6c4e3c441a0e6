told: the leader changed while the request was pending
why: This is expected when the leader restarts. Otherwise, the previous leader was too slow or became unreachable.
remedy: Retry the request. If the error is frequent, run "bench check --log" on the logs of all members to find the cause.
effect: none
error:
  - 'etcdserver: leader changed'
examples:
  - 'rpc error: code = Unavailable desc = etcdserver: leader changed'
