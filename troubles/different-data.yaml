told: the initial corruption check found that the member's data differs from its peers
why: With --experimental-initial-corrupt-check or the InitialCorruptCheck feature gate, etcd compares its data with its peers before serving, and refuses to start on a mismatch.
remedy: Copy this member's data, which may have writes that the others lack. Delete nothing. Then check that the other members agree ("etcdctl endpoint hashkv --cluster").
repair: replace
effect: does-not-start
log:
  follows:
    - checkInitialHashKV failed
    - compact revision from follower must be less than or equal to leader's
    - compact revision … from member …, expected at most …
    - hash … at revision … from member …, expected hash …
    - mismatched hashes … and … for revision …
    - revision from follower must be less than or equal to leader's
    - revision … from member …, expected at most …
    - Detected compaction hash mismatch
    - Detected compaction hash mismatch but cannot identify the corrupted members, so intentionally set the memberID as 0
    - failed compaction hash check
    - found different hash values from remote peer
    - found hash mismatch
    - same compact revision then hashes must match
    - …'s hash … != …'s hash … (revision …, peer revision …, compact revision …)
  last-words:
    - found data inconsistency with peers
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:183","msg":"discovery failed","error":"8211f1d0f64f3269 found data inconsistency with peers"}'
