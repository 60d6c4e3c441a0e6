told: another server of k3s joins at the same time, and etcd takes one after the other
why: A new member is a learner until it has all data, and a cluster takes only one learner.
remedy: 'Wait: systemd restarts k3s, and it joins once the other server has finished. Only if that server is gone for good, and "etcdctl member list" shows it as a learner, remove it with "etcdctl member remove ID".'
effect: does-not-start
log:
  outside:
    - 'ETCD join failed: etcdserver: too many learner members'
examples:
  - 'Mar 01 10:00:00 infra3 k3s[812]: time="2026-03-01T10:00:00Z" level=fatal msg="ETCD join failed: etcdserver: too many learner members in cluster"'
