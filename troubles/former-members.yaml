# https://etcd.io/blog/2025/zombie_members_upgrade
told: the member list stored in the database differs from the live one, and etcd 3.6 uses the stored list
why: 'etcd keeps two copies of the member list, and one of these operations updated only the copy that 3.5 reads: a restore with etcdctl 3.4, a start with --force-new-cluster, or a learner promotion on 3.5.1 to 3.5.19.'
check: '"bench check --endpoints ... --upgrade-to 3.6" compares the stored list with the live one.'
remedy: '{bridge} If the cluster already runs 3.6, remove each member that no longer exists with "etcdctl member remove ID".'
destructive: true
effect: later
examples: []
