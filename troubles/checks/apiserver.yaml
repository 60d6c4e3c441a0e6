# The checks of etcd through the metrics of a Kubernetes API server. src/troubles/rule.ts describes the fields.

apiserver-readiness:
  title: The API server can read from etcd
  threshold: /readyz reports "etcd ok"
  warns: The check fails if the API server's own readiness check of etcd fails twice in a row.
  source: Kubernetes' API health endpoints
  trouble: apiserver-storage-failing
  effect: no-writes

apiserver-errors:
  title: The API server's requests to etcd succeed
  threshold: less than {shareMin} of the requests fail
  warns: The check warns if at least {countMin} requests, and {shareMin} of all requests, fail during the check. It fails if at least {writesMin} writes fail and none succeeds.
  limits:
    countMin: cluster.failing-requests.countMin
    shareMin: cluster.failing-requests.shareMin
    writesMin: 3
  source: etcd mixin, etcdHighNumberOfFailedGRPCRequests
  trouble: apiserver-storage-failing
  why: The API server counts failed requests, but does not record why they failed. If reads work and all writes fail, the database may have reached its quota.
  effect: slow

apiserver-latency:
  title: The API server's requests to etcd are fast
  threshold: less than {shareMin} of the requests take longer than {slowMs} ms
  warns: The check warns if at least {countMin} requests for single objects, and {shareMin} of all such requests, take longer than {slowMs} ms during the check. Lists and watches do not count.
  limits: { countMin: 3, shareMin: 0.05, slowMs: 200 }
  trouble: client-slow-operations
  why: The API server measures the whole request, so the delay can come from etcd's disk or CPU, from the network, or from the API server itself.
  effect: slow

apiserver-database-size:
  title: The database is well below the provider's limit
  threshold: '{shareWarn} of the limit'
  warns: The check warns if the database file has reached {shareWarn} of the documented limit of EKS or GKE. It is skipped elsewhere, because the API server does not report the quota.
  limits:
    shareWarn: cluster.quota-used.quotaShareWarn
  source: The documentation of EKS and GKE
  trouble: quota-near
  remedy: Delete the objects that you no longer need, starting with the largest resources. The file shrinks only when the provider defragments it.

apiserver-pods:
  title: Every API server can use a healthy etcd
  threshold: no unready kube-apiserver pod with errors about etcd
  warns: The check fails if etcd is healthy, but a kube-apiserver pod is not ready and logs errors about etcd. It warns if that log cannot be read.
  why: An API server with a wrong endpoint or certificate serves no requests. A load balancer hides this until the other API servers fail too.
  effect: thin-margin
