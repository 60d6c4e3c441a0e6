# The diagnosis of server logs ("bench check --log"). The problems themselves are in troubles/*.yaml.

# Values for {who}, {whose}, {peer} and {by} in the sentence of a problem.
subject:
  leader: '{member}, the leader,'
  byId: member {id}
  someMember: a member
  anotherMember: another member
  allMembers: the members
  caller: a client or peer[ at {address}]
  client: a client[ at {address}]
  peer: a peer[ at {address}]
  presented: the certificate that {by} presented to {to}
  someCertificate: a certificate
  certificateOf: the certificate of {member}
# Values for {how}, as in "infra1 did not start: the data directory is locked by another process".
how:
  didNotStart: did not start
  stuckStarting: is stuck in startup
  exited: exited
  crashed: crashed
  warned: warned
  killed: was killed or crashed
  reset: dropped its peer connections abruptly (it may have exited or stalled, or the network reset them)
# Values for {validity}.
validity:
  after: expired on {date}
  before: is not valid until {date}
  unknown: has expired or is not yet valid
clientCertificate: "Fix the certificate of {who}, such as apiserver-etcd-client.crt of kube-apiserver. Also check that --trusted-ca-file has that client's CA. If the connection comes from the member's own host, the client may be etcd's gRPC gateway, which presents the certificate in --cert-file. {remedy}"
# etcd rejects its own HTTP gateway.
gateway:
  whose: the server certificate of {member} (--cert-file), which its own gRPC gateway presents to the client port {address},
  usage: Reissue the certificate in --cert-file with both serverAuth and clientAuth, and restart etcd. The peer certificates are not involved.
  authority: Add the CA that signed --cert-file to --trusted-ca-file, or reissue that certificate from the trusted CA, and restart etcd. The peer certificates are not involved.
# The slowest step of a traced request. They are appended to a sentence.
steps:
  agreement: '; the slowest one waited for Raft agreement (ReadIndex), which depends on the leader, the network and the disks, not on the size of the request'
  backlog: '; the slowest one waited for the member to apply earlier writes'
  commit: '; the slowest one waited for its Raft commit, which needs a WAL fsync on a quorum of members and so points to a slow disk or network'
  largeRange: '; the slowest one was a large range read of {count} keys[ under "{prefix}"]'
  range: '; the slowest one spent its time scanning the keys[ under "{prefix}"] in the index or the database'
  other: '; the slowest one spent its time in the step "{step}"'
# Problems that are known only from an error. {quote} is the line, in parentheses.
errors:
  logged: '{member} reported that {problem}{quote}[; this was logged {repeats}]'
  clientPanic: '{problem}; a program that uses or embeds etcd panicked on this error{quote}'
  fatal: '{member} {how}: {problem}{quote}'
  noPeer: '{member} did not start: it could not fetch the cluster from its peers, because {problem}{quote}'
  before: 'just before, it logged {quotes}'
  rejected: 'rejected connection[ from {address}][: {error}]'
  notApplied: 'failed to apply request[: {error}]'
# Values for {repeats}.
repeats:
  twice: twice
  times: '{count} times[, about every {everyMs}]'
  eachSecond: '{count} times, about once a second'
# A lost quorum that has the same cause for every peer. The keys of `common` are problem ids.
quorum:
  lost: '{cause}, so {who} could not elect a leader without a quorum'
  killedWaiting: '{cause}, so {member} had no quorum, and was killed before it was ready'
  common:
    peer-without-name: 'the {targets|hostname|hostnames} {targets} of {peers} {targets|does|do} not resolve in DNS'
    peer-down: '{peers} {peers|is|are} not running, or {peers|listens|listen} on another address (connection refused at {targets})'
    peer-cut-off: 'a firewall or the network drops peer traffic to {targets}, or the {peers|host|hosts} of {peers} {peers|is|are} down'
  unanswered: '{peers} {peers|is|are} down or unreachable ({count} election terms passed without a new leader, and the log shows no vote from a peer)'
# What changed shortly before a problem began, and whether it recurs. They are appended to its sentence.
circumstances:
  preceded: '; it began[ {afterMs}] after {change}'
  changedStart: '; just before, {member} had restarted, and {differences}'
  differs: '{name} changed from {before} to {after}'
  version: the etcd version
  cluster: the cluster ID
  member-added: '{peer} was added to the cluster'
  member-removed: '{peer} was removed from the cluster'
  backed-up: '{member} began to stream a backup'
  defragmenting: '{member} began to defragment'
  sends-snapshot: '{member} began to send a snapshot to {peer}'
  periodic: '; it recurred {count} times at intervals of {everyMs}, which points to a scheduled job or a probe'
restarts:
  leftCluster: '{member} lost its data directory and left its cluster: it now serves a new, empty cluster of its own, so clients must be kept away from it'
  revisionFell: '{member} restarted with older data: its revision fell from {before} to {after}, as it does after a restore from a backup'
# Values for the placeholders of the same name.
was: '{members|was|were}'
noSlowSync: no WAL fsync took more than 1 s
joined: '{when} a voter was added, which stopped writes for about {ms}, until it had started.'
paused: '{when} the log of {member} has a gap, and continues with a new process. No shutdown was logged.'
killedStarting: '{member} was killed from outside before it was ready, and logged no error'
upTo: up to {longestMs}
# Clauses that are appended to the sentence of a problem.
fatalLine: '{origin} logged a fatal error[ at {time}]{quote}.'
manySlow: '{member} logged {count} slow {kinds}, which took up to {longestMs}'
requestKinds:
  read: reads
  write: writes
after:
  noLeader: there was no leader when the logs end
  exceptStalls: ', not counting those that waited for a slow fsync or a defragmentation'
  orDisk: ', or its disk stalled (this excerpt may lack the fsync warning)'
  stayedDown: ', and the logs show no restart'
  restarted: ', and restarted {afterMs} later'
  restartedWithin: ', and restarted within {afterMs}'
  restartedImmediately: ', and restarted immediately'
  removed: ', and was removed from the cluster {afterMs} later'
  reconnected: ', and was back {afterMs} later'
  crashLoop: '; this happened {count} times in a crash loop'
  crashLoopEnded: '; this happened {count} times in a crash loop, and then the member stayed up'
  alarmStateUnknown: '; this etcd version does not log whether the alarm is still raised'
  diskFull: '; {member} also ran out of disk space'
  quotaInUse: '; {member} had {inUseBytes} of its {limitBytes} quota in use'
  fileInUse: '; {member} had {inUseBytes} of its {limitBytes} database file in use'
# Remedies that replace the manual steps when a distribution manages etcd.
# The result when no cause was found.
quiet:
  healthy: No problems found {period} ({read}).
  unexplained: '{observations} Nothing else in the etcd log explains this ({read}, {period}).'
  stopped: '{when} {member} was stopped by an external signal (SIGTERM)[ {upMs} after startup], and did not restart in this log; etcd itself did not fail.'
  other: 'A client or wrapper of etcd reports: {problem}{evidence}.'
  notReady: 'The log of {member} ends before it was ready[, {afterMs} after it started].'
  unknownMessage: '{member} logged an unrecognized {isError|error|warning}[ {repeats}]{quote}.'
  knownMessage: '{member} logged a warning[ {repeats}]{quote}.'
  lateHeartbeats: '{member} sent heartbeats up to {ms} late, which points to a slow disk or CPU starvation. That is a problem only if it happens often.'
  slowRequests: 'Requests on {member} took up to {ms}, which points to a slow disk or CPU starvation. That is a problem only if it happens often.'
  tracedRequests: 'Requests on {member} took up to {ms}{step}. That is a problem only if it happens often.'
  failedSnapshot: '{member} failed to send a snapshot to {peer}, which lags behind. If this repeats, check the log of that member and the network to it.'
  notFromServer: The input has no log lines from the etcd server itself.
  briefAbsence: '{member} could not reach {peer}{quote}. That is a problem only if it happens often.'
  lostPeer: '{member} lost its connection to {peer}{quote}, and did not reconnect in these lines.'
  stuckReads: 'Reads on {member} waited more than 500 ms for the leader, which points to a slow disk, a slow network or an election.'
  missedTicks: '{member} missed Raft ticks, which points to CPU starvation.'
  slowCompaction: 'A compaction on {member} took {ms}, which points to a slow disk or a large number of revisions.'
  ignoredVotes: '{member} has a leader, but {peer} keeps asking for votes: {peer} is restarting, or receives no messages from the leader.'
  more: '{count} more {count|kind of message is|kinds of message are} unexplained.'
# Input that is not an etcd log: what it is (after "these are"), and what to provide instead.
otherInput:
  metrics:
    what: metrics
    instead: 'Provide the etcd server log: "journalctl -u etcd", "kubectl logs -n kube-system etcd-NODE", or the files in /var/log/pods/kube-system_etcd-*. To check the metrics of a running cluster, run "bench check --endpoints ...".'
  journalExport:
    what: entries from "journalctl -o export" or "-o verbose"
    instead: Export them again without that flag, or with "-o json".
  kubernetes:
    what: log lines of a Kubernetes component, such as kube-apiserver, which is an etcd client
    instead: 'Provide the etcd server log: "journalctl -u etcd", "kubectl logs -n kube-system etcd-NODE", or the files in /var/log/pods/kube-system_etcd-*.'
  csv:
    what: CSV rows
    instead: Export the raw log lines, as text or JSON.
  json:
    what: JSON objects with no etcd log line in any field
    instead: Provide the lines as etcd wrote them, with "level", "ts", "caller" and "msg".
  logfmt:
    what: logfmt records
    instead: Provide the lines as etcd wrote them.
