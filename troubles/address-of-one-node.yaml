told: the kubeadm configuration gives every etcd member the address of a single node
why: etcd fails to start on the second control plane node, which has a different address.
remedy: "Remove the settings with that address from the kubeadm configuration. kubeadm then fills in each node's own address."
effect: does-not-start
examples: []
