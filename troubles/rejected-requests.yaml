told: etcd rejects many client requests
why: etcd rejects these requests because of what the client sends, so retrying them does not help.
remedy: Find the error in the client's log, and pass it to "bench explain".
effect: none
rule:
  title: etcd accepts reads, lease requests and logins
  threshold: less than {shareMin} of the calls of each gRPC method are rejected with one status code
  warns: The check warns if etcd rejects at least {shareMin} of the calls of one gRPC method with the same status code. It also warns if such rejections reach a rate of {perSecMin}.
  limits:
    # During the check.
    countMin: 5
    shareMin: 0.2
    perSecMin: 20
    # Since startup, if at least one was rejected during the check.
    chronicCountMin: 20
  source: own; etcd's gRPC status codes
  effect: slow
  evidence: 'etcd rejects {method} requests on {members} {reason} ({code}): {counts}'
examples: []
