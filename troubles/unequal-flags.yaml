told: members run with different values of a flag that must be the same on all
why: etcd does not compare flags between members. If the flags differ, a request may succeed or fail depending on which member serves it, or on which member is the leader.
check: 'Compare the command lines: "curl URL/debug/vars" on the client URL of each member shows "cmdline".'
remedy: Set the same value on all members, and restart the changed members one at a time.
effect: later
rule:
  title: Members agree on timeouts, request limits and authentication
  threshold: equal limits, token type and compaction; every election timeout at least {ratioMin} times every heartbeat interval
  warns: The check warns if members run with different request limits, authentication token types or compaction settings. It also warns if one member's election timeout is less than {ratioMin} times another member's heartbeat interval.
  limits: { ratioMin: 5 }
  source: etcd tuning guide
examples: []
