told: a client requested a revision that does not exist yet
why: The cluster was restored from an older backup, or the client was previously connected to another cluster.
remedy: Restart the client so that it lists its keys again. After a restore, restart all Kubernetes components. "etcdutl snapshot restore --bump-revision 1000000000 --mark-compacted" prevents the revision from going backward.
destructive: true
effect: none
error:
  - required revision is a future revision
examples:
  - 'Error: etcdserver: mvcc: required revision is a future revision'
