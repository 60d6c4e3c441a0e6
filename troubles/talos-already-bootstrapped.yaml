told: Talos rejected "talosctl bootstrap" because the node already has etcd data
why: A cluster is bootstrapped only once. This node has already been bootstrapped, or has joined a cluster.
remedy: Do not bootstrap again. If the cluster is not healthy, run "talosctl logs etcd > etcd.log" and "bench check etcd.log".
effect: none
examples: []
client:
  messages:
    - 'etcd data directory is not empty'
  examples:
    - 'error executing bootstrap: rpc error: code = AlreadyExists desc = etcd data directory is not empty'
