told: kubeadm found an etcd data directory that is not empty
why: kubeadm creates a new member, and does not overwrite existing data. The directory has data from an earlier installation, or is a mount point that contains lost+found.
remedy: List the directory (by default /var/lib/etcd). If it has a "member" subdirectory, first run "bench check" on this node to see whether a cluster still uses the data, and keep a copy. Skip the check with --ignore-preflight-errors only to reuse that data on purpose, or if lost+found is the only entry.
effect: does-not-start
examples: []
client:
  messages:
    - 'ERROR DirAvailable--…etcd'
    - '/var/lib/etcd is not empty'
  examples:
    - '[ERROR DirAvailable--var-lib-etcd]: /var/lib/etcd is not empty'
