told: the client requires a newer etcd version
why: The client checks the cluster version before it starts. A new cluster can also report an old version until all of its members have started.
remedy: Run "bench check --endpoints ..." to see the version of each member. If they are older than the client requires, upgrade one minor version at a time.
effect: none
examples: []
client:
  messages:
    - 'etcd cluster version … is less than the required version'
    - 'kubeadm only supports external etcd version'
    - 'etcdclient: old cluster version'
  examples:
    - 'etcd cluster version 3.3.0 is less than the required version 3.4.0, please upgrade your etcd cluster'
