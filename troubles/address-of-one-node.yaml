told: the kubeadm configuration gives every etcd member the address of a single node
why: etcd fails to start on the second control plane node, which has a different address.
remedy: 'Remove these settings: kubeadm fills in the address of each node.'
effect: does-not-start
examples: []
