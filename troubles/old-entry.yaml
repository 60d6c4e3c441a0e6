told: the WAL contains an entry from an earlier version that this version cannot read
why: etcd replays the WAL from the last Raft snapshot. etcd 3.7 exits on an entry that 3.5 writes at every startup. The previous version still starts, so the WAL is not corrupt.
remedy: 'Start the previous version again: the data is intact. {raft-snapshot}'
effect: does-not-start
examples: []
