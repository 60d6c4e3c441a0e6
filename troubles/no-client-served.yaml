told: a member replicates normally, but does not respond to clients
why: When etcd runs out of file descriptors, the kernel still completes connections that etcd cannot accept. A network with very low throughput causes the same symptom.
remedy: Compare the number of entries in /proc/PID/fd with "open files" in /proc/PID/limits; etcd reserves 150 descriptors for internal use. If all other descriptors are in use, the limit (LimitNOFILE) is the cause. Otherwise, check the network and the firewall.
effect: away
symptom: true
caused-by:
  member:
    [
      few-descriptors,
      slow-network,
      cpu-quota,
      any-does-not-start,
      any-ends,
      any-wrong-data,
      stopped-once,
      certificate,
      other-cluster,
      other-member,
      peer-without-name,
    ]
examples: []
