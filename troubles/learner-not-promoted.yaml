told: the member has joined as a learner, but has not been promoted
why: Talos and kubeadm add a member as a learner, and promote it once it has caught up with the leader. Until then, the member fails its health check, which is normal for a short time after a join. A learner that stays behind often cannot be reached at its peer URL.
remedy: List the members from another control-plane node ("talosctl etcd members" or "etcdctl member list"), and check that the other members can reach the peer URL of the learner. Then read the etcd log of the learner.
effect: away
examples: []
client:
  ended-by:
    - 'service[etcd](Running): Health check successful'
    - 'successfully promoted etcd member'
