# The report of a period in Prometheus. src/troubles/template.ts describes the syntax.
headline:
  quiet: 'no incident from {period}, in a cluster of {members} {members|member|members}'
  over: '{count} {count|incident|incidents}, {count|which is|all of which are} over (period checked: {period})'
  ongoing: '{count} {count|incident|incidents}, of which {ongoing} {ongoing|was|were} still ongoing at the end (period checked: {period})'
  unseenMembers: 'no incident found from {period}, but Prometheus lacks data for some members'
  tooFewMetrics: 'no incident found from {period}, but Prometheus has no metric that shows whether etcd was slow'
  tooLittleData: 'no incident found, but Prometheus lacks data for too much of {period}'

span: '{from} to {to} UTC'
since: 'since {from} UTC'
occurrence: '{when}: {what}'
quorumLost: '{loss}: {what}'
quorumLostTitle: 'Quorum lost[ ({title})]'
checkLonger: These values may be left over from an earlier incident. Check a period of at least an hour before you change anything.
causeNotFound: '{symptom}; cause not found'
effects: 'At the same time, {effects}'
allStopped: All members stopped at about the same time, which suggests a shared cause such as power, a common host or storage, or automation
repeated: 'This happened {count} times{isComplete|:|, most recently} {times}'
identifyMember: '"etcdctl member list" shows the peer URL of this ID, and whether the member has ever started.'
checkNow: 'To see the current state and the repair steps, run "bench check --endpoints local" on a member''s host, or "bench check --kube".'
minorEvents: Events that were not incidents

events:
  separateCluster: '{member} {hasRestarted|restarted|ran} as a separate single-member cluster, while the other members had their own leader (split brain)'
  restartedEmpty: '{member} restarted without its data as a separate single-member cluster (split brain): its database shrank from {beforeBytes} to {bytes}, while the other members had their own leader'
  twoLeaders: '{members} were leaders at the same time, and each committed writes: the members ran as separate clusters (split brain)'
  neverStarted: 'member {id} was added, but never connected to its peers[, and was removed after about {ms}]'
  absent: 'member {id} was in the member list, but connected to no peer: it was down, unreachable or never started'
  startedLate: 'member {id} was added, and connected to its peers about {ms} later'
  removed: '{member} was removed from the cluster'
  replaced: '{member}[ was down for about {ms}, and] rejoined as a new member'
  downUntilRemoved: '{member} did not respond for about {ms}, and was then removed from the cluster'
  massDeletion: '{share} of the keys were deleted or expired: their number fell from {before} to {after}'
  rejectedWrites: 'etcd rejected {count} of {all} write requests with the status {code}'
  oomKill: '{member} was OOM-killed[ {times} times][ and was down for about {ms}][ (etcd used up to {bytes})]'
  nodeOomKill: '{member} was probably OOM-killed[ {times} times]: it exited when the kernel of its node killed a process for lack of memory[, and was down for about {ms}][ (etcd used up to {bytes})]'
  reboot: 'the node of {member} rebooted[, and the member was down for about {ms}]'
  crashLoop: '{member} was in a crash loop, and restarted at least {count} times'
  down: '{member} was down for about {ms}, and then restarted[ ({times} restarts)]'
  restarted: '{member} restarted[ {times} times]'
  stillDown: '{member} has not responded to Prometheus or to its peers'
  unscraped: 'the member with ID {member}, which Prometheus does not scrape, was disconnected from its peers'
  rollingRestart: the members restarted one at a time (a rolling restart)
  paused: '{member} was paused: it responded to neither Prometheus nor its peers for about {ms}, and then continued without a restart'
  hung: '{member} was probably paused: a scrape waited {ms} for its response'
  unreachable: '{member} was probably cut off from the network: Prometheus and its peers lost contact for about {ms}, but the process did not restart'
  partitioned: '{member} was partitioned from its peers: it kept running, but had no leader for about {ms} while the others had one'
  flapping: '{member} probably had an unreliable connection to its peers: it repeatedly lost and regained its leader, and had none for about {ms} in total'
  split: all members were running, but the network between them was partitioned
  throttled: '{member} was CPU-throttled in up to {share} of scheduler periods'
  starved: '{member} was probably starved of CPU: it took up to {peakMs} to serve /metrics (usually {usualMs}), which needs CPU time but no disk I/O'
  lateDespiteDisk: '{member} was probably starved of CPU: its heartbeats were late, although the mean WAL fsync took at most {ms}'
  barelyRan: '{member} was probably starved of CPU: for about {ms} it used little CPU time, its scrapes timed out, and its peers heard from it only intermittently'
  delayedFsyncs: 'WAL fsyncs on {members} appeared slow, which a lack of CPU time causes even on a healthy disk'
  blockedByDisk: 'the disk of {member} stalled: the member waited for WAL fsyncs, and did not respond for about {ms}'
  stalledDisk: 'the disk of {member} stalled: {count|one WAL fsync|two WAL fsyncs together} took {ms}[ (usually {usualMs})]'
  slowFsync: 'the disk of {member} stalled: {count|one WAL fsync|two WAL fsyncs} took more than {isLong|4|1} s[ (usually {usualMs})]'
  slowDisk: 'the disk of {member} was slow: the mean WAL fsync took up to {peakMs}[ (usually {usualMs})][, and {count} {count|fsync|fsyncs} took more than 1 s]'
  slowCommits: 'the mean backend commit on {member} took up to {peakMs} (usually {usualMs})'
  defragmentation: 'a defragmentation blocked {member} for {ms}'
  slowNetwork: 'the network {members|to|between} {members} was probably slow or lossy: peer round trips took up to {peakMs}[ (usually {usualMs})]'
  quota: 'the database reached its quota ({bytes} of {quotaBytes})[, and etcd rejected {count} {count|write|writes}]'
  descriptors: '{member} ran out of file descriptors for new connections ({count} open, limit {limit})'
  writeFlood: 'clients flooded the cluster with writes: up to {peakPerSec} (usually {usualPerSec})[, and up to {bytes}/s of requests]'
  largeWrites: 'clients sent unusually large requests: up to {peakBytes}/s (usually {usualBytes}/s)'
  heavyReads: 'clients read heavily from {member}: it sent up to {peakBytes}/s (usually {usualBytes}/s)[, and served range requests at up to {peakPerSec}]'
  noQuorum: 'the cluster had no quorum for about {ms}, and could not accept writes[ (its {size} members included {unstarted}, which had been added but had not joined)]'
  noLeader: 'the cluster had no leader for about {ms}, and could not accept writes'
  leaderMoved: 'the leader changed from {before} to {after}'
  leaderChanges: 'the leader changed {count} {count|time|times}'
  behind: '{member} fell up to {count} Raft entries behind'
  lateHeartbeats: '{member} sent {count} {count|heartbeat|heartbeats} late'
  failedRequests: '{count} requests failed or timed out'
  slowApplies: '{count} requests on {member} took longer than 100 ms'

titles:
  separateCluster: Split brain
  twoLeaders: Split brain
  unstarted: Member not started
  removed: Member removed
  massDeletion: Mass deletion
  rejectedWrites: Rejected writes
  oomKill: OOM kill
  reboot: Node reboot
  crashLoop: Crash loop
  down: Member down
  rollingRestart: Rolling restart
  throttled: CPU throttling
  paused: Process paused
  unreachable: Member unreachable
  partitioned: Network partition
  flapping: Unreliable network
  split: Network partition
  quota: Quota exceeded
  descriptors: Out of file descriptors
  defragmentation: Defragmentation
  writeFlood: Flood of writes
  heavyReads: Heavy reads
  starved: CPU starvation
  stalledDisk: Stalled disk
  slowDisk: Slow disk
  slowCommits: Slow backend commits
  slowNetwork: Slow network
  noLeader: No leader
  behind: Member behind
  lateHeartbeats: Late heartbeats
  leaderChange: Leader changes
  failedRequests: Failed requests
  slowApplies: Slow requests

# These must be harmless, and useful after the incident is over.
remedies:
  separateCluster: 'While the member runs separately, keep clients away from it. It may have accepted writes that the others lack, so save them with "etcdctl snapshot save", and keep every data directory.'
  twoLeaders: 'Compare the cluster IDs and revisions of the members with "etcdctl endpoint status -w json". Each cluster may have writes that the other lacks, so save a snapshot of each, and keep every data directory.'
  unstarted: 'If "etcdctl member list" still shows the member as unstarted, start it or read its server log. Add members with --learner, because a voting member counts toward the quorum size before it starts.'
  removed: No action is needed if the removal was planned.
  massDeletion: 'If the deletion was not intended, save a snapshot now, before a compaction discards the old values. "bench fix bring-back" recovers keys from the history or from a backup.'
  rejectedWrites: Find the error in the client's log, and pass it to "bench explain".
  oomKill: 'Confirm the kill with "journalctl -k" on the node, or with "kubectl describe pod". Then raise the memory limit of etcd, or find the large reads or other processes that used the memory.'
  reboot: 'If the reboot was not planned, read the end of "journalctl -b -1" on the node.'
  crashLoop: 'Metrics do not show why a process exits. Save the member''s server log of that time, and run "bench check --log FILE".'
  down: 'Metrics do not show whether the member was stopped, was killed or crashed. Save its server log of that time, and run "bench check --log FILE".'
  rollingRestart: No action is needed if the restart was planned.
  throttled: Raise or remove the CPU limit of the etcd container (resources.limits.cpu).
  paused: 'Look for a VM snapshot or live migration, a frozen container, swapping or SIGSTOP at that time. If "journalctl" on the node has the same gap for other services, the whole node was paused.'
  unreachable: 'Check the network and firewall of the node at that time. If "journalctl" on the node has a gap, the whole node was paused instead.'
  partitioned: Look for firewall, network policy or routing changes at that time that affected the peer port (usually 2380) of the member.
  flapping: 'Check the node for packet loss ("ip -s link", "nstat -az TcpRetransSegs"), and the network for congestion at that time.'
  split: Look for firewall, network policy or routing changes at that time that affected the peer port (usually 2380).
  quota: 'Run "bench check --contents" against the cluster. It shows what fills the database, and whether the NOSPACE alarm is still active.'
  descriptors: Find the client that opened so many connections, or raise the limit (LimitNOFILE).
  defragmentation: Defragment one member at a time, outside peak hours, and the leader last.
  writeFlood: 'Find the job or controller that ran at that time. If the load returns, "bench check --traffic" shows which keys are written.'
  heavyReads: 'Find the client that listed or watched large ranges at that time. "bench check --log FILE" on the member''s server log shows the slow requests and their prefixes.'
  starved: Check whether etcd has a CPU limit (resources.limits.cpu or CPUQuota=), and what else used the CPUs of the node at that time.
  stalledDisk: 'Look for I/O errors in "journalctl -k" on the node, and for volume snapshots or storage failovers at that time.'
  slowDisk: 'Find out what else used the disk at that time, such as a backup or an image pull, and whether the volume reached its IOPS limit. "bench check" on the node measures the disk.'
  slowCommits: Find out what else used the disk of the data directory at that time, such as a backup, or whether a large compaction ran.
  slowNetwork: Check the link for congestion, packet loss and traffic shaping at that time. etcd publishes round trips every 30 s, so the times are approximate.
  noLeader: &readLogs 'Save the server logs of all members for that time, and run "bench check --log FILE" on them.'
  behind: *readLogs
  lateHeartbeats: *readLogs
  leaderChange: *readLogs
  failedRequests: *readLogs
  slowApplies: *readLogs

nodes:
  full:
    cause: 'The probable cause is a full disk: a file system on the {members|node|nodes} of {members} had run out of space'
    normal: 'no disk-backed file system of the node was full'
    remedy: 'Check with "df -h" whether the data directory is on that file system (node_filesystem_avail_bytes), and find what filled it. "bench check --log FILE" on the member''s server log shows why etcd exited.'
  memory:
    cause: 'The probable cause is memory pressure: the {members|node|nodes} of {members} stalled waiting for memory {share} of the time (usually {usualShare})'
    normal: 'the node stalled waiting for memory at most {share} of the time'
    remedy: Find the process that used the memory of the node at that time, and limit it or move it to another node.
  writer:
    cause: 'The probable cause is another writer: the {members|node|nodes} of {members} wrote {bytes}/s to one disk (usually {usualBytes}/s), while the load on etcd did not rise[. The pod {pod} wrote most of it]'
    normal: 'the node wrote at most {bytes}/s to any disk'
    remedy: 'Find the job that wrote at that time, such as a backup or an image pull. If it shares a disk with etcd, give etcd a dedicated disk.'
  steal:
    cause: 'The probable cause is CPU steal: the hypervisor withheld {share} of the CPU time of the {members|node|nodes} of {members} (usually {usualShare})'
    normal: 'CPU steal was at most {share}'
    remedy: Check whether the VM ran out of CPU credits or its hypervisor was overcommitted. Run etcd on VMs with dedicated CPUs.
  busy:
    cause: 'The probable cause is CPU saturation: the CPUs of the {members|node|nodes} of {members} were {share} busy (usually {usualShare})'
    normal: 'the CPUs of the node were at most {share} busy'
    remedy: Find the workload that used the CPUs at that time. Move it to another node, or reserve CPU for etcd (CPUWeight= in systemd, a CPU request in Kubernetes).
  retransmits:
    cause: 'The probable cause is packet loss: the {members|node|nodes} of {members} retransmitted {share} of all TCP segments (usually {usualShare})'
    normal: 'the node retransmitted at most {share} of its TCP segments'
    remedy: 'Check the node for interface errors and drops ("ip -s link", "tc -s qdisc"), and the network for congestion at that time.'

normal:
  noOomKill: the node recorded no OOM kill
  fsync: 'the mean WAL fsync took at most {ms}'
  throttled: 'throttled in at most {share} of scheduler periods'
  roundTrip: 'peer round trips took at most {ms}'
  sent: 'no member sent more than {bytes}/s to clients'

levels:
  members: no member had an outage or restarted on its own
  leader: the cluster had a leader, and leader changes were rare
  disk: 'the mean WAL fsync usually took {usualMs}, and at most {peakMs}'
  slowDisk: 'the mean WAL fsync on {members} usually took {usualMs}, which is above the limit of {limitMs}'
  network: 'peer round trips usually took {usualMs}'
  slowNetwork: 'peer round trips usually took {usualMs}, which is above the limit of {limitMs}'
  brieflySlowNetwork: 'peer round trips took {usualMs} in this short period, which is above the limit of {limitMs}'
  fewRoundTrips: too few peer round trips were measured outside incidents to know their usual value
  quota: 'the database used {share} of its quota at the end of the period'
  load: 'writes usually arrived at {usualPerSec}, and at most at {peakPerSec}'
  requests: '{count} {count|request|requests} failed'
  rejections: '{count} {count|write was|writes were} rejected as invalid or unauthorized'
  keys: 'the number of keys went from {first} to {last}'

missing:
  rejections: the data has no grpc_server_handled_total for invalid or unauthorized writes
  keys: the data has no etcd_debugging_mvcc_keys_total
  members: Prometheus has no process_start_time_seconds for etcd, so restarts are invisible
  leader: Prometheus has no etcd_server_has_leader
  disk: Prometheus has no WAL fsyncs in etcd_disk_wal_fsync_duration_seconds
  cpu: Prometheus has no cAdvisor throttling metrics for etcd, so CPU starvation can only be inferred
  network: Prometheus has no etcd_network_peer_round_trip_time_seconds, which a single member does not export
  quota: Prometheus has no etcd_server_quota_backend_bytes, or the quota is disabled
  load: Prometheus has no etcd_server_proposals_committed_total
  requests: Prometheus has no etcd_server_proposals_failed_total

areas:
  members: restarts
  leader: leadership
  disk: disk latency
  cpu: CPU throttling
  network: peer latency
  quota: the quota
  load: load
  requests: failed requests
  rejections: rejected writes
  keys: mass deletions

coverage:
  gaps: 'Prometheus has no samples for {times}[, and for {more} shorter gaps]. The data covers {share} of the period'
  blindSpot: 'Prometheus could not scrape {member} from {when}. No other metric confirms an outage, so the scrapes themselves may have failed'
  unscraped: 'The cluster has {size} members, but Prometheus scrapes only {count}. Add the others to its scrape configuration'
  checked: 'Checked {checked}, in steps of {stepMs} (scrape interval: {scrapeMs})[. The data has no metrics for {unchecked}]'
  coarse: Steps this long can hide the cause of a short incident. For exact times, check a shorter period

table:
  title: Members
  member: member
  scraped: scraped
  restarts: restarts
  share: '{share}'

charts:
  up: Successful scrapes
  hasLeader: Has a leader
  isLeader: Is the leader
  fsync: Mean WAL fsync
  commit: Mean backend commit
  scrape: Scrape duration
  roundTrip: Slowest peer round trip
  throttled: CPU-throttled periods
  memory: Resident memory
  database: Database size
  openFiles: Open file descriptors
  writes: Committed proposals
  sent: Bytes sent to clients per second
  failures: Failed requests
  rejections: Rejected writes
  keys: Keys
