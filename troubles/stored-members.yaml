told: the member list in the database differs from the one in the Raft log, and an upgrade to 3.6 would use the one in the database
why: Versions before 3.5.26 did not always write membership changes to both copies of the member list.
remedy: Before upgrading to 3.6, run the latest 3.5 and wait for its next Raft snapshot. "bench check --endpoints ..." compares the two lists.
effect: later
log:
  tells:
    - failed to delete zombie member from backend
    - Failed to sync learner promotion for v3store
examples:
  - '{"level":"error","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/server.go:2350","msg":"Failed to sync learner promotion for v3store"}'
