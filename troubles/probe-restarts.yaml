told: the kubelet restarts etcd because a probe fails
why: A liveness or startup probe usually fails because the member has no quorum or is too slow to respond. A restart fixes neither.
remedy: Run "kubectl -n NAMESPACE logs POD --previous", and pass the output to "bench check".
effect: away
symptom: true
explains:
  member: [member-down, member-silent, stopped, stopped-once]
caused-by:
  cluster: [no-majority, quota]
  member: [slow-disk, cpu-quota, any-does-not-start, any-wrong-data, certificate, other-cluster, peer-without-name]
examples: []
