told: the member has lost writes that it had acknowledged
says: '{who} exited because it had lost acknowledged writes: its data was wiped or replaced with an older copy'
why: The member's data was wiped or replaced with an older copy, while its peers still rely on what it had acknowledged. The member exits because it could otherwise vote for a leader that lacks those writes.
check: Compare the size and age of its data directory with those of the other members.
remedy: '{check-path}'
repair: replace
effect: wrong-data
run:
  says: '{who} has lost data that it had acknowledged'
  remedy: Find out what deletes the server's files.
log:
  only-at-end: true
  last-words:
    - stack trace in etcd's raft.(*raftLog).commitTo
    - tocommit(…) is out of range
examples:
  - 'panic: tocommit(2111) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?'
