told: the cluster already has a learner, and does not accept another
why: The leader sends the entire database to each learner. The limit is one learner, unless --max-learners (3.6) raises it.
remedy: 'Wait until the existing learner has caught up, and retry: kubeadm, k3s and Talos promote it automatically. If it remains a learner, promote it ("etcdctl member promote"), or remove it if it is permanently gone.'
effect: none
error:
  - 'etcdserver: too many learner members in cluster'
examples:
  - 'Error: etcdserver: too many learner members in cluster'
