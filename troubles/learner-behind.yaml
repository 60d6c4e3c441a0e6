told: a learner cannot be promoted until it has caught up with the leader
why: A new member must first receive the entire database.
remedy: Wait, and retry the promotion. kubeadm retries automatically. If it takes long, check the log of the learner.
effect: none
log:
  follows:
    - 'rejecting promote learner: learner is not ready'
error:
  - 'etcdserver: can only promote a learner member which is in sync with leader'
examples:
  - 'Error: etcdserver: can only promote a learner member which is in sync with leader'
client:
  ended-by:
    - 'service[etcd](Running): Health check successful'
    - 'successfully promoted etcd member'
