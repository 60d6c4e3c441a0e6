told: Patroni cannot reach any etcd member
why: Patroni tried every member that it knows, and none responded. Without etcd, PostgreSQL becomes read-only unless failsafe_mode is enabled.
check: On the Patroni host, run "bench check --endpoints ..." with the etcd hosts from the Patroni configuration.
remedy: 'Check that etcd is running and has a leader: "bench check --endpoints ...". If so, verify the hosts, the protocol and the certificates in the etcd section of patroni.yml.'
effect: away
error:
  - No more machines in the cluster
  - etcd.EtcdConnectionFailed
examples:
  - 'etcd.EtcdConnectionFailed: No more machines in the cluster'
client:
  kind: wrapper
  examples:
    - 'etcd.EtcdConnectionFailed: No more machines in the cluster'
