told: an upgrade or rollout was blocked because etcd would lose its quorum if one member stopped
why: A cluster with two voting members needs both for a quorum. Talos and OpenShift do not restart a member in that state.
remedy: Add a third control plane node, or wait until it has joined, and then retry. Do not force the operation.
effect: later
examples: []
client:
  messages:
    - 'is insufficient to maintain quorum if upgrade commences'
    - 'etcd cluster has quorum of {what} which is not fault tolerant'
  examples:
    - 'error validating etcd for upgrade: etcd member count(2) is insufficient to maintain quorum if upgrade commences'
