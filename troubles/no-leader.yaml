told: there was no leader, so probes and linearizable reads failed
why: A member has no leader just after it starts, or while it cannot reach a quorum.
remedy: Check the current leader with "etcdctl endpoint status --cluster", and check the log for what happened before.
effect: no-writes
symptom: true
caused-by:
  cluster: [no-majority, cut-off]
  voter: [any-does-not-start, any-ends, any-wrong-data, any-away, never-started]
log:
  follows:
    - Health check error
    - Health check error path=…, reason=… (status code …)
    - serving /health false; QGET fails
    - serving /health false; Range failed … (status code …)
    - serving /health false; Range fails
    - /health error; no leader (status code …)
    - serving /health false; no leader
    - … stepped down to follower since quorum is not active
error:
  - 'RAFT NO LEADER'
  - 'etcdserver: no leader'
examples:
  - 'Error: etcdserver: no leader'
