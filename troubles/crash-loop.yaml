told: the etcd container keeps exiting
why: The kubelet restarts a container that exits, with a growing delay (CrashLoopBackOff).
remedy: Run "kubectl -n NAMESPACE logs POD --previous", and pass the output to "bench check".
effect: away
symptom: true
explains:
  member: [member-down, member-silent, never-started]
caused-by:
  member: [any-does-not-start, any-ends, any-wrong-data]
examples: []
