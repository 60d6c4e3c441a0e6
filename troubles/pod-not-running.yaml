told: the etcd pod is not running
why: Kubernetes has not started the container. The pod's events show what it is waiting for.
remedy: Run "kubectl -n NAMESPACE describe pod POD", and pass the output to "bench check".
effect: away
symptom: true
explains:
  member: [member-down, member-silent, never-started]
examples: []
