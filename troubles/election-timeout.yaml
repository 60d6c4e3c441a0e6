told: --election-timeout is out of range for the configured --heartbeat-interval
why: etcd requires an election timeout of at least five heartbeat intervals, so that a few missed heartbeats do not trigger an election.
remedy: Set --election-timeout to ten times the heartbeat interval, and to at most 50 s.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - --election-timeout[…] should be at least
    - --election-timeout[…] is too long
    - election timeout … too
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:74","msg":"failed to verify flags","error":"--election-timeout[300ms] should be at least as 5 times as --heartbeat-interval[100ms]"}'
