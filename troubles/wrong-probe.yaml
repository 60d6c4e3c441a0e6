told: a probe of the etcd pod is misconfigured
why: A probe with the wrong scheme, path or command fails even when etcd is healthy.
remedy: Correct the probe in the pod's manifest. "bench check --config" compares the probe with the URLs that etcd listens on.
effect: ends
explains:
  member: [stopped, stopped-once]
examples: []
