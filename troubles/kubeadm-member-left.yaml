told: '"kubeadm reset" could not remove this node from the etcd member list'
why: A member that stays in the list still counts toward the quorum, and makes the next "kubeadm join" of a control plane node fail.
remedy: Run "bench check" on a remaining control plane node, to see whether the member is still listed and whether the cluster has a quorum.
effect: later
examples: []
client:
  kind: wrapper
  messages:
    - 'please manually remove this etcd member using etcdctl'
  examples:
    - '[reset] Failed to remove etcd member: context deadline exceeded, please manually remove this etcd member using etcdctl'
