told: a client sent a request that a learner does not serve
why: A learner replicates all data but does not vote. It rejects writes and most reads.
remedy: Remove the learner from the client's endpoints, or promote it with "etcdctl member promote" once it has caught up.
effect: none
error:
  - rpc not supported for learner
examples:
  - 'Error: etcdserver: rpc not supported for learner'
