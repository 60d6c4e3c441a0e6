told: the WAL in member/wal and the database in member/snap are from different points in time
why: The WAL or the database was copied, restored or wiped without the other, or lost its last writes in a crash.
remedy: If the WAL or the database was replaced by an older copy and you still have the newer one, back up the data directory, and then put the newer one back.
repair: rebuild
effect: does-not-start
log:
  tells:
    - unexpected error (…)
  last-words:
    - unexpected committed entry index
    - unexpected leader snapshot from outdated index
    - first index of committed entry[…] should <= appliedi[…] + 1
    - snapshot index […] should > appliedi[…] + 1
    - after(…) is out of range [committed
    - applied(…) is out of range [prevApplied(…), committed
    - applying(…) is out of range [prevApplying(…), committed
    - entries[…:…) is unavailable from storage
    - entry … conflict with committed entry [committed
    - slice[…,…) out of bound
    - unexpected error when getting the last term
    - unexpected error when getting unapplied entries
    - error scanning unapplied entries
    - unexpected error getting unapplied entries
    - compact … is out of bound lastindex
    - entries' hi(…) is out of bound lastindex
    - 'missing log entry [last: …, append at'
    - snapshot … is out of bound lastindex
    - failed to find local ID in cluster members
    - failed to find local ID … in cluster
    - database file (… index …) does not match with snapshot (index …)
  only-at-end: true
examples:
  - '{"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"raft/log.go:322","msg":"applied(5208) is out of range [prevApplied(4100), committed(4733)]"}'
