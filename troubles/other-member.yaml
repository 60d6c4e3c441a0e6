told: a peer addresses this member by the wrong member ID
says: '{peer} addressed {who} by the wrong member ID: their member lists differ, or a peer URL points to the wrong member'
why: The member lists differ, or a peer URL points to the wrong member.
remedy: Run "etcdctl member list" against each member separately, and compare the IDs and peer URLs. A peer URL must point to one member, not to a load balancer. A member whose list differs from that of the quorum has unusable data.
repair: replace
effect: away
observed-by: [peer-connections]
caused-by:
  member: [any-does-not-start, any-ends, any-wrong-data, certificate, other-cluster, left-stopped, killed-peer]
log:
  tells:
    - ignored streaming request; ID mismatch
    - streaming request ignored (ID mismatch got … want …)
  follows:
    - rejected Raft message to mismatch member
    - rejected message to mismatch member …
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/http.go:436","msg":"ignored streaming request; ID mismatch","local-member-id":"8211f1d0f64f3269","remote-peer-id-stream-handler":"8211f1d0f64f3269","remote-peer-id-header":"91bc3c398fb3c146"}'
