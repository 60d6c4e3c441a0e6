told: there was not enough disk space to save a snapshot from a peer
says: '{who} ran out of disk space and could not save a snapshot from a peer'
why: A member that has been down for a long time receives the entire database from the leader.
remedy: 'Free space on that disk: etcd exits as soon as it cannot write its WAL.'
effect: later
examples: []
