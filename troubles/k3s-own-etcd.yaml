told: k3s or RKE2 cannot reach the etcd member on its own host
why: Each server that runs etcd queries its local member first. That member is still starting, has no leader, or has exited.
check: '"nc -zv 127.0.0.1 2379" on that host is refused if etcd is not running.'
remedy: Check the etcd log on that host. k3s writes it to its own journal, and RKE2 to /var/log/pods/kube-system_etcd-*.
effect: does-not-start
error:
  - Failed to check local etcd status for learner management
  - Failed to test data store connection
examples:
  - 'time="2026-03-01T10:00:00Z" level=error msg="Failed to check local etcd status for learner management: context deadline exceeded"'
client:
  kind: wrapper
  messages:
    - 'Failed to test etcd connection'
    - 'Failed to test temporary data store connection'
  ended-by:
    - 'etcd data store connection OK'
  examples:
    - 'Failed to test etcd connection: failed to get etcd status: context deadline exceeded'
