told: another k3s server is joining at the same time, and etcd adds only one at a time
why: A new member is a learner until it has caught up, and the cluster allows only one learner.
remedy: 'Wait: systemd restarts k3s, which joins once the other server has finished. Remove the other server ("etcdctl member remove ID") only if it is permanently gone and "etcdctl member list" shows it as a learner.'
destructive: true
effect: does-not-start
log:
  outside:
    - 'ETCD join failed: etcdserver: too many learner members'
examples:
  - 'Mar 01 10:00:00 infra3 k3s[812]: time="2026-03-01T10:00:00Z" level=fatal msg="ETCD join failed: etcdserver: too many learner members in cluster"'
