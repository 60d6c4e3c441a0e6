told: Talos has not started etcd, because it has no address to advertise
why: Talos derives the etcd configuration from the hostname and addresses of the node. It needs an address within cluster.etcd.advertisedSubnets.
check: '"talosctl get addresses" shows no address in these subnets, or "talosctl get etcdspec" is empty.'
remedy: Give the node an address within cluster.etcd.advertisedSubnets, or correct that setting. "talosctl get addresses" lists its current addresses.
effect: does-not-start
error:
  - 'service[etcd](Waiting): Waiting for etcd spec'
examples:
  - '[talos] service[etcd](Waiting): Waiting for etcd spec'
client:
  messages:
    - 'Waiting for etcd spec'
  ended-by:
    - 'service[etcd](Preparing)'
    - 'service[etcd](Running)'
  examples:
    - 'cp1   etcd   Waiting   ?   5m ago   Waiting for etcd spec'
