told: the etcd pod is running but not ready
why: The readiness probe fails, usually because the member has no quorum or an alarm is active. A pod is also marked as not ready when its node stops reporting.
remedy: Run "kubectl -n NAMESPACE logs POD", and pass the output to "bench check".
effect: away
symptom: true
caused-by:
  cluster: [no-majority, too-few-pods, quota]
  member:
    [
      slow-disk,
      cpu-quota,
      cut-off,
      any-does-not-start,
      any-ends,
      any-wrong-data,
      certificate,
      other-cluster,
      peer-without-name,
    ]
examples: []
