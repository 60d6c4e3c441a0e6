told: client requests fail or hang inside etcd
why: A request waits for the leader, for a quorum of members to write to disk, and for earlier requests to be applied. The request fails if these waits exceed its timeout.
remedy: 'Check the member''s server log, CPU and disk: run "bench check --endpoints local" on its host. If etcd is fast, check whether the client''s timeout is too short.'
effect: slow
symptom: true
caused-by:
  cluster:
    [
      slow-disk,
      slow-commits,
      cpu,
      cpu-quota,
      large-reads,
      defragmentation,
      many-logins,
      heavy-client,
      heavy-writer,
      slow-network,
      far-apart,
      few-descriptors,
      elections,
      member-behind,
      slow-applies,
      peer-errors,
      any-slow,
      blocked,
      paused,
    ]
rule:
  title: Requests complete
  threshold: no gRPC method keeps failing, less than {shareMin} of Raft proposals fail, and no request hangs
  warns: The check warns if requests of one gRPC method keep failing, whatever their share of the traffic, or if at least {shareMin} of Raft proposals fail. It also warns if requests hang or health probes fail.
  limits:
    countMin: 5
    shareMin: 0.05
    # Requests that wait from the first scrape to the last. A single one counts after singleHangMs.
    hangingMin: 3
    singleHangMs: 2500
    readIndexesMin: 3
  source: etcd mixin, etcdHighNumberOfFailedGRPCRequests
  effect: slow
  evidence: '{method} requests fail on {members} with {code}[ ({meaning})]: {counts}'
examples: []
