told: Talos has not started etcd, because the node is waiting to join a cluster or to be bootstrapped
why: A control plane node joins the etcd cluster of the other control plane nodes. The first node of a new cluster has no etcd cluster to join.
remedy: 'For a new cluster, run "talosctl bootstrap" once, on one node. Never run that command in an existing cluster. Instead, check that this node can reach the control plane endpoint, and port 2379 on the other control plane nodes.'
effect: does-not-start
error:
  - etcd is waiting to join the cluster
examples:
  - '[talos] etcd is waiting to join the cluster, if this node is the first node in the cluster, please run `talosctl bootstrap` against one of the following IPs:'
client:
  ended-by:
    - 'service[etcd](Running)'
    - 'bootstrap request received'
    - 'can only promote a learner member'
    - 'successfully promoted etcd member'
