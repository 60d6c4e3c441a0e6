told: etcd crashed
says: '{who} crashed'
why: etcd panics when it reaches a state that it cannot recover from.
remedy: Read the log lines before the crash, and search the etcd issue tracker for this version.
effect: ends
run:
  says: '{who} crashed'
  remedy: Read the log lines before the crash, and search the issue tracker for this version.
examples: []
