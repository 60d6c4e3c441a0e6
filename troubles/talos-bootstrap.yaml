told: Talos has not started etcd, because the node is waiting to join a cluster or to be bootstrapped
why: A control plane node joins the etcd of the others. The first node of a new cluster has none to join.
remedy: 'For a new cluster, run "talosctl bootstrap" once, on one node. Never do that in an existing cluster: check that this node reaches the control plane endpoint and port 2379 of the others.'
effect: does-not-start
error:
  - etcd is waiting to join the cluster
examples:
  - '[talos] etcd is waiting to join the cluster, if this node is the first node in the cluster, please run `talosctl bootstrap` against one of the following IPs:'
