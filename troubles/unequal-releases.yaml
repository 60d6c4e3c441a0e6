told: members run incompatible etcd versions
why: etcd is compatible only with the previous and the next minor version.
remedy: Compare the versions with "etcdctl endpoint status --cluster -w table". Move the mismatched member to the minor version of the others, one minor version at a time.
effect: away
observed-by: [peer-connections]
log:
  tells:
    - request version incompatibility (…)
    - request sent was ignored by remote peer due to server version incompatibility
    - request sent was ignored by peer
    - request sent was ignored by peer … (server version incompatible)
    - cluster version of remote member is not compatible; too high
    - cluster version of remote member is not compatible; too low
    - the running cluster version(…) is higher than the maximum cluster version(…) supported
    - the running cluster version(…) is lower than the minimal cluster version(…) supported
  follows:
    - failed to check version compatibility
    - failed version compatibility check
    - cannot understand the cluster version of member … (…)
    - cannot understand the version of member … (…)
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/stream.go:648","msg":"request sent was ignored by remote peer due to server version incompatibility","remote-peer-id":"8211f1d0f64f3269","error":"incompatible version"}'
