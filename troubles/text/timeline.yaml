# The timeline of "bench check --log". An event follows the name of the member; its key is the kind of the log entry.
events:
  started: started[ ({why})]
  asked-to-stop: received a shutdown signal
  stopped: stopped
  panicked: 'crashed[: {why}]'
  ended: 'exited[: {why}]'
  disk-full: ran out of disk space
  no-room: ran out of disk space
  disk-failed: 'disk failed[: {why}]'
  data-locked: 'is waiting to open its database: another process has locked it, or the disk is slow'
  forced: started with --force-new-cluster
  leads: became the leader[ (term {term})]
  lost-leader: lost contact with {peer}, the leader
  lost-quorum: stepped down as leader after losing quorum
  took-over: took over leadership at the request of {peer}
  late-tick: missed a Raft tick
  slow-sync: slow WAL fsync[ took {tookMs}]
  late-heartbeat: heartbeats were[ {tookMs}] late
  slow-request: slow[ {why}] request[ under "{key}"][ took {tookMs}][ for {bytes}]
  stuck-read: reads were waiting for the leader
  peer-inactive: lost its connection to {peer}
  peer-active: reconnected to {peer}
  clock-ahead: clock is[ {tookMs}] ahead of {peer}
  other-cluster: has a different cluster ID than {peer}
  other-member: was addressed by {peer} with the wrong member ID
  refused-connection: 'rejected a connection[: {why}]'
  no-space-alarm: reached its quota
  no-space-reported: NOSPACE alarm is active
  alarm-raised: '[{why} ]alarm raised'
  alarm-disarmed: '[{why} ]alarm disarmed'
  compacted: compacted[ in {tookMs}]
  defragmented: was defragmented[ in {tookMs}]
  sends-snapshot: is sending a snapshot to {peer}
  receives-snapshot: is receiving a snapshot from {peer}
  backed-up: served a backup
  removed: was removed from the cluster
  lost-data: has lost acknowledged writes
  different-data: has different data than {peer}
  broken-data: cannot read its data
  few-descriptors: is running out of file descriptors
  trouble: 'warned[: {problem}]'
  unknown-error: 'logged[: {why}]'
  unknown-warning: 'logged[: {why}]'
  out-of-memory: was OOM-killed
  no-memory: triggered the OOM killer
  killed: was killed[ ({why})]
  failed-probe: failed its[ {why}] probe
  blocked-by-disk: was blocked on disk I/O[ for {tookMs}]
  disk-error: 'host reported a disk error[: {why}]'
  machine-started: host booted
repeated: '{event} (at least {count} times[ until {time}])'
time:
  at: At {time}
  span: From {from} to {to}
  period: from {from} to {to}
  spanUnknown: In these lines
  periodUnknown: in these lines, which have no timestamps
