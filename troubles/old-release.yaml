told: this etcd version does not support the requested feature
why: The client is newer than the server, or an upgrade is in progress.
remedy: Compare "etcdctl version" with "etcdctl endpoint status --cluster -w table", and finish the upgrade.
effect: none
error:
  - 'etcdserver: not capable'
  - unknown method … for service etcdserverpb
examples:
  - 'rpc error: code = Unimplemented desc = unknown method RangeStream for service etcdserverpb.KV'
