told: etcd cannot read its stored member list
why: etcd needs the member list to connect to its peers.
remedy: In etcd 3.6.0 to 3.6.3, a bug causes this error after a member is removed and added again. In that case the data is intact, so start a later patch version. In other versions the member list is corrupt.
repair: rebuild
effect: does-not-start
log:
  last-words:
    - failed to nodeToMember
    - nodeToMember should never fail
  only-at-end: true
examples:
  - '{"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"membership/cluster.go:820","msg":"failed to nodeToMember","error":"member 8211f1d0f64f3269 doesn''t exist"}'
