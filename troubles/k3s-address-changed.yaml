told: the address or name of this k3s or RKE2 server has changed, and the etcd member list still has the old one; it now expects {what}
why: A server looks for its own name and peer URL in the member list, and waits until it finds them.
remedy: Give the node its previous IP address and hostname again, and pin the address with node-ip. Otherwise, first copy the node's data directory. Then remove the node from the cluster and join it again, or use "--cluster-reset" if it is the only server.
effect: does-not-start
self-explanatory: true
error:
  - 'this server is a not a member of the etcd cluster. Found …, expect: {what}'
  - 'this server is not a member of the etcd cluster. Found …, expect: {what}'
  - 'this server is a not a member of the etcd cluster'
examples:
  - 'Failed to test data store connection: this server is a not a member of the etcd cluster. Found [a-1=https://10.0.0.5:2380], expect: a-1=https://10.0.0.6:2380'
