# The checks of a running cluster. src/troubles/rule.ts says what the fields are.

members:
  title: Every member is running and responds
  threshold: all members, and all endpoints on the command line
  warns: The check fails if a member, or an endpoint on the command line, does not respond. The result is a warning instead if the member is a learner, or if the cause may be this host's connection to the member.
  trouble: member-silent

quorum-margin:
  title: The cluster tolerates a member failure
  threshold: more healthy voting members than the quorum
  warns: The check fails if the cluster has lost quorum, or would lose quorum if one more member failed. A healthy cluster of one or two voting members never tolerates a failure, so it gets a warning instead.
  source: Raft
  trouble: thin-margin

writes:
  title: Writes work
  threshold: a quorum, a leader, no alarm, and no request through Raft that timed out
  warns: The check fails if the evidence shows that writes fail, and no other check does.
  trouble: timed-out-requests
  effect: no-writes

leader:
  title: All members follow one leader
  threshold: one leader, the same for all
  warns: The check fails if the cluster has no leader, or if the members disagree about which member is the leader.
  source: Raft
  trouble: no-leader
  why: A member without a leader accepts no writes, and its serializable reads may be stale.
  remedy: Check that the members can reach each other on their peer ports. To see which connections fail, run "bench check --log FILE" on their server logs.

outsiders:
  title: Every server that responds belongs to this cluster
  threshold: one cluster, with one member list
  warns: The check fails if the server at an endpoint was removed from the cluster, or belongs to another cluster.
  trouble: other-cluster
  why: Clients that reach that server read different data, and their writes never reach the cluster.

peer-connections:
  title: Members can connect to each other
  threshold: each at its peer URL in the member list
  warns: The check warns if members cannot connect to a peer URL in the member list. It fails if the cluster also has no leader, or cannot tolerate another member failure.
  source: etcd, runtime reconfiguration
  trouble: peer-url

peer-links:
  title: Followers are connected to each other
  threshold: every pair, in two samples
  warns: The check warns if two followers have no connection to each other. To rule out a brief reconnect, the connection must be missing in two consecutive samples.
  source: own; etcd_network_active_peers
  trouble: followers-apart

first-snapshot:
  title: New members have received their first snapshot
  threshold: no member is waiting for its first snapshot
  warns: The check warns if a new member is still waiting for its first snapshot from the leader. It fails if the transfer keeps failing, or if the cluster cannot accept writes in the meantime.
  source: Raft; etcd, "failed to send database snapshot"
  trouble: first-snapshot

reads:
  title: Every member serves reads
  threshold: a linearizable and a serializable read on each member, within 2 s, or 8 s on retry
  warns: The check sends a linearizable read and a serializable read to each member. It fails if a member responds to status requests, but does not serve one of these reads.
  trouble: failed-reads

health-latency:
  title: Health checks are fast
  threshold: less than {tookMsMax} ms
  warns: The check warns if saved output of `etcdctl endpoint health` shows that a healthy member needed {tookMsMax} ms or more.
  limits: { tookMsMax: 1500 }
  trouble: slow-requests
  effect: slow
  why: A health check is one linearizable read, which normally takes milliseconds.

restart-loop:
  title: No member is in a restart loop
  threshold: fewer than {countMin} restarts in a row
  warns: The check warns if the log of a running member shows {countMin} or more restarts in a row, each within ten minutes of the last.
  limits: { countMin: 3 }
  why: The member looks healthy between restarts, but each one drops its client connections, and may cause an election.
  remedy: Find out what stops etcd. "journalctl -u etcd" or "kubectl describe pod" shows the exit status, failed probes and OOM kills.
  effect: thin-margin

declared-state:
  title: Each member runs as its configuration declares
  threshold: the files, the process and the member list agree
  warns: The check warns if the configuration file, the flags and environment of the process, and the member list disagree.
  why: A change has not taken effect, or the next start behaves differently. etcd reads its configuration only at startup, and ignores the --initial-* flags once it has data.
  remedy: Decide which value is intended, and correct the other one.

displaced-member:
  title: The etcd on each client port is the configured one
  threshold: no other etcd on the port of a static pod, or of a unit that tries to start
  warns: The check fails if a manifest or unit cannot start, because an etcd with another data directory and other peer URLs listens on its client port.
  why: Clients reach the other etcd, which has none of their data.
  trouble: port-taken
  effect: no-writes

saved-member-lists:
  title: The saved member lists agree
  threshold: no list differs from equal lists before and after it
  warns: The check warns if one saved member list differs from the equal lists that were taken before and after it.
  why: A member with another list has not applied the latest membership changes, or its data has diverged.
  remedy: Repeat "etcdctl member list" against each member separately. If the lists still differ, check the server log of the member that disagrees.

alarms:
  title: No alarm is raised
  threshold: none
  warns: The check fails if etcd has raised an alarm, such as NOSPACE or CORRUPT.
  source: etcd, maintenance guide
  why: While NOSPACE is raised, etcd rejects every put. While CORRUPT is raised, it rejects every write, and reads may return wrong data.

corruption:
  title: All members have the same data
  threshold: equal hashes at one revision
  warns: The check fails if the members' key-value hashes differ at the same revision, which means that the members have different data.
  source: etcd, data corruption
  trouble: unequal-data
  effect: wrong-data
  why: Clients read different data from different members, and the difference never heals by itself.

quota-used:
  title: The database is well below its quota
  threshold: '{quotaShareWarn} of the quota; {quotaShareFail} fails'
  warns: The check warns if a member's database file has reached {quotaShareWarn} of its quota. It fails at {quotaShareFail}.
  limits:
    quotaShareWarn: 0.8
    quotaShareFail: 0.95
  source: own; etcd-mixin (etcdDatabaseQuotaLowSpace)
  trouble: quota-near

fragmentation:
  title: The database file is mostly in use
  threshold: less than half is free space, in files above {fragmentedBytesMin}
  warns: The check warns if a member's database file is larger than {fragmentedBytesMin} and at least half of the file is free space.
  limits:
    fragmentedBytesMin: 104857600 # 100 MiB
  source: etcd-mixin (etcdDatabaseHighFragmentationRatio)
  trouble: fragmentation

dead-runs:
  title: No benchmark has left keys behind
  threshold: no killed run of bench under /quorumbench/
  warns: The check warns if a run of `bench` was killed before it had deleted its keys. It does not look under another `--prefix`.
  source: quorumbench
  why: The keys use up the quota, and no compaction removes them.
  remedy: Delete the keys and leases of those runs. All other keys stay.

history-kept:
  title: Old revisions are compacted
  threshold: compacted at least once in {keptRevisionsMin} revisions
  warns: The check warns if {keptRevisionsMin} revisions or more have accumulated without any compaction.
  limits:
    # Less history is not worth a compaction.
    keptRevisionsMin: 100000
  trouble: no-compaction

refusals:
  title: etcd accepts client writes
  threshold: no sustained rejections; since startup, less than {invalidShareMin} rejected as invalid, and less than {otherShareMin} for other reasons
  warns: The check warns if etcd keeps rejecting writes. It also warns if, since startup, etcd has rejected {invalidShareMin} of writes as invalid or {otherShareMin} for another reason, unless that has evidently stopped.
  limits:
    invalidShareMin: 0.05
    otherShareMin: 0.2
    # Fewer or rarer rejections since startup may be old typing errors.
    countMin: 20
    perSecMin: 0.01
  source: own; etcd's gRPC status codes
  trouble: refused-writes
  effect: slow

connections:
  title: Members can accept more connections
  threshold: '{connectionShareWarn} of the connections that etcd can accept'
  warns: The check warns if a member uses {connectionShareWarn} of the file descriptors that are available for connections. It fails if none are left.
  limits:
    connectionShareWarn: 0.8
  source: etcd, "80% of the file descriptor limit is used"
  trouble: few-descriptors
  why: Each connection uses a file descriptor. When none is left, new clients and health checks hang.

logins:
  title: Clients authenticate once, not for each request
  threshold: one login per {requestsPerLoginMax} requests
  warns: The check warns if clients authenticate frequently, with at least one login for every {requestsPerLoginMax} requests.
  limits:
    requestsPerLoginMax: 10
  source: own; etcd hashes passwords with bcrypt
  trouble: many-logins
  effect: slow

watchers:
  title: Clients cancel unused watches
  threshold: '{watchersMin} watches or more, and more per stream than there are keys'
  warns: The check looks for clients that never cancel their watches. It warns if a member has at least {watchersMin} watches, and the average gRPC stream has more watches than the database has keys.
  limits:
    # Kubernetes has a few thousand, at most one per kind and API server.
    watchersMin: 1000
  trouble: many-watches

slow-watchers:
  title: Clients read their watches
  threshold: fewer than {eventsMin} events pending for a slow watcher, in three samples
  warns: The check warns if at least {eventsMin} events stay pending for several seconds because a client reads its watch too slowly.
  limits:
    # etcd queues 128 responses for a client, and then counts its watches as slow.
    eventsMin: 100
  trouble: slow-watcher
  effect: slow

leases:
  title: Clients renew or revoke their leases
  threshold: '{leasesMin} leases or more, over {leasesPerClient} per connection, and more than there are keys or {leasesMany}'
  warns: The check looks for clients that create too many leases. It warns if the cluster has at least {leasesMin} leases, with more than {leasesPerClient} leases per client connection. Up to {leasesMany} leases are accepted if the cluster has at least as many keys as leases.
  limits:
    # Kubernetes has a few hundred: it uses one for up to 1,000 events.
    leasesMin: 1000
    # From about 25,000 on people report leases that are not renewed in time.
    leasesMany: 20000
    leasesPerClient: 10
  trouble: many-leases

bulk-reads:
  title: Clients avoid large range reads
  threshold: '{bulkBytesMin}/s, excluding watches, backups and single keys'
  warns: The check warns if clients read {bulkBytesMin} per second or more from a member. Watches, backups and reads of single keys are not counted.
  limits:
    # About the size of one list of all pods in a large Kubernetes cluster.
    bulkBytesMin: 10485760 # 10 MiB
  trouble: large-reads
  effect: slow
  why: etcd builds each response in memory. Large responses delay other requests, and can cause an OOM kill.
  remedy: 'Find the client that repeatedly lists a whole prefix. The server log shows the prefix and the response size in lines with "apply request took too long" or "read-only range request". Make the client list once and then watch, or paginate its reads (--limit).'

cpu:
  title: Members have CPU headroom
  threshold: '{cpuShareMax} of the CPUs available to etcd, during the check'
  warns: The check warns if etcd uses at least {cpuShareMax} of its CPUs during the check. When run on a member's host, the check also takes the member's CPU limit into account.
  limits:
    cpuShareMax: 0.8
  trouble: cpu
  effect: slow
  why: Requests, fsyncs and heartbeats wait for a CPU, and late heartbeats trigger elections.
  remedy: 'Find the source of the load: large range reads, password logins and new connections use the most CPU. To see where the writes come from, add --traffic. Alternatively, give etcd more cores.'

wal-fsync-latency:
  title: A WAL fsync takes under {ms} ms
  threshold: a p99 or a mean of {ms} ms during the check
  warns: The check warns if the p99 or the mean of a member's WAL fsync latency during the check is above {ms} ms.
  limits:
    # For clusters, their last week, hosts and runs. --profile chooses another one for the first three.
    ms: 10
    # A p99 above it for ten minutes is worth an alert.
    alertMs: 100
  source: etcd FAQ, "failed to send out heartbeat on time"
  trouble: slow-disk
  effect: slow

backend-commit-latency:
  title: A backend commit takes under {ms} ms
  threshold: a p99 or a mean of {ms} ms during the check
  warns: The check warns if the p99 or the mean of a member's backend commit latency during the check is above {ms} ms.
  limits:
    ms: 25
    alertMs: 250
  source: etcd FAQ, "apply entries took too long"
  trouble: slow-commits
  effect: slow

elections:
  title: Leader changes are rare
  threshold: '{perHour} changes an hour'
  warns: The check warns if a member has seen more than {perHour} unplanned leader changes per hour, on average since the member started.
  limits:
    perHour: 3
  trouble: elections
  effect: slow

member-behind:
  title: No member lags behind the leader
  threshold: less than a minute of writes behind the leader
  warns: The check warns if a member lags behind the leader by more than one minute's worth of writes.
  trouble: member-behind
  remedy: Check the member's disk latency, CPU and network path to the leader. Run "bench check --endpoints local" on its host, and "bench check --log FILE" on its server log.

round-trip:
  title: Peer round trips are fast and stable
  threshold: '{roundTripMsMax} ms, and a p99 within {unstableFactor} times the usual round trip'
  warns: The check warns if the round-trip time between members is above {roundTripMsMax} ms. It also warns about latency spikes, where the p99 round-trip time is above 50 ms and more than {unstableFactor} times the usual value.
  limits:
    roundTripMsMax: 50
    # If the p99 is above this multiple of the usual round trip, some are much longer than the timeouts allow for.
    unstableFactor: 5
  source: etcd tuning guide; production guides for Kubernetes
  trouble: far-apart
  effect: slow

clocks:
  title: The members' clocks agree
  threshold: '{secondsMax} s'
  warns: The check warns if the clocks of two members differ by more than {secondsMax} s.
  limits:
    secondsMax: 1
  source: etcd, "the clock difference against peer is too high"
  trouble: clocks

certificates:
  title: Certificates are valid, with the required names and key usages
  threshold: '{daysWarn} days left; {daysFail} days fails; the names and key usages that peers and Go clients require'
  warns: The check warns if a certificate expires within {daysWarn} days, or if Go clients or etcd itself would reject the certificate. The check fails if a certificate expires within {daysFail} days, or if other members reject the certificate.
  limits:
    daysWarn: 30
    daysFail: 7
  trouble: certificate
  why: Without a valid certificate, TLS handshakes with peers and clients fail.

object-size:
  title: Every object fits into a request
  threshold: '{requestShareWarn} of {requestBytesMax}, the default of --max-request-bytes'
  warns: With `--contents`, the check warns if a stored object has reached {requestShareWarn} of etcd's default request size limit, which is {requestBytesMax}.
  limits:
    # etcd's default for --max-request-bytes. Key, value and some bytes more have to fit.
    requestBytesMax: 1572864 # 1.5 MiB
    requestShareWarn: 0.8
  source: etcd, system limits
  trouble: large-object

heavy-writer:
  title: No single writer overloads the cluster
  threshold: half of all writes or bytes, while disks are slow or the quota is filling
  warns: When disks are slow or the quota is filling up, the check warns if one key or key prefix receives at least half of all writes or written bytes. The check needs a sample of the writes, which `bench` takes with `--traffic`, or automatically to find the cause of another problem.
  trouble: heavy-writer

heavy-client:
  title: No single client overloads a member
  threshold: half of an excess of bytes or connections, {connectionsMany} connections, or an unread watch
  warns: The check warns if a single client has {connectionsMany} connections or more, or does not read its watch events. If a member has too much read traffic or too many connections, the check also reports a client that causes at least half of that load. The check needs a sample of the clients, which `bench` takes with `--traffic`, or automatically to find the cause of another problem.
  limits:
    # An API server has a few hundred, one for each kind.
    connectionsMany: 1000
  trouble: heavy-client
  effect: slow

membership:
  title: No membership change or upgrade is unfinished
  threshold: an odd number of voting members, no learner, no unstarted member, one version
  warns: The check warns if the cluster has a learner, a member that was added but never started, or an even number of voting members (four or more). It also warns if members run different versions, or if a member advertises `0.0.0.0` to clients.
  source: etcd FAQ, "Why an odd number of cluster members?"
  why: A member that was added but never started increases the number of votes needed for quorum, but cannot vote. A learner adds no fault tolerance until it is promoted.

downgrade:
  title: No downgrade is left unfinished
  threshold: no downgrade is enabled
  warns: The check warns if a downgrade was enabled but not finished. It fails if a member also runs etcd 3.5, because etcd 3.5 cannot restart while the downgrade is enabled.
  source: etcd, downgrade guides
  trouble: downgrade-left
