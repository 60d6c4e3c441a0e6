told: an etcd pod is not in the member list
why: Creating a pod does not add a member, and a removed member ID can never rejoin. A StatefulSet keeps the claim of a pod that was scaled away, and the data in it.
remedy: If this is the last pod of a StatefulSet and the cluster does not need it, scale down by one.
repair: rejoin
effect: does-not-start
examples: []
