/** Made by `npm run troubles` of the files in `troubles/checks`: one file because it is not to be read. */
import type { Rule } from './rule.ts';

export const apiserverRules = {
  "apiserver-readiness": {
    "id": "apiserver-readiness",
    "why": "The API server reports that its requests to etcd fail, but not why. etcd may be down, slow or without a quorum, or may reject the connection.",
    "remedy": "Run \"bench check\" on a control plane node. If etcd is not running there, save its log (\"crictl ps -a --name etcd\", then \"crictl logs ID > etcd.log 2>&1\"), and run \"bench check etcd.log\".",
    "title": "The API server can read from etcd",
    "threshold": "/readyz reports \"etcd ok\"",
    "warns": "The check fails if the API server's own readiness check of etcd fails twice in a row.",
    "source": "Kubernetes' API health endpoints",
    "trouble": "apiserver-storage-failing",
    "effect": "no-writes"
  },
  "apiserver-errors": {
    "id": "apiserver-errors",
    "why": "The API server counts failed requests, but does not record why they failed. If reads work and all writes fail, the database may have reached its quota.",
    "remedy": "Run \"bench check\" on a control plane node. If etcd is not running there, save its log (\"crictl ps -a --name etcd\", then \"crictl logs ID > etcd.log 2>&1\"), and run \"bench check etcd.log\".",
    "title": "The API server's requests to etcd succeed",
    "threshold": "less than {shareMin} of the requests fail",
    "warns": "The check warns if at least {countMin} requests, and {shareMin} of all requests, fail during the check. It fails if at least {writesMin} writes fail and none succeeds.",
    "limits": {
      "countMin": 5,
      "shareMin": 0.05,
      "writesMin": 3
    },
    "source": "etcd mixin, etcdHighNumberOfFailedGRPCRequests",
    "trouble": "apiserver-storage-failing",
    "effect": "slow"
  },
  "apiserver-latency": {
    "id": "apiserver-latency",
    "why": "The API server measures the whole request, so the delay can come from etcd's disk or CPU, from the network, or from the API server itself.",
    "remedy": "Run \"bench check --endpoints ...\" to measure the disk, CPU and network latency of the members.",
    "title": "The API server's requests to etcd are fast",
    "threshold": "less than {shareMin} of the requests take longer than {slowMs} ms",
    "warns": "The check warns if at least {countMin} requests for single objects, and {shareMin} of all such requests, take longer than {slowMs} ms during the check. Lists and watches do not count.",
    "limits": {
      "countMin": 3,
      "shareMin": 0.05,
      "slowMs": 200
    },
    "trouble": "client-slow-operations",
    "effect": "slow"
  },
  "apiserver-database-size": {
    "id": "apiserver-database-size",
    "why": "At the quota, etcd raises the NOSPACE alarm and rejects every put.",
    "remedy": "Delete the objects that you no longer need, starting with the largest resources. The file shrinks only when the provider defragments it.",
    "title": "The database is well below the provider's limit",
    "threshold": "{shareWarn} of the limit",
    "warns": "The check warns if the database file has reached {shareWarn} of the documented limit of EKS or GKE. It is skipped elsewhere, because the API server does not report the quota.",
    "limits": {
      "shareWarn": 0.8
    },
    "source": "The documentation of EKS and GKE",
    "trouble": "quota-near"
  }
} as const satisfies Record<string, Rule>;

export const backupRules = {
  "backup-age": {
    "id": "backup-age",
    "why": "If a majority of the members is permanently lost, you also lose everything written since the last backup.",
    "remedy": "Take a backup now, and schedule one every few hours, stored on another host.",
    "title": "There is a recent backup",
    "threshold": "{hoursWarn} hours; fails after {daysFail} days",
    "warns": "The check warns if the newest backup is older than {hoursWarn} hours. It fails if the backup is older than {daysFail} days, or if there is no backup.",
    "limits": {
      "hoursWarn": 24,
      "daysFail": 7
    },
    "source": "own; k3s and RKE2 save one every 12 hours",
    "trouble": "old-backup"
  },
  "backup-integrity": {
    "id": "backup-integrity",
    "why": "etcd refuses to restore a snapshot whose SHA-256 checksum does not match. However, etcd does restore a snapshot with corrupt database pages, and keys are then missing.",
    "remedy": "Take a new backup, and keep the previous one. Check the job that saved and copied this file.",
    "title": "The newest backup is intact",
    "threshold": "its sha256 matches, all pages are intact, no revision is missing, and it has keys",
    "warns": "The check fails if the newest backup is truncated, was modified, or has corrupt pages. It warns if the backup has no sha256 checksum, contains no keys, or could not be verified.",
    "source": "etcd, disaster recovery",
    "trouble": "damaged-backup"
  },
  "backup-revision": {
    "id": "backup-revision",
    "why": "Restoring this backup would load the data of another cluster.",
    "remedy": "Take a backup of this cluster. If all members have been replaced since the backup was taken, the backup is merely an old one of this cluster.",
    "title": "The backup is from this cluster",
    "threshold": "a member in common, and not ahead of the cluster",
    "warns": "The check warns if the backup is from another cluster, or has a higher revision than the running cluster.",
    "trouble": "other-backup"
  },
  "backup-restore": {
    "id": "backup-restore",
    "why": "Otherwise an unusable backup goes unnoticed until the cluster is lost.",
    "remedy": "Save a snapshot from another member and test that. Keep the earlier backups.",
    "title": "The newest backup restores",
    "threshold": "a server starts from it without an alarm, and returns every key in the file",
    "warns": "This check runs a test restore, and requires `--try`. It fails if etcd rejects the backup, or if the restored keys differ from the keys in the backup. It warns if the restored server raises an alarm, or if the test restore cannot run.",
    "source": "etcd, disaster recovery",
    "remedies": {
      "noSpace": "Free space in the cluster, disarm the alarm, and save a new backup. If you restore this backup, do the same on the restored cluster.",
      "corrupt": "The backup may be from the inconsistent member. Repair the cluster, save a new backup, and keep the backups from before the alarm."
    }
  }
} as const satisfies Record<string, Rule>;

export const clusterRules = {
  "members": {
    "id": "members",
    "why": "While a member is unavailable, the others take over its load, and the cluster tolerates fewer failures.",
    "remedy": "Check whether etcd is running on that host, then check the network and the firewall in front of it.",
    "title": "Every member is running and responds",
    "threshold": "all members, and all endpoints on the command line",
    "warns": "The check fails if a member, or an endpoint on the command line, does not respond. The result is a warning instead if the member is a learner, or if the cause may be this host's connection to the member.",
    "trouble": "member-silent"
  },
  "quorum-margin": {
    "id": "quorum-margin",
    "why": "Every write needs a majority of all voting members. Members that are down or were never started still count toward the total.",
    "remedy": "Bring back the members that are down. Run three or five members.",
    "title": "The cluster tolerates a member failure",
    "threshold": "more healthy voting members than the quorum",
    "warns": "The check fails if the cluster has lost quorum, or would lose quorum if one more member failed. A healthy cluster of one or two voting members never tolerates a failure, so it gets a warning instead.",
    "source": "Raft",
    "trouble": "thin-margin"
  },
  "leader": {
    "id": "leader",
    "why": "A member without a leader accepts no writes, and its serializable reads may be stale.",
    "remedy": "Check that the members can reach each other on their peer ports. To see which connections fail, run \"bench check --log FILE\" on their server logs.",
    "title": "All members follow one leader",
    "threshold": "one leader, the same for all",
    "warns": "The check fails if the cluster has no leader, or if the members disagree about which member is the leader.",
    "source": "Raft",
    "trouble": "no-leader"
  },
  "outsiders": {
    "id": "outsiders",
    "why": "Clients that reach that server read different data, and their writes never reach the cluster.",
    "remedy": "First find out which member is in the wrong cluster: \"etcdctl endpoint status -w json\", with all members in --endpoints, shows each cluster_id and dbSize. Leave the data of the other members alone. To rejoin the member, first check that the other members have a quorum, and that they still store the cluster's data (\"bench check --endpoints ...\"). (1) Stop the member, move away its data directory (and its --wal-dir, if set), and keep what you moved. (2) Run \"etcdctl member add\". (3) Start the member with --initial-cluster-state=existing and the --initial-cluster value that step 2 printed.",
    "title": "Every server that responds belongs to this cluster",
    "threshold": "one cluster, with one member list",
    "warns": "The check fails if the server at an endpoint was removed from the cluster, or belongs to another cluster.",
    "trouble": "other-cluster"
  },
  "peer-connections": {
    "id": "peer-connections",
    "why": "If two members are both unreachable at their peer URLs, they cannot connect to each other, and can communicate only with a third member.",
    "remedy": "If the member has a new address, update its peer URL now, while the cluster has a quorum. Otherwise, check the firewall and the certificate of its peer port.",
    "title": "Members can connect to each other",
    "threshold": "each at its peer URL in the member list",
    "warns": "The check warns if members cannot connect to a peer URL in the member list. It fails if the cluster also has no leader, or cannot tolerate another member failure.",
    "source": "etcd, runtime reconfiguration",
    "trouble": "peer-url"
  },
  "peer-links": {
    "id": "peer-links",
    "why": "If the leader stops, these two followers cannot elect a new one, and writes stop.",
    "remedy": "Check the firewall rules and routes between the two followers, on the peer port and in both directions. Do not restart the leader until this is fixed.",
    "title": "Followers are connected to each other",
    "threshold": "every pair, in two samples",
    "warns": "The check warns if two followers have no connection to each other. To rule out a brief reconnect, the connection must be missing in two consecutive samples.",
    "source": "own; etcd_network_active_peers",
    "trouble": "followers-apart"
  },
  "first-snapshot": {
    "id": "first-snapshot",
    "why": "Until the snapshot arrives, the member serves no clients and acknowledges no writes, but it already counts toward the quorum size.",
    "remedy": "Wait, and do not restart any other member in the meantime. The new member logs \"saved database snapshot\" when the transfer is complete.",
    "title": "New members have received their first snapshot",
    "threshold": "no member is waiting for its first snapshot",
    "warns": "The check warns if a new member is still waiting for its first snapshot from the leader. It fails if the transfer keeps failing, or if the cluster cannot accept writes in the meantime.",
    "source": "Raft; etcd, \"failed to send database snapshot\"",
    "trouble": "first-snapshot"
  },
  "reads": {
    "id": "reads",
    "why": "Clients connected to this member hang or get errors, although its status looks healthy.",
    "remedy": "Check the log of that member for the error that its clients receive.",
    "title": "Every member serves reads",
    "threshold": "a linearizable and a serializable read on each member, within 2 s, or 8 s on retry",
    "warns": "The check sends a linearizable read and a serializable read to each member. It fails if a member responds to status requests, but does not serve one of these reads.",
    "trouble": "failed-reads"
  },
  "alarms": {
    "id": "alarms",
    "why": "While NOSPACE is raised, etcd rejects every put. While CORRUPT is raised, it rejects every write, and reads may return wrong data.",
    "title": "No alarm is raised",
    "threshold": "none",
    "warns": "The check fails if etcd has raised an alarm, such as NOSPACE or CORRUPT.",
    "source": "etcd, maintenance guide"
  },
  "corruption": {
    "id": "corruption",
    "why": "Clients read different data from different members, and the difference never heals by itself.",
    "remedy": "Compare the members with \"etcdctl endpoint hashkv --cluster\". If a majority of the members have the same hash and one member differs, copy that member's data and replace that member, even if the alarm names another one. \"bench check --endpoints ...\" prints the procedure. If all hashes are equal, only disarm the alarm. If no majority agrees, delete nothing, and save a snapshot of each member.",
    "title": "All members have the same data",
    "threshold": "equal hashes at one revision",
    "warns": "The check fails if the members' key-value hashes differ at the same revision, which means that the members have different data.",
    "source": "etcd, data corruption",
    "trouble": "unequal-data",
    "effect": "wrong-data"
  },
  "quota-used": {
    "id": "quota-used",
    "why": "At the quota, etcd raises the NOSPACE alarm and rejects every put.",
    "remedy": "Run \"bench fix space\": it checks what can be reclaimed, then compacts and defragments. If live keys fill the quota, delete some or raise --quota-backend-bytes.",
    "title": "The database is well below its quota",
    "threshold": "{quotaShareWarn} of the quota; {quotaShareFail} fails",
    "warns": "The check warns if a member's database file has reached {quotaShareWarn} of its quota. It fails at {quotaShareFail}.",
    "limits": {
      "quotaShareWarn": 0.8,
      "quotaShareFail": 0.95
    },
    "source": "own; etcd-mixin (etcdDatabaseQuotaLowSpace)",
    "trouble": "quota-near"
  },
  "fragmentation": {
    "id": "fragmentation",
    "why": "Unused space counts toward the quota, and every snapshot and backup copies it.",
    "remedy": "Run \"bench fix defrag\": it defragments one member at a time, the leader last. Each member blocks requests while it is defragmented. Defragment by hand only if the database file is much larger than its size in use, the disk has room for a copy of the data in use, the member has caught up with the leader, and no snapshot is being streamed.",
    "title": "The database file is mostly in use",
    "threshold": "less than half is free space, in files above {fragmentedBytesMin}",
    "warns": "The check warns if a member's database file is larger than {fragmentedBytesMin} and at least half of the file is free space.",
    "limits": {
      "fragmentedBytesMin": 104857600
    },
    "source": "etcd-mixin (etcdDatabaseHighFragmentationRatio)",
    "trouble": "fragmentation"
  },
  "history-kept": {
    "id": "history-kept",
    "why": "etcd keeps every revision of every key until it is compacted, so the database grows until it reaches the quota.",
    "remedy": "Compact now, and enable automatic compaction (--auto-compaction-retention=1h). Kubernetes compacts every 5 minutes by itself.",
    "title": "Old revisions are compacted",
    "threshold": "compacted at least once in {keptRevisionsMin} revisions",
    "warns": "The check warns if {keptRevisionsMin} revisions or more have accumulated without any compaction.",
    "limits": {
      "keptRevisionsMin": 100000
    },
    "trouble": "no-compaction"
  },
  "refusals": {
    "id": "refusals",
    "why": "A rejected write is not stored, and retrying it does not help.",
    "remedy": "Find the error in the client's log, and pass it to \"bench explain\".",
    "title": "etcd accepts client writes",
    "threshold": "less than {invalidShareMin} rejected as invalid, and less than {otherShareMin} for other reasons",
    "warns": "The check warns if etcd rejects too many writes. The limit depends on the reason: {invalidShareMin} of writes for invalid requests, {busyShareMin} for overload (too many pending requests), and {otherShareMin} for all other reasons.",
    "limits": {
      "invalidShareMin": 0.05,
      "otherShareMin": 0.2,
      "busyShareMin": 0.05
    },
    "source": "own; etcd's gRPC status codes",
    "trouble": "refused-writes",
    "effect": "slow"
  },
  "connections": {
    "id": "connections",
    "why": "Each connection uses a file descriptor. When none is left, new clients and health checks hang.",
    "remedy": "Run \"ss -tnp\" on the member's host to find the client that holds many connections. A client needs only one connection, and should close it on exit. Then set LimitNOFILE=65536 in the systemd unit of etcd, and restart the members one at a time.",
    "title": "Members can accept more connections",
    "threshold": "{connectionShareWarn} of the connections that etcd can accept",
    "warns": "The check warns if a member uses {connectionShareWarn} of the file descriptors that are available for connections. It fails if none are left.",
    "limits": {
      "connectionShareWarn": 0.8
    },
    "source": "etcd, \"80% of the file descriptor limit is used\"",
    "trouble": "few-descriptors"
  },
  "logins": {
    "id": "logins",
    "why": "Each password authentication costs etcd 50 to 100 ms of CPU time, which delays other requests.",
    "remedy": "Make each client authenticate once and reuse its connection and token. For scripts that run etcdctl for each request, use client certificates (--client-cert-auth) instead of passwords.",
    "title": "Clients authenticate once, not for each request",
    "threshold": "one login per {requestsPerLoginMax} requests",
    "warns": "The check warns if clients authenticate frequently, with at least one login for every {requestsPerLoginMax} requests.",
    "limits": {
      "requestsPerLoginMax": 10
    },
    "source": "own; etcd hashes passwords with bcrypt",
    "trouble": "many-logins",
    "effect": "slow"
  },
  "watchers": {
    "id": "watchers",
    "why": "Each watch uses memory, and every change to a key is sent to all of its watchers. etcd eventually runs out of memory.",
    "remedy": "Restart the clients one at a time: etcd_debugging_mvcc_watcher_total drops when you restart the leaking one. Fix that client to cancel a watch before it opens a replacement.",
    "title": "Clients cancel unused watches",
    "threshold": "{watchersMin} watches or more, and more per stream than there are keys",
    "warns": "The check looks for clients that never cancel their watches. It warns if a member has at least {watchersMin} watches, and the average gRPC stream has more watches than the database has keys.",
    "limits": {
      "watchersMin": 1000
    },
    "trouble": "many-watches"
  },
  "slow-watchers": {
    "id": "slow-watchers",
    "why": "The client's cache is stale, and etcd buffers its events in memory. After the next compaction, the client must list all keys again.",
    "remedy": "Identify the client with \"bench check --endpoints local --traffic\" on that member's host, and restart it. If it falls behind again, give it more CPU or a faster network, or have it watch fewer keys.",
    "title": "Clients read their watches",
    "threshold": "fewer than {eventsMin} events pending for a slow watcher, in three samples",
    "warns": "The check warns if at least {eventsMin} events stay pending for several seconds because a client reads its watch too slowly.",
    "limits": {
      "eventsMin": 100
    },
    "trouble": "slow-watcher",
    "effect": "slow"
  },
  "leases": {
    "id": "leases",
    "why": "Every leader change resets the TTL of all leases, and etcd revokes at most 1,000 expired leases per second. The keys of an expired lease remain until it is revoked.",
    "remedy": "Find the client that grants new leases instead of renewing one: \"etcdctl lease list\" lists the leases, and \"etcdctl lease timetolive ID --keys\" lists the keys of a lease. A client should hold one lease and revoke it on exit. Keys that expire together can share a lease.",
    "title": "Clients renew or revoke their leases",
    "threshold": "{leasesMin} leases or more, over {leasesPerClient} per connection, and more than there are keys or {leasesMany}",
    "warns": "The check looks for clients that create too many leases. It warns if the cluster has at least {leasesMin} leases, with more than {leasesPerClient} leases per client connection. Up to {leasesMany} leases are accepted if the cluster has at least as many keys as leases.",
    "limits": {
      "leasesMin": 1000,
      "leasesMany": 20000,
      "leasesPerClient": 10
    },
    "trouble": "many-leases"
  },
  "bulk-reads": {
    "id": "bulk-reads",
    "why": "etcd builds each response in memory. Large responses delay other requests, and can cause an OOM kill.",
    "remedy": "Find the client that repeatedly lists a whole prefix. The server log shows the prefix and the response size in lines with \"apply request took too long\" or \"read-only range request\". Make the client list once and then watch, or paginate its reads (--limit).",
    "title": "Clients avoid large range reads",
    "threshold": "{bulkBytesMin}/s, excluding watches, backups and single keys",
    "warns": "The check warns if clients read {bulkBytesMin} per second or more from a member. Watches, backups and reads of single keys are not counted.",
    "limits": {
      "bulkBytesMin": 10485760
    },
    "trouble": "large-reads",
    "effect": "slow"
  },
  "cpu": {
    "id": "cpu",
    "why": "Requests, fsyncs and heartbeats wait for a CPU, and late heartbeats trigger elections.",
    "remedy": "Find the source of the load: large range reads, password logins and new connections use the most CPU. To see where the writes come from, add --traffic. Alternatively, give etcd more cores.",
    "title": "Members have CPU headroom",
    "threshold": "{cpuShareMax} of the CPUs available to etcd, during the check",
    "warns": "The check warns if etcd uses at least {cpuShareMax} of its CPUs during the check. When run on a member's host, the check also takes the member's CPU limit into account.",
    "limits": {
      "cpuShareMax": 0.8
    },
    "trouble": "cpu",
    "effect": "slow"
  },
  "wal-fsync-latency": {
    "id": "wal-fsync-latency",
    "why": "Every write waits for an fsync on a quorum of members. Slow fsyncs also delay heartbeats, which triggers elections.",
    "remedy": "Find out what else writes to that disk. If the disk is still slow without those writes, put the data directory, or only the WAL, on a dedicated SSD. Setting --wal-dir alone breaks an existing member: move its WAL files as \"bench explain slow-disk\" describes.",
    "title": "A WAL fsync takes under {ms} ms",
    "threshold": "a mean of {ms} ms during the check",
    "warns": "The check warns if a member's mean WAL fsync latency during the check is above {ms} ms.",
    "limits": {
      "ms": 10,
      "alertMs": 100
    },
    "source": "etcd FAQ, \"failed to send out heartbeat on time\"",
    "trouble": "slow-disk",
    "effect": "slow"
  },
  "backend-commit-latency": {
    "id": "backend-commit-latency",
    "why": "Reads and writes on that member wait during a backend commit.",
    "remedy": "Move the data directory to a faster, dedicated disk.",
    "title": "A backend commit takes under {ms} ms",
    "threshold": "a mean of {ms} ms during the check",
    "warns": "The check warns if a member's mean backend commit latency during the check is above {ms} ms.",
    "limits": {
      "ms": 25,
      "alertMs": 250
    },
    "source": "etcd FAQ, \"apply entries took too long\"",
    "trouble": "slow-commits",
    "effect": "slow"
  },
  "elections": {
    "id": "elections",
    "why": "Each election blocks writes for about one election timeout.",
    "remedy": "Run \"bench check --log\" on the logs of all members to see what delays heartbeats: the disk, the CPU or the network. Also check that all members use the same --heartbeat-interval and --election-timeout.",
    "title": "Leader changes are rare",
    "threshold": "{perHour} changes an hour",
    "warns": "The check warns if a member has seen more than {perHour} unplanned leader changes per hour, on average since the member started.",
    "limits": {
      "perHour": 3
    },
    "trouble": "elections",
    "effect": "slow"
  },
  "member-behind": {
    "id": "member-behind",
    "why": "A lagging member returns stale data for serializable reads, and cannot become the leader.",
    "remedy": "Check the member's disk latency, CPU and network path to the leader. Run \"bench check --endpoints local\" on its host, and \"bench check --log FILE\" on its server log.",
    "title": "No member lags behind the leader",
    "threshold": "less than a minute of writes behind the leader",
    "warns": "The check warns if a member lags behind the leader by more than one minute's worth of writes.",
    "trouble": "member-behind"
  },
  "round-trip": {
    "id": "round-trip",
    "why": "Every write waits for a round trip to a quorum. With the default timeouts, long round trips trigger elections. Both network latency and a member that is starved of CPU slow down the round trip.",
    "remedy": "Run \"ping\" between the hosts. If ping is as slow as the round trips that etcd reports, check the network path, and compare the round trip time with --heartbeat-interval and --election-timeout. If ping is fast, check both members for CPU starvation or throttling.",
    "title": "Peer round trips are fast and stable",
    "threshold": "{roundTripMsMax} ms, and a p99 within {unstableFactor} times the usual round trip",
    "warns": "The check warns if the round-trip time between members is above {roundTripMsMax} ms. It also warns about latency spikes, where the p99 round-trip time is above 50 ms and more than {unstableFactor} times the usual value.",
    "limits": {
      "roundTripMsMax": 50,
      "unstableFactor": 5
    },
    "source": "etcd tuning guide; production guides for Kubernetes",
    "trouble": "far-apart",
    "effect": "slow"
  },
  "clocks": {
    "id": "clocks",
    "why": "etcd keeps working, but clock skew affects leases, certificate validity and log timestamps.",
    "remedy": "Synchronize all members with the same NTP servers (chrony, systemd-timesyncd).",
    "title": "The members' clocks agree",
    "threshold": "{secondsMax} s",
    "warns": "The check warns if the clocks of two members differ by more than {secondsMax} s.",
    "limits": {
      "secondsMax": 1
    },
    "source": "etcd, \"the clock difference against peer is too high\"",
    "trouble": "clocks"
  },
  "certificates": {
    "id": "certificates",
    "why": "Without a valid certificate, TLS handshakes with peers and clients fail.",
    "remedy": "Replace the certificate with one that the other members accept. \"bench check --endpoints ...\" checks the certificates of all members.",
    "title": "Certificates are valid, with the required names and key usages",
    "threshold": "{daysWarn} days left; {daysFail} days fails; the names and key usages that peers and Go clients require",
    "warns": "The check warns if a certificate expires within {daysWarn} days, or if Go clients or etcd itself would reject the certificate. The check fails if a certificate expires within {daysFail} days, or if other members reject the certificate.",
    "limits": {
      "daysWarn": 30,
      "daysFail": 7
    },
    "trouble": "certificate"
  },
  "object-size": {
    "id": "object-size",
    "why": "etcd rejects a put above the limit (\"etcdserver: request is too large\"), so an object that grows past the limit can no longer be updated.",
    "remedy": "Split the object, or move its data to another store. Raising --max-request-bytes on every member is only a stopgap, because large requests delay all others.",
    "title": "Every object fits into a request",
    "threshold": "{requestShareWarn} of {requestBytesMax}, the default of --max-request-bytes",
    "warns": "With `--contents`, the check warns if a stored object has reached {requestShareWarn} of etcd's default request size limit, which is {requestBytesMax}.",
    "limits": {
      "requestBytesMax": 1572864,
      "requestShareWarn": 0.8
    },
    "source": "etcd, system limits",
    "trouble": "large-object"
  },
  "heavy-writer": {
    "id": "heavy-writer",
    "why": "Reducing these writes helps immediately. A faster disk or a larger quota helps only temporarily.",
    "remedy": "Find the client that writes these keys, and make it write less often or only on changes.",
    "title": "No single writer overloads the cluster",
    "threshold": "half of all writes or bytes, while disks are slow or the quota is filling",
    "warns": "When disks are slow or the quota is filling up, the check warns if one key or key prefix receives at least half of all writes or written bytes. The check needs a sample of the writes, which `bench` takes with `--traffic`, or automatically to find the cause of another problem.",
    "trouble": "heavy-writer"
  },
  "heavy-client": {
    "id": "heavy-client",
    "why": "The client uses CPU, memory or connections that all other clients need.",
    "remedy": "Change the client to list once and then watch, and to reuse one connection for all requests.",
    "title": "No single client overloads a member",
    "threshold": "half of an excess of bytes or connections, {connectionsMany} connections, or an unread watch",
    "warns": "The check warns if a single client has {connectionsMany} connections or more, or does not read its watch events. If a member has too much read traffic or too many connections, the check also reports a client that causes at least half of that load. The check needs a sample of the clients, which `bench` takes with `--traffic`, or automatically to find the cause of another problem.",
    "limits": {
      "connectionsMany": 1000
    },
    "trouble": "heavy-client",
    "effect": "slow"
  },
  "membership": {
    "id": "membership",
    "why": "A member that was added but never started increases the number of votes needed for quorum, but cannot vote. A learner adds no fault tolerance until it is promoted.",
    "title": "No membership change or upgrade is unfinished",
    "threshold": "an odd number of voting members, no learner, no unstarted member, one version",
    "warns": "The check warns if the cluster has a learner, a member that was added but never started, or an even number of voting members (four or more). It also warns if members run different versions, or if a member advertises `0.0.0.0` to clients.",
    "source": "etcd FAQ, \"Why an odd number of cluster members?\""
  },
  "downgrade": {
    "id": "downgrade",
    "why": "The cluster is limited to the features and the storage format of the older version.",
    "remedy": "Finish the downgrade, one member at a time. If no downgrade is intended, cancel it before you restart any member: \"bench check --endpoints ...\" prints the command.",
    "title": "No downgrade is left unfinished",
    "threshold": "no downgrade is enabled",
    "warns": "The check warns if a downgrade was enabled but not finished. It fails if a member also runs etcd 3.5, because etcd 3.5 cannot restart while the downgrade is enabled.",
    "source": "etcd, downgrade guides",
    "trouble": "downgrade-left"
  },
  "conntrack-full": {
    "id": "conntrack-full",
    "why": "The kernel drops the packets of new connections, so clients and peers time out while existing connections work.",
    "remedy": "Raise net.netfilter.nf_conntrack_max with sysctl. Find what opens so many connections with \"conntrack -L\".",
    "trouble": "conntrack-full",
    "title": "The connection tracking table has free entries",
    "threshold": "less than {usedShareMax} in use, or no dropped packets",
    "warns": "When run on a member's host, the check warns if the kernel's connection tracking table is at least {usedShareMax} full and packets were dropped.",
    "limits": {
      "usedShareMax": 0.95
    },
    "effect": "slow"
  },
  "cpu-contention": {
    "id": "cpu-contention",
    "why": "etcd's threads wait in the run queue, which delays requests, fsyncs and heartbeats.",
    "remedy": "Move other workloads off the host, or reserve CPU for etcd (CPUWeight= in systemd, a CPU request in Kubernetes).",
    "trouble": "cpu-contention",
    "title": "Members get a CPU when they need one",
    "threshold": "a slow member waits for a CPU for {waitShareMin} of its runnable time and {delayMsMin} ms per time slice, or steal time is {stealShareMin}",
    "warns": "The check warns if a slow member on this host spends at least {waitShareMin} of its runnable time waiting for a CPU, and the wait reaches {delayMsMin} ms per time slice. It also warns if CPU steal reaches {stealShareMin} while the member is slow.",
    "limits": {
      "waitShareMin": 0.9,
      "delayMsMin": 4,
      "stealShareMin": 0.3
    }
  },
  "cpu-quota": {
    "id": "cpu-quota",
    "why": "Once etcd has used its CPU quota for a 100 ms period, the kernel pauses it until the next period, which delays heartbeats.",
    "remedy": "Raise CPUQuota= in the systemd unit, or limits.cpu of the container. requests.cpu alone does not throttle.",
    "trouble": "cpu-quota",
    "title": "No CPU limit throttles etcd",
    "threshold": "throttling in {throttledShareMin} of scheduler periods while the member is slow, or in {severeShareMin} in any case",
    "warns": "The check warns if a member on this host is CPU-throttled in at least {severeShareMin} of scheduler periods. If the member is slow, the threshold is {throttledShareMin}. The check also warns if the member was throttled in more than {totalShareMax} of all periods since it started.",
    "limits": {
      "throttledShareMin": 0.25,
      "severeShareMin": 0.7,
      "totalShareMax": 0.05
    }
  },
  "detached-data": {
    "id": "detached-data",
    "why": "etcd keeps using the files that it has open, so it appears healthy. If the directory is gone, etcd exits at its next snapshot or WAL rotation. After a restart, etcd has only the data that is on disk.",
    "remedy": "Do not restart the member yet. First save its data with \"etcdctl snapshot save\". If the directory was moved, move it back. If the directory was deleted, replace the member; in a single-member cluster, restore the snapshot that you just saved. If a restore replaced the directory, the restored data is used only after all members have been stopped and started from restored directories.",
    "trouble": "detached-data",
    "title": "The data directory has the files that etcd is using",
    "threshold": "the open database and WAL of a local member are in its data directory",
    "warns": "The check fails if the database or WAL of a member running on this host was deleted, moved or replaced, so that the data directory no longer has the files in use.",
    "effect": "thin-margin"
  },
  "failing-requests": {
    "id": "failing-requests",
    "why": "A request waits for the leader, for a quorum of members to write to disk, and for earlier requests to be applied. The request fails if these waits exceed its timeout.",
    "remedy": "Check the member's server log, CPU and disk: run \"bench check --endpoints local\" on its host. If etcd is fast, check whether the client's timeout is too short.",
    "trouble": "failing-requests",
    "title": "Requests complete",
    "threshold": "less than {shareMin} of the calls of each gRPC method fail, and none hang",
    "warns": "The check warns if at least {shareMin} of the calls of one gRPC method, or of Raft proposals, fail. It also warns if requests hang or health probes fail.",
    "limits": {
      "countMin": 5,
      "shareMin": 0.05,
      "canceledShareMin": 0.2,
      "hangingMin": 3,
      "singleHangMs": 2500,
      "readIndexesMin": 3
    },
    "source": "etcd mixin, etcdHighNumberOfFailedGRPCRequests",
    "effect": "slow",
    "evidence": "{method} requests fail on {members} with {code}[ ({meaning})]: {counts}"
  },
  "few-inodes": {
    "id": "few-inodes",
    "why": "Without a free inode, etcd cannot create its next WAL segment or snapshot. etcd then exits, although \"df -h\" shows free space.",
    "remedy": "Run \"du -x --inodes\" on that file system to find the directory with many small files, and move them elsewhere.",
    "trouble": "few-inodes",
    "title": "The disks of members have free inodes",
    "threshold": "2 % of the inodes free; fewer than 8 fails",
    "warns": "The check warns if less than 2 % of the inodes are free on the disk of a member on this host. It fails if fewer than 8 inodes are free."
  },
  "http-not-served": {
    "id": "http-not-served",
    "why": "Health checks, Prometheus and clients of the JSON gateway, such as Patroni and APISIX, use HTTP. These clients fail, although etcdctl, which uses gRPC, still works.",
    "remedy": "Look for gateway errors in the member's log, and check any proxy in front of its client port. To separate HTTP from gRPC traffic, set --listen-client-http-urls. For health checks, set --listen-metrics-urls.",
    "trouble": "http-not-served",
    "title": "Members respond on every protocol",
    "threshold": "/version, /readyz, /health and the JSON gateway respond, if gRPC does",
    "warns": "The check warns if a member responds to gRPC requests, but one of its HTTP endpoints hangs or fails twice. The endpoints are `/version`, `/readyz`, `/health` and the JSON gateway.",
    "effect": "slow"
  },
  "io-throttled": {
    "id": "io-throttled",
    "why": "Each WAL fsync waits until the cgroup I/O limit allows its writes, however fast the disk is.",
    "remedy": "Raise or remove the limit (io.max, or blkio.throttle.* in cgroup v1).",
    "trouble": "io-throttled",
    "title": "No I/O limit throttles etcd",
    "threshold": "{usedShareMin} of a cgroup I/O limit in use, while the member is slow",
    "warns": "The check warns if a member on this host is slow and uses at least {usedShareMin} of a cgroup I/O limit.",
    "limits": {
      "usedShareMin": 0.5
    }
  },
  "large-reads": {
    "id": "large-reads",
    "why": "etcd builds each response entirely in memory, which delays other requests.",
    "remedy": "Find the client that sends these requests, and make it paginate (--limit) or watch instead.",
    "trouble": "large-reads",
    "title": "No large range reads slow down a member",
    "threshold": "{countMin} slow reads of {responseBytesMin} under one prefix in the server log, while requests are slow",
    "warns": "The check warns if requests are slow and a server log shows at least {countMin} slow range reads under one prefix, each with a response of {responseBytesMin} or more.",
    "limits": {
      "countMin": 3,
      "responseBytesMin": 1048576
    },
    "effect": "slow",
    "evidence": "{member} logged {count} large range reads"
  },
  "long-read": {
    "id": "long-read",
    "why": "etcd cannot reuse the pages that an open read transaction may still see, so every write extends the file until the read ends.",
    "remedy": "Cancel the backup or let it finish, then run \"bench fix space\". Save future snapshots to a local disk first, and upload them afterwards.",
    "trouble": "long-read",
    "title": "No long-running read makes a database grow",
    "threshold": "an open snapshot or read transaction, with {factorMin} times the other members' size in use, and {excessBytesMin} more",
    "warns": "The check warns if a member has an open snapshot or read transaction, and its database has grown as a result. The member's size in use must be at least {factorMin} times that of the other members, and {excessBytesMin} larger.",
    "limits": {
      "factorMin": 1.5,
      "excessBytesMin": 33554432
    },
    "source": "own; etcd_mvcc_db_open_read_transactions",
    "evidence": "{member} has an open read transaction"
  },
  "low-bandwidth": {
    "id": "low-bandwidth",
    "why": "The leader sends every write to every follower. On a saturated link, writes and heartbeats wait in the same queue.",
    "remedy": "Check for traffic shaping (\"tc -s qdisc\"), bandwidth limits of the instance or pod, and other traffic on the link. Measure the link with \"iperf3\". Give etcd more bandwidth, or write less.",
    "trouble": "low-bandwidth",
    "title": "The links between members have enough bandwidth",
    "threshold": "data waits less than {delayMs} ms for the link",
    "warns": "The check warns if a large request, or the data queued for a peer, takes {delayMs} ms or longer to transmit.",
    "limits": {
      "delayMs": 200
    },
    "effect": "slow"
  },
  "memory-pressure": {
    "id": "memory-pressure",
    "why": "etcd memory-maps its database. Without enough memory, reads wait for the disk, and at the limit the OOM killer kills etcd.",
    "remedy": "Raise the memory limit of etcd, or move other workloads off the host.",
    "trouble": "memory-pressure",
    "title": "Members have enough memory",
    "threshold": "{usedShareMax} of the memory limit, a recent OOM kill, or {faultsMin} major page faults per second while memory is short",
    "warns": "The check warns if a member on this host uses {usedShareMax} of its memory limit, was recently OOM-killed, or has {faultsMin} or more major page faults per second while memory is short.",
    "limits": {
      "usedShareMax": 0.9,
      "faultsMin": 20,
      "hostAvailableShareMin": 0.03
    }
  },
  "one-way-link": {
    "id": "one-way-link",
    "why": "Raft messages still flow over the connections that are opened in the working direction, but more slowly. Snapshots cannot be sent in the blocked direction. If two members both have this problem, they cannot reach each other.",
    "remedy": "On the member that cannot connect, run \"bench check --endpoints local\". Check its outbound firewall rules, its routes, its DNS and proxy settings, and its peer certificate and CA file.",
    "trouble": "one-way-link",
    "title": "Links to the leader work in both directions",
    "threshold": "etcd_network_active_peers at both ends of each link, once both members have run for 10 s",
    "warns": "The check warns if the connection between the leader and a follower works in only one direction in two consecutive scrapes.",
    "limits": {
      "uptimeSecondsMin": 10
    }
  },
  "other-writers": {
    "id": "other-writers",
    "why": "An fsync also waits for the writes of other processes, so their I/O bursts stall etcd.",
    "remedy": "Give etcd a dedicated disk, or move the other writers to another disk.",
    "trouble": "other-writers",
    "title": "No other process saturates the disk of a member",
    "threshold": "a disk that is {busyShareMin} busy with the I/O of other processes, or gets their heavy bursts, while fsyncs are slow",
    "warns": "The check warns if a member's fsyncs are slow while other processes keep its disk at least {busyShareMin} busy, or write to that disk in heavy bursts.",
    "limits": {
      "busyShareMin": 0.6
    }
  },
  "packet-loss": {
    "id": "packet-loss",
    "why": "TCP resends a lost packet after 200 ms or more. That stalls writes and heartbeats, and can trigger elections.",
    "remedy": "Locate the loss with \"mtr ADDRESS\" between the members. Check both hosts for interface errors and drops (\"ip -s link\", \"tc -s qdisc\"), and for firewall rate limits.",
    "trouble": "packet-loss",
    "title": "The network loses no packets",
    "threshold": "less than {lossShareMin} of TCP segments retransmitted",
    "warns": "The check warns if at least {lossShareMin} of the TCP segments sent to a peer port are retransmitted.",
    "limits": {
      "lossShareMin": 0.03,
      "retransmitsMin": 3
    },
    "effect": "slow"
  },
  "path-mtu": {
    "id": "path-mtu",
    "why": "A tunnel, VPN or overlay network drops packets above its MTU without reporting it. Heartbeats and health checks still work, but large writes, snapshots and TLS handshakes hang.",
    "remedy": "Find the path MTU with \"ping -M do -s SIZE ADDRESS\", which sends SIZE + 28 bytes. Set the MTU of the interfaces on all members to that value or less, and allow ICMP \"fragmentation needed\" between them.",
    "trouble": "path-mtu",
    "title": "Large packets reach every member",
    "threshold": "a {largeBytes} request gets a response, if a small one does",
    "warns": "The check warns if a member responds to small requests but not to large ones ({largeBytes}), which suggests that the MTU is too large for the network path. It fails if Raft traffic between members is blocked in the same way.",
    "limits": {
      "largeBytes": 32768
    }
  },
  "peer-errors": {
    "id": "peer-errors",
    "why": "The connection between the two members breaks, or the receiver is too slow and the send buffer fills up. Raft resends the messages, which delays commits.",
    "remedy": "Run \"bench check --log FILE\" on the server logs of both members to find the error. Measure packet loss and bandwidth between them (\"ping\", \"iperf3\").",
    "trouble": "peer-errors",
    "title": "Members deliver their Raft messages",
    "threshold": "fewer than {countMin} failed messages on each link, and no failed snapshot",
    "warns": "The check warns if at least {countMin} Raft messages, or one snapshot transfer, fail between two running members during the check.",
    "limits": {
      "countMin": 5
    },
    "source": "own; etcd_network_peer_sent_failures_total",
    "effect": "slow",
    "evidence": "{member} failed to {action} in {ms}"
  },
  "peer-port-unreachable": {
    "id": "peer-port-unreachable",
    "why": "The member still replicates over connections that are already open, or that it opens itself. But the member cannot receive a snapshot. If two members both have this problem, they cannot reach each other.",
    "remedy": "Compare the peer URL in \"etcdctl member list\" with --listen-peer-urls on that member. If they match, check the DNS record, the route and the firewall from each of the other members (\"nc -zv HOST 2380\").",
    "trouble": "peer-port-unreachable",
    "title": "Peer ports accept new connections",
    "threshold": "each running member at its peer URL, unless this host reaches no peer port and runs no member",
    "warns": "The check warns if the peer URL of a running member does not resolve, refuses connections, or times out."
  },
  "rejected-requests": {
    "id": "rejected-requests",
    "why": "etcd rejects these requests because of what the client sends, so retrying them does not help.",
    "remedy": "Find the error in the client's log, and pass it to \"bench explain\".",
    "trouble": "rejected-requests",
    "title": "etcd accepts reads, lease requests and logins",
    "threshold": "less than {shareMin} of the calls of each gRPC method are rejected with one status code",
    "warns": "The check warns if etcd rejects at least {shareMin} of the calls of one gRPC method with the same status code. It also warns if such rejections reach a rate of {perSecMin}.",
    "limits": {
      "countMin": 5,
      "shareMin": 0.2,
      "perSecMin": 20,
      "chronicCountMin": 20
    },
    "source": "own; etcd's gRPC status codes",
    "effect": "slow",
    "evidence": "etcd rejects {method} requests on {members} {reason} ({code}): {counts}"
  },
  "separate-cluster": {
    "id": "separate-cluster",
    "why": "etcd ignores --initial-cluster once it has data. The member accepts writes that its peers never see, and does not receive the writes that its peers accept.",
    "remedy": "Keep clients away from this member, and save its data with \"etcdctl snapshot save\": it may have writes that the others lack. Then compare both clusters (\"etcdctl endpoint status -w json\") to decide which has the data that you need. Keep every data directory. \"bench explain other-cluster\" has the steps to rejoin a member.",
    "trouble": "separate-cluster",
    "title": "The local member is in the same cluster as its configured peers",
    "threshold": "no peer that --initial-cluster names and the member list lacks has another cluster ID",
    "warns": "The check fails if a member on this host runs as a separate cluster, while peers named in its `--initial-cluster` belong to a cluster with another ID.",
    "effect": "wrong-data"
  },
  "slow-applies": {
    "id": "slow-applies",
    "why": "etcd applies requests one at a time, so a slow one delays all that follow it.",
    "remedy": "Find the slow requests in the server log; \"bench check --endpoints local\" on the member's host groups them by prefix.",
    "trouble": "slow-applies",
    "title": "Requests are applied within 100 ms",
    "threshold": "{countMin} slow applies during the check",
    "warns": "The check warns if at least {countMin} requests take longer than 100 ms to apply on one member during the check.",
    "limits": {
      "countMin": 10
    },
    "source": "etcd FAQ, \"apply entries took too long\"",
    "effect": "slow",
    "evidence": "{member} had {count} slow applies in {ms}"
  },
  "slow-disk-history": {
    "id": "slow-disk-history",
    "why": "The disk was slower in the past than during this check. Such slow fsyncs delay every write, and can cause an election.",
    "remedy": "Find out when the disk is slow: pass --prometheus URL to \"bench check\" to see the worst hour of the last week, or repeat the check with --every 30s. Then look for backups and other jobs that run at that time.",
    "trouble": "slow-disk-history",
    "title": "The WAL fsync p99 since the start is below {p99Ms} ms",
    "threshold": "a p99 of {p99Ms} ms over at least {countMin} fsyncs since the start",
    "warns": "The check warns if a member's p99 WAL fsync latency since it started is above {p99Ms} ms, measured over at least {countMin} fsyncs.",
    "limits": {
      "p99Ms": 100,
      "countMin": 1000
    },
    "source": "etcd-mixin (etcdHighFsyncDurations)",
    "evidence": "the WAL fsync p99 of {member} is {p99Ms} over {count} fsyncs since its start",
    "is-history": true
  },
  "slow-member": {
    "id": "slow-member",
    "why": "The check sends trivial requests that need neither the disk nor the leader, and the member's kernel acknowledges them at once. So the delay is in the etcd process, which usually waits for a CPU or for memory.",
    "remedy": "Check the member's CPU use and limit, competing processes and swapping: run \"bench check --endpoints local\" on its host. Do not raise the timeouts.",
    "trouble": "slow-member",
    "title": "Members respond as quickly as the network allows",
    "threshold": "fewer than {stallsMin} of 40 trivial requests take {stallMs} ms, on a fast link",
    "warns": "The check warns if at least {stallsMin} of 40 trivial requests to one member take {stallMs} ms or longer, although the network is fast and another member has no such delays.",
    "limits": {
      "stallsMin": 5,
      "stallMs": 60
    },
    "effect": "slow"
  },
  "slow-network": {
    "id": "slow-network",
    "why": "Every write needs a round trip from the leader to a quorum, and heartbeats share that path.",
    "remedy": "Move the members closer together, or check that --heartbeat-interval is at least one round trip and --election-timeout at least ten round trips, on all members. Do not lower higher values.",
    "trouble": "slow-network",
    "title": "The network between members is fast",
    "threshold": "a round trip of {roundTripMsMax} ms, without the time that etcd takes",
    "warns": "The check warns if the network round-trip time between members, excluding etcd's processing time, is above {roundTripMsMax} ms.",
    "limits": {
      "roundTripMsMax": 50
    },
    "source": "etcd tuning guide",
    "effect": "slow"
  },
  "thread-limit": {
    "id": "thread-limit",
    "why": "The Go runtime needs a thread for each blocking system call, and crashes when it cannot create one. Each thread counts against TasksMax= in systemd, the PID limit of a container, and \"ulimit -u\". An old container runtime that blocks clone3 causes the same error.",
    "remedy": "Raise the limit (TasksMax= in systemd, --pids-limit in Docker, podPidsLimit of the kubelet), or stop the other processes that count against it. If the error is \"Operation not permitted\", upgrade the container runtime.",
    "trouble": "thread-limit",
    "title": "Members can create threads",
    "threshold": "{usedShareMax} of the pids limit of a cgroup",
    "warns": "The check warns if a member on this host has reached {usedShareMax} of its cgroup's limit on processes and threads (`pids.max`).",
    "limits": {
      "usedShareMax": 0.9
    }
  },
  "tls-files": {
    "id": "tls-files",
    "why": "etcd reads the certificate and key files at each TLS handshake. Established connections keep working, but new ones fail, and so does a restart.",
    "remedy": "Restore the certificate and its key, and make them readable for the etcd user. No restart is needed.",
    "trouble": "tls-files",
    "title": "The local member can load its certificates and keys",
    "threshold": "the files exist, are readable for its user, and form pairs",
    "warns": "The check fails if a certificate or key file of a member running on this host is missing or is not readable by the member's user. It also fails if a key does not match its certificate.",
    "effect": "thin-margin"
  },
  "unequal-flags": {
    "id": "unequal-flags",
    "why": "etcd does not compare flags between members. If the flags differ, a request may succeed or fail depending on which member serves it, or on which member is the leader.",
    "remedy": "Set the same value on all members, and restart the changed members one at a time.",
    "trouble": "unequal-flags",
    "title": "Members agree on timeouts, request limits and authentication",
    "threshold": "equal limits, token type and compaction; every election timeout at least {ratioMin} times every heartbeat interval",
    "warns": "The check warns if members run with different request limits, authentication token types or compaction settings. It also warns if one member's election timeout is less than {ratioMin} times another member's heartbeat interval.",
    "limits": {
      "ratioMin": 5
    },
    "source": "etcd tuning guide"
  },
  "wrong-client-url": {
    "id": "wrong-client-url",
    "why": "Clients that discover endpoints from the member list connect to that URL, as do \"etcdctl --cluster\" and kubeadm.",
    "remedy": "Check that the member's --listen-client-urls include the address in --advertise-client-urls. If they do, check the DNS record and the firewall between the clients and the member.",
    "trouble": "wrong-client-url",
    "title": "Advertised client URLs work",
    "threshold": "each accepts connections, if the member responds at another URL",
    "warns": "The check warns if a member responds at one URL, but not at a client URL that it advertises."
  }
} as const satisfies Record<string, Rule>;

export const configRules = {
  "start": {
    "id": "start",
    "why": "etcd does not start, and reports the error only in its server log.",
    "title": "etcd accepts every value",
    "threshold": "the values valid in its version, or in all versions if the file names none",
    "warns": "The check reports a problem if etcd would not start because of an invalid value, a stray argument, a missing binary, or a WAL directory that is a mount point.",
    "source": "etcd's startup validation"
  },
  "dangerous-flags": {
    "id": "dangerous-flags",
    "why": "These flags are for emergencies and tests: the next restart can remove members or lose acknowledged writes.",
    "remedy": "Remove these settings.",
    "title": "No flag puts the data at risk",
    "threshold": "no --force-new-cluster, no --unsafe-no-fsync, --strict-reconfig-check enabled",
    "warns": "The check reports a problem if `--force-new-cluster`, `--unsafe-no-fsync` or `--strict-reconfig-check=false` is set.",
    "source": "etcd's configuration guide"
  },
  "data-volume": {
    "id": "data-volume",
    "why": "The data is deleted whenever the container is recreated, such as after an image or configuration change. The member then starts empty.",
    "title": "The data outlives the container",
    "threshold": "--data-dir on a volume other than an emptyDir",
    "warns": "The check reports a problem if a container keeps its data directory or WAL outside any volume, or on an `emptyDir` volume. The data would be lost when the container or pod is recreated.",
    "source": "Docker's and Kubernetes' guides to volumes"
  },
  "set-twice": {
    "id": "set-twice",
    "why": "etcd does not start.",
    "title": "No setting is both a flag and an environment variable",
    "threshold": "each setting in one place",
    "warns": "The check reports a problem if the same setting is given both as a flag and as an environment variable.",
    "source": "etcd 3.4's upgrade guide"
  },
  "named-files": {
    "id": "named-files",
    "why": "The settings in these files were not checked, and the service does not start if a required file is missing.",
    "remedy": "Run the check as root, or on the host that has the files.",
    "title": "Referenced files are readable",
    "threshold": "all of them",
    "warns": "The check reports a problem if a file that the configuration refers to cannot be read.",
    "source": "systemd.exec(5)"
  },
  "listen-urls": {
    "id": "listen-urls",
    "why": "etcd does not start, or directs clients to localhost.",
    "title": "etcd can listen on its URLs",
    "threshold": "IP addresses instead of hostnames, a certificate for https, and --advertise-client-urls",
    "warns": "The check reports a problem if etcd would reject a listen URL, or if an `https` URL has no certificate. It also reports a container in which etcd listens only on localhost. In a configuration that all nodes share, it reports a listen address that belongs to just one node.",
    "source": "etcd's configuration guide"
  },
  "initial-cluster": {
    "id": "initial-cluster",
    "why": "etcd does not start, or treats two members as one.",
    "title": "The member is listed in --initial-cluster",
    "threshold": "its name is listed with its advertised peer URLs, and no other name or URL is repeated",
    "warns": "The check reports a problem if `--initial-cluster` lacks this member's name or peer URL, or lists another member twice. It also reports a manifest that runs several replicas of etcd without `--initial-cluster`.",
    "source": "etcd's clustering guide"
  },
  "pod-order": {
    "id": "pod-order",
    "why": "The pods also wait for each other after all members have been down, so the cluster cannot recover.",
    "title": "Readiness probes do not deadlock the bootstrap",
    "threshold": "podManagementPolicy: Parallel and publishNotReadyAddresses: true, if a probe needs a quorum",
    "warns": "The check reports a startup deadlock in a StatefulSet. The first pod needs a quorum to become ready, but Kubernetes does not start the other pods, or publish their DNS names, until pods are ready.",
    "source": "Kubernetes' guide to StatefulSets"
  },
  "election-ratio": {
    "id": "election-ratio",
    "why": "A disk, network or CPU stall as long as the election timeout triggers an election, during which writes stop.",
    "title": "The election timeout outlasts a short stall",
    "threshold": "{electionMs} ms (the default) or ten heartbeats; etcd rejects fewer than five",
    "warns": "The check reports a problem if the election timeout is below {electionMs} ms and is also less than ten times the heartbeat interval. etcd does not start if the timeout is less than five times the interval.",
    "limits": {
      "electionMs": 1000
    },
    "source": "etcd's tuning guide"
  },
  "open-ports": {
    "id": "open-ports",
    "why": "Anyone who can reach the port can read and change all data, including every Kubernetes Secret.",
    "title": "Exposed ports require a client certificate",
    "threshold": "TLS and client certificates on every port that other hosts can reach",
    "warns": "The check reports a problem if other hosts can connect to an etcd port without TLS, or without a client certificate.",
    "source": "etcd's transport security guide"
  },
  "advertised-urls": {
    "id": "advertised-urls",
    "why": "Clients and peers get these URLs from the member list and connect to them.",
    "title": "The advertised URLs are reachable",
    "threshold": "no 0.0.0.0, no localhost in a cluster, and peer URLs that the member listens on",
    "warns": "The check reports a problem if a member advertises an address that others cannot use. Such addresses are `0.0.0.0`, any address that the member does not listen on, and `localhost` in a multi-member cluster.",
    "source": "etcd's clustering guide"
  },
  "sizes": {
    "id": "sizes",
    "why": "A large quota allows a database that takes minutes to load, defragment or send to a member. A high --snapshot-count uses more memory for the Raft log. Large requests delay heartbeats.",
    "title": "The quota and the snapshot count are within etcd's limits",
    "threshold": "a quota of at most {quotaGiB} GiB, and a Raft snapshot at least every {entries} entries",
    "warns": "The check reports a problem if the quota is disabled or above {quotaGiB} GiB, the request size limit is above {requestMiB} MiB, or `--snapshot-count` is above {entries}.",
    "limits": {
      "quotaGiB": 8,
      "requestMiB": 10,
      "entries": 100000
    },
    "source": "etcd's system limits and tuning guide"
  },
  "auto-compaction": {
    "id": "auto-compaction",
    "why": "Without compaction etcd keeps every revision of every key, and rejects writes once it reaches its quota.",
    "title": "Old revisions are compacted",
    "threshold": "--auto-compaction-retention of at most {hours} hours, or at least {revisions} revisions",
    "warns": "The check reports a problem if auto-compaction is disabled, unless etcd serves Kubernetes, which compacts the history itself. It also reports a retention above {hours} hours or below {revisions} revisions, which suggests that hours and revisions were mixed up.",
    "limits": {
      "hours": 168,
      "revisions": 100
    },
    "source": "etcd's maintenance guide"
  },
  "known-flags": {
    "id": "known-flags",
    "why": "etcd does not start with an unknown flag, and ignores unknown environment variables and configuration keys.",
    "title": "This etcd version and the next recognize every setting",
    "threshold": "no unknown or removed flag",
    "warns": "The check reports a problem if etcd does not recognize a flag, an environment variable or a configuration key. It also reports settings that a later etcd version removes.",
    "source": "etcd's upgrade guides"
  },
  "ignored-settings": {
    "id": "ignored-settings",
    "why": "The setting appears to be applied, but etcd does not use it.",
    "title": "Every setting takes effect",
    "threshold": "no line that systemd ignores, and no flag or variable alongside a configuration file",
    "warns": "The check reports a problem if a line of the configuration has no effect, a setting is given twice, or a value refers to a variable that is unset or not expanded. If etcd uses a configuration file, the check also reports any flags and environment variables, because etcd ignores them.",
    "source": "systemd.exec(5); etcd's configuration guide"
  },
  "one-cluster": {
    "id": "one-cluster",
    "why": "Members with different bootstrap settings form separate clusters and reject each other.",
    "remedy": "Use the same values on all members.",
    "title": "The members can form one cluster",
    "threshold": "the same --initial-cluster and --initial-cluster-token, and reachable peer URLs",
    "warns": "The check reports a problem if members have different values for `--initial-cluster` or `--initial-cluster-token`, or if no member accepts peer connections.",
    "source": "etcd's clustering guide"
  },
  "same-settings": {
    "id": "same-settings",
    "why": "The member with the shortest timeout triggers elections, and the one with the smallest quota stops all writes.",
    "remedy": "Use the same values on all members.",
    "title": "The members have the same timeouts, quota and version",
    "threshold": "no difference",
    "warns": "The check reports a problem if members are configured with different timeouts, quotas or etcd versions.",
    "source": "etcd's tuning guide; own"
  },
  "distinct-members": {
    "id": "distinct-members",
    "why": "The affected members cannot start or join, so the cluster has no quorum or no fault tolerance.",
    "title": "The members in one file can run side by side",
    "threshold": "distinct names, host ports and data directories, and a common network",
    "warns": "This check applies to a file that defines several members, such as a Compose file. It reports members that share a name, a host port or a data directory, and members that are not on a common network. It also reports a problem if every member is set to join an existing cluster, because no member then creates the cluster.",
    "source": "etcd's clustering guide"
  },
  "valid-file": {
    "id": "valid-file",
    "why": "The file is rejected, so etcd does not start with it. For a static pod, only the kubelet's log has the error.",
    "remedy": "Correct the file, and check it again.",
    "title": "The file is valid",
    "threshold": "valid YAML that Kubernetes or Talos accepts",
    "warns": "The check reports a problem if the file is not valid YAML, or is a manifest that Kubernetes or Talos would reject.",
    "source": "the YAML specification; Kubernetes' API validation; Talos' configuration reference"
  },
  "image": {
    "id": "image",
    "why": "The container exits before etcd starts.",
    "title": "The image can run the command",
    "threshold": "no shell in a distroless image, and an authentication setting for Bitnami's image",
    "warns": "The check reports a problem if a container runs a shell command in a distroless image, which has no shell. It also reports a container that uses Bitnami's etcd image without the authentication setting that this image requires.",
    "source": "etcd's changelog; Bitnami's README"
  },
  "listeners": {
    "id": "listeners",
    "why": "Clients and peers can connect only to an address, port and scheme that etcd listens on.",
    "title": "The listeners match the advertised URLs and forwarded ports",
    "threshold": "a listener for each advertised address, port and scheme, and no port used twice",
    "warns": "The check reports a problem if a port is used twice, or if etcd in a container is set to listen on an IP address of the host. It also reports a problem if an advertised URL, a forwarded port or a client's endpoint points to an address where etcd does not listen.",
    "source": "etcd's configuration guide"
  },
  "peer-urls": {
    "id": "peer-urls",
    "why": "A cluster elects a leader only when a quorum of its members can reach each other.",
    "title": "The peer URLs lead to the other members",
    "threshold": "the same scheme, peer ports, and names that Kubernetes or Compose resolve",
    "warns": "The check reports a problem if a peer URL has a client port, the wrong scheme, or a hostname without a DNS record. It also reports a manifest whose replicas all get the same member name, or are all set to join an existing cluster.",
    "source": "etcd's clustering guide; Kubernetes' guide to DNS for pods"
  },
  "probes": {
    "id": "probes",
    "why": "A failing probe takes a working member out of service.",
    "title": "The probes can pass",
    "threshold": "an address, port, scheme and path that etcd serves, and a liveness probe that tolerates {toleranceSec} s of failures",
    "warns": "The check reports a problem if a Kubernetes probe can never succeed, or if a liveness probe restarts etcd after less than {toleranceSec} s of failures. A liveness probe that fails without a quorum must tolerate at least {quorumToleranceSec} s of failures.",
    "limits": {
      "toleranceSec": 15,
      "quorumToleranceSec": 60
    },
    "source": "Kubernetes' guide to probes; etcd's monitoring guide"
  },
  "paths": {
    "id": "paths",
    "why": "etcd needs its TLS files at startup, and exclusive, durable storage for its data.",
    "title": "etcd can read its TLS files and write its data",
    "threshold": "mounted TLS files, and a writable data directory on a local disk",
    "warns": "The check reports a problem if a TLS file is not mounted in the container, or if the data directory is read-only, shared, temporary or on NFS.",
    "source": "Docker's and Kubernetes' guides to volumes; systemd.exec(5)"
  },
  "volume-owner": {
    "id": "volume-owner",
    "why": "Unless the owner was changed, etcd exits with \"permission denied\".",
    "title": "etcd's user can write to the data volume",
    "threshold": "an fsGroup for a pod that does not run as root, and no bind mount for Bitnami's image",
    "warns": "The check reports a problem if a container runs as a non-root user, but uses a data volume that belongs to root by default. etcd may then be unable to write its data.",
    "source": "Kubernetes' guide to security contexts; Bitnami's README"
  },
  "tls-settings": {
    "id": "tls-settings",
    "why": "TLS connections to this member fail.",
    "title": "The TLS settings agree",
    "threshold": "https URLs for a certificate, a CA to verify with, and no key in place of a certificate",
    "warns": "The check reports three TLS mistakes: a certificate is configured but all URLs use `http`; certificate verification is enabled without a CA; or the key file and the certificate file are swapped.",
    "source": "etcd's transport security guide"
  },
  "service-unit": {
    "id": "service-unit",
    "why": "systemd then stops a working etcd, or reports the wrong state.",
    "title": "systemd keeps etcd running",
    "threshold": "a Type= that fits the command, no watchdog, and a start timeout of at least {startSec} s",
    "warns": "The check reports a problem if the systemd unit has a `Type=` that does not match its command, sets `WatchdogSec=`, or has a start timeout below {startSec} s.",
    "limits": {
      "startSec": 30
    },
    "source": "systemd.service(5)"
  },
  "resource-limits": {
    "id": "resource-limits",
    "why": "A member that reaches a limit is throttled, is OOM-killed or stops serving, and the cluster may lose its leader.",
    "title": "The resource limits leave etcd enough headroom",
    "threshold": "at least {cpuMillis}m CPU, {memoryMiB} MiB of memory and {descriptors} file descriptors; memory and a volume no smaller than the quota",
    "warns": "The check reports a problem if etcd is limited to less than {cpuMillis}m CPU, {memoryMiB} MiB of memory or {descriptors} file descriptors. It also reports a memory limit or a volume that is smaller than the configured quota.",
    "limits": {
      "cpuMillis": 250,
      "idleMiB": 32,
      "memoryMiB": 256,
      "descriptors": 2048,
      "volumeMiB": 256
    },
    "source": "etcd's hardware recommendations; own"
  },
  "value-units": {
    "id": "value-units",
    "why": "etcd accepts the value, but it was probably meant in a larger unit.",
    "title": "The values are plausible in etcd's units",
    "threshold": "a quota of at least {quotaMiB} MiB, requests of {requestKiB} KiB, heartbeats of {heartbeatMs} ms, and {entries} entries between Raft snapshots",
    "warns": "The check reports values that are so small that the unit was probably misunderstood, such as a quota given in megabytes instead of bytes. It reports a quota below {quotaMiB} MiB, a request size limit below {requestKiB} KiB, a heartbeat interval below {heartbeatMs} ms, and a `--snapshot-count` below {entries}.",
    "limits": {
      "quotaMiB": 64,
      "requestKiB": 64,
      "heartbeatMs": 10,
      "entries": 100
    },
    "source": "etcd's configuration guide"
  },
  "unusual-values": {
    "id": "unusual-values",
    "why": "etcd accepts the value, and its effect shows only later, under load or after a failure.",
    "title": "No timeout or limit is far from its default",
    "threshold": "heartbeats of at most {heartbeatMs} ms, an election timeout of at most {electionMs} ms, and no limit far below its default",
    "warns": "The check reports settings that are far from their defaults. The heartbeat interval should be at most {heartbeatMs} ms, the election timeout at most {electionMs} ms, and the backend commit interval at most {batchMs} ms. Keepalive times should be at least {keepaliveMs} ms, the compaction retention at least one minute, the quota at least {quotaMiB} MiB, and the request size limit at least {requestKiB} KiB. etcd should allow at least {txnOps} operations per transaction and {streams} concurrent streams, and should keep a limited number of WAL and snapshot files. A member that joins an existing cluster should list at least one other member in --initial-cluster.",
    "limits": {
      "heartbeatMs": 1000,
      "electionMs": 10000,
      "quotaMiB": 256,
      "requestKiB": 512,
      "txnOps": 64,
      "streams": 100,
      "keepaliveMs": 1000,
      "batchMs": 5000
    },
    "source": "etcd's tuning guide; own"
  },
  "cluster-size": {
    "id": "cluster-size",
    "why": "A quorum of two members is two, so writes stop whenever either member is down.",
    "title": "The cluster does not have exactly two members",
    "threshold": "one member, or at least three",
    "warns": "The check reports a problem if a new cluster is configured with exactly two members, and so cannot tolerate the failure of either.",
    "source": "etcd FAQ, \"What is failure tolerance?\""
  }
} as const satisfies Record<string, Rule>;

export const directoriesRules = {
  "directory-majority": {
    "id": "directory-majority",
    "why": "etcd acknowledges a write once a quorum of members has it in their WALs, so the other members may lack that write.",
    "remedy": "If a quorum of members still have their data, start those members, and do nothing else. Otherwise run \"bench fix restore\" with all the directories.",
    "title": "A quorum of members can start",
    "threshold": "more than half of the voting members, with every committed entry",
    "warns": "The check warns if too few of the given data directories are usable to start a quorum of members. It also warns if some directories are outdated copies.",
    "source": "Raft",
    "trouble": "no-majority",
    "remedies": {
      "outdated": "Do not start these directories together: the older copies can elect a leader that drops the newer writes. Use the current data of these members, or run \"bench fix restore\" with all the directories."
    },
    "effect": "no-writes"
  },
  "directory-history": {
    "id": "directory-history",
    "why": "Once members have diverged, their Raft terms and indexes no longer show which data is newer.",
    "remedy": "Keep all directories, and do not start them together. Find out which one your clients used last, and leave out the others.",
    "title": "The directories share one history",
    "threshold": "one cluster, and the newest WAL has every entry that the others have committed",
    "warns": "The check warns if the data directories are from different clusters, or contain conflicting committed Raft entries.",
    "source": "Raft",
    "trouble": "unequal-clusters",
    "effect": "wrong-data"
  },
  "directory-whole": {
    "id": "directory-whole",
    "why": "etcd does not start from this directory, or starts with data missing.",
    "remedy": "Keep the directory unchanged. Its intact parts are still taken into account.",
    "title": "etcd can start from each directory",
    "threshold": "the WAL checksums match, the database pages are intact, and the two are consistent",
    "warns": "The check warns if the WAL or the database in a data directory is corrupt or missing. It fails if no directory has a usable database.",
    "trouble": "broken-data",
    "remedies": {
      "replace": "Leave this member stopped, and keep its data. Once the others are running, rebuild it with \"bench fix replace\".",
      "backup": "Copy the directory first, because etcd can overwrite pages that still contain keys. If the other members have quorum, rebuild this one with \"bench fix replace\". Otherwise pass their directories, or else the newest snapshot, to \"bench fix restore\"."
    },
    "effect": "thin-margin"
  }
} as const satisfies Record<string, Rule>;

export const historyRules = {
  "worst-hour-disk": {
    "id": "worst-hour-disk",
    "why": "A backup, a noisy neighbor or a nightly job can saturate the disk for an hour, which slows writes.",
    "remedy": "Find out what else ran on the member's host during the reported hour, and move that job elsewhere.",
    "title": "The disks were fast in every hour of the week",
    "threshold": "p99 of {fsyncMs} ms for a WAL fsync, {commitMs} ms for a backend commit",
    "warns": "The check warns if, in any hour of the last week, the p99 latency was above {fsyncMs} ms for WAL fsyncs or above {commitMs} ms for backend commits.",
    "limits": {
      "fsyncMs": 10,
      "commitMs": 25
    },
    "source": "etcd FAQ, \"failed to send out heartbeat on time\"",
    "trouble": "slow-disk"
  },
  "worst-hour-elections": {
    "id": "worst-hour-elections",
    "why": "Each election blocks writes for about one election timeout.",
    "remedy": "Check the disk and network latency during the reported hour.",
    "title": "No hour of the week had many elections",
    "threshold": "{perHour} leader changes",
    "warns": "The check warns if the leader changed more than {perHour} times in any hour of the last week.",
    "limits": {
      "perHour": 3
    },
    "trouble": "elections"
  },
  "quota-forecast": {
    "id": "quota-forecast",
    "why": "At the quota, etcd rejects every put.",
    "remedy": "Use the command below to find which keys are growing. Alternatively, compact more often, or raise the quota.",
    "title": "The database will not reach its quota soon",
    "threshold": "{daysMin} days at last week's growth rate",
    "warns": "The check warns if a member's database will reach its quota within {daysMin} days at its recent growth rate. The rate is measured over at least one day, and excludes sudden jumps in size.",
    "limits": {
      "daysMin": 30
    },
    "trouble": "quota-near"
  },
  "revision-fall": {
    "id": "revision-fall",
    "why": "Existing watchers receive no events until the cluster reaches the revision that it had before the restore, so clients such as Kubernetes keep stale data in their caches.",
    "remedy": "Restart the clients that were running before the restore: in Kubernetes, first the API servers, then the controllers, schedulers and kubelets. Next time, restore with --bump-revision 1000000000 --mark-compacted (3.4.27, 3.5.10, 3.6 and later), which forces clients to list again.",
    "title": "The revision never went back",
    "threshold": "for most members, in the last week",
    "warns": "The check warns if the revision of most members decreased during the last week, as happens when an old backup is restored.",
    "source": "etcd, disaster recovery",
    "trouble": "revision-fall",
    "effect": "wrong-data"
  },
  "prometheus": {
    "id": "prometheus",
    "why": "The last week cannot be checked. Alerts from that Prometheus do not cover this cluster either.",
    "title": "Prometheus has this cluster's metrics for the last week",
    "threshold": "it responds, and scrapes the members",
    "warns": "The check warns if the Prometheus server does not respond, or does not scrape the members of this cluster."
  }
} as const satisfies Record<string, Rule>;

export const hostsRules = {
  "kernel-oom-kill": {
    "id": "kernel-oom-kill",
    "why": "The OOM killer picks the process that uses the most memory.",
    "remedy": "Find out what used the host's memory; the kernel log lists every process before the kill. Add memory to the host, or move other workloads off it.",
    "title": "The kernel log shows no recent OOM kill of etcd",
    "threshold": "no OOM kill of etcd or k3s in the last day",
    "warns": "The check warns if etcd or k3s was OOM-killed, unless that is known to be more than a day ago. It fails if the kill was within an hour of the collection and the member is down.",
    "trouble": "out-of-memory",
    "remedies": {
      "cgroup": "Raise or remove the memory limit of the container or systemd unit that runs etcd.",
      "unknown": "Raise the memory limit of etcd if it has one. Otherwise add memory to the host, or move other workloads off it."
    },
    "effect": "thin-margin"
  },
  "kernel-hung-task": {
    "id": "kernel-hung-task",
    "why": "etcd makes no progress while it waits for a stalled disk, a frozen file system, or a process that has stopped reading its log output.",
    "remedy": "A hung task usually waits for storage. Check the disk of the data directory with \"iostat -x 1\", and read the call trace that follows the message in the kernel log.",
    "title": "The kernel log shows no recent hung task of etcd",
    "threshold": "no hung task of etcd or k3s in the last day",
    "warns": "The check warns if the kernel reported etcd or k3s as a hung task, unless that is known to be more than a day ago.",
    "trouble": "blocked",
    "effect": "thin-margin"
  },
  "kernel-disk-errors": {
    "id": "kernel-disk-errors",
    "why": "etcd exits when it cannot persist a write.",
    "remedy": "Check the health of that disk or volume. After it is repaired, run \"bench check --endpoints local\" on that host to see whether the member's data is intact.",
    "title": "The kernel log shows no recent errors of etcd's disk",
    "threshold": "no I/O error, file system error or read-only remount in the last day",
    "warns": "The check warns of I/O errors, file system errors and read-only remounts, unless they are known to be on another disk or more than a day old. It fails if they were within an hour of the collection and the member is down.",
    "trouble": "disk-failed",
    "effect": "thin-margin"
  },
  "kernel-conntrack": {
    "id": "kernel-conntrack",
    "why": "The kernel drops the packets of new connections, so clients and peers time out while existing connections work.",
    "remedy": "Raise net.netfilter.nf_conntrack_max with sysctl. Find what opens so many connections with \"conntrack -L\".",
    "title": "The kernel log shows no recent overflow of the conntrack table",
    "threshold": "no \"table full\" message in the last day",
    "warns": "The check warns if the kernel dropped packets because the connection tracking table was full, unless that is known to be more than a day ago.",
    "trouble": "conntrack-full",
    "effect": "slow"
  },
  "df-space": {
    "id": "df-space",
    "why": "etcd exits when its disk is full, and defragmentation needs space for a second copy of the database.",
    "remedy": "Free disk space, or enlarge the volume.",
    "title": "The file system of the data directory has free space",
    "threshold": "10 % or 6 GiB free; less than 64 MiB fails",
    "warns": "The check warns if the file system of the data directory has less than 10 % and less than 6 GiB free. It fails below 64 MiB, the size of one WAL segment.",
    "trouble": "little-room"
  },
  "df-inodes": {
    "id": "df-inodes",
    "why": "Without a free inode, etcd cannot create its next WAL segment or snapshot. etcd then exits, although \"df -h\" shows free space.",
    "remedy": "Run \"du -x --inodes\" on that file system to find the directory with many small files, and move them elsewhere.",
    "title": "The file system of the data directory has free inodes",
    "threshold": "2 % of the inodes free; fewer than 8 fails",
    "warns": "The check warns if less than 2 % of the inodes are free on the file system of the data directory. It fails if fewer than 8 are free.",
    "trouble": "few-inodes"
  },
  "fio-fdatasync": {
    "id": "fio-fdatasync",
    "why": "Every write waits for an fsync on a quorum of members. Slow fsyncs also delay heartbeats, which triggers elections.",
    "remedy": "Find out what else writes to that disk. If the disk is still slow without those writes, move etcd's data directory to a dedicated SSD.",
    "title": "An fdatasync in the fio test takes under {ms} ms",
    "threshold": "p99 of {ms} ms",
    "warns": "The check warns if the p99 fdatasync latency that fio measured is above {ms} ms.",
    "limits": {
      "ms": 10
    },
    "source": "etcd FAQ, \"failed to send out heartbeat on time\"",
    "trouble": "slow-disk",
    "effect": "slow"
  }
} as const satisfies Record<string, Rule>;

export const machineRules = {
  "load": {
    "id": "load",
    "why": "If the host cannot sustain this load with nothing else running, it will not sustain the load when it is shared with other workloads.",
    "remedy": "Use a faster host, or repeat the check with a smaller workload.",
    "title": "The host sustains the load",
    "threshold": "90 % of the rate, no put above 500 ms, no error",
    "warns": "The check fails if the host sustains less than 90 % of the workload's rate, a put takes longer than 500 ms, or a request fails.",
    "source": "etcdctl check perf",
    "remedies": {
      "untested": "To check the running etcd without a load, use --endpoints local. To test the host anyway, add --yes, and run it off-peak."
    }
  },
  "cpu-steal": {
    "id": "cpu-steal",
    "why": "While other virtual machines use the CPU, etcd stalls regardless of its configuration. The stalls also distort this measurement.",
    "remedy": "Use dedicated CPUs, or repeat the check at a quieter time.",
    "title": "CPU steal is low",
    "threshold": "{stealFractionMax} steal",
    "warns": "The check warns if CPU steal, the CPU time lost to other virtual machines, is above {stealFractionMax}.",
    "limits": {
      "stealFractionMax": 0.02
    }
  },
  "longest-sync": {
    "id": "longest-sync",
    "why": "The leader sends no heartbeats while it waits for a WAL fsync, so the followers elect a new leader.",
    "remedy": "Use a local SSD that nothing else writes to.",
    "title": "The disk has no long stalls",
    "threshold": "no fsync above {syncMsMax} ms",
    "warns": "The check fails if a single fsync takes longer than {syncMsMax} ms.",
    "limits": {
      "syncMsMax": 500
    },
    "source": "half of etcd's election timeout",
    "trouble": "slow-disk"
  },
  "storage": {
    "id": "storage",
    "why": "Data on tmpfs is lost at a reboot, and data in a container's writable layer is deleted with the container. On a network file system, fsync is too slow.",
    "remedy": "Use a local disk.",
    "title": "The directory is on a local disk",
    "threshold": "no tmpfs, no overlay, no network file system",
    "warns": "The check warns if the tested directory is on a network file system, or in a container's writable layer.",
    "source": "etcd's hardware guide"
  },
  "steady-disk": {
    "id": "steady-disk",
    "why": "Another process uses the disk, or its burst credits ran out. The next measurement may give the opposite result.",
    "title": "Disk performance is consistent",
    "threshold": "three windows within a factor of {steadyFactor}, if one is too slow",
    "warns": "The disk is measured in three consecutive periods, to detect unsteady performance. The check warns if the disk is too slow in one period, but more than {steadyFactor} times as fast in another.",
    "limits": {
      "steadyFactor": 3
    }
  },
  "sync-latency": {
    "id": "sync-latency",
    "why": "Every write waits for an fsync on a quorum of members. Slow fsyncs also delay heartbeats, which triggers elections.",
    "remedy": "Use a faster SSD.",
    "title": "An fsync takes under {ms} ms",
    "threshold": "p99 of {ms} ms",
    "warns": "The check warns if the p99 fsync latency is above {ms} ms.",
    "limits": {
      "ms": 10
    },
    "source": "etcd FAQ, \"failed to send out heartbeat on time\"",
    "trouble": "slow-disk"
  },
  "sync-rate": {
    "id": "sync-rate",
    "why": "Writes queue up while they wait for the WAL.",
    "remedy": "Use a faster SSD.",
    "title": "The disk completes enough fsyncs",
    "threshold": "50 per second for s and m, 500 for l and xl",
    "warns": "The check warns if the disk completes fewer than 50 fsyncs per second for workload `s` or `m`, or fewer than 500 for `l` or `xl`.",
    "source": "etcd's hardware guide",
    "trouble": "slow-disk"
  },
  "other-writers": {
    "id": "other-writers",
    "why": "An fsync also waits for the writes of other processes, so their I/O bursts stall etcd.",
    "remedy": "Give etcd a dedicated disk, or move the other writers to another disk.",
    "title": "The disk is dedicated to etcd",
    "threshold": "other processes write under {otherBytesMax} per second",
    "warns": "The check warns if other processes write more than {otherBytesMax} per second to the tested disk.",
    "limits": {
      "otherBytesMax": 5242880
    },
    "source": "etcd's hardware guide",
    "trouble": "other-writers"
  },
  "io-priority": {
    "id": "io-priority",
    "why": "WAL writes queue behind all other disk I/O, which delays heartbeats.",
    "remedy": "As root, raise the I/O priority of every etcd thread: \"ionice -p PID\" alone changes only one thread. In a systemd unit, set IOSchedulingClass=best-effort and IOSchedulingPriority=0.",
    "title": "etcd has at least the default I/O priority",
    "threshold": "not the idle class, and no priority lower than the default of 4",
    "warns": "The check warns if an etcd process on this host has a lower I/O priority than the default, or is in the idle I/O class.",
    "source": "etcd's tuning guide",
    "trouble": "io-priority"
  },
  "free-space": {
    "id": "free-space",
    "why": "etcd exits when its disk is full, and defragmentation needs space for a second copy of the database.",
    "remedy": "Free disk space, or enlarge the volume.",
    "title": "The disk has enough free space",
    "threshold": "{freeBytesMin} free, and never less than {segmentBytes}",
    "warns": "The check warns if the disk has less than {freeBytesMin} of free space. It fails below {segmentBytes}, the size of one WAL segment.",
    "limits": {
      "freeBytesMin": 6442450944,
      "segmentBytes": 67108864
    },
    "source": "own: three times the default quota",
    "trouble": "little-room"
  },
  "cores": {
    "id": "cores",
    "why": "Heartbeats and requests wait for a core when many clients are active at once.",
    "title": "There are enough cores",
    "threshold": "2 for s, 4 for m, 8 for l, 16 for xl",
    "warns": "The check warns if the host has fewer CPU cores than recommended: 2 for workload `s`, 4 for `m`, 8 for `l` and 16 for `xl`.",
    "source": "etcd's hardware guide"
  },
  "cpu-quota": {
    "id": "cpu-quota",
    "why": "Once etcd has used its CPU quota for a 100 ms period, the kernel pauses it until the next period, which delays heartbeats.",
    "remedy": "Raise CPUQuota= in the systemd unit, or limits.cpu of the container. requests.cpu alone does not throttle.",
    "title": "No CPU limit throttles etcd",
    "threshold": "no limit below the recommended cores, and throttling in at most {heldBackShareMax} of scheduler periods",
    "warns": "The check warns if a cgroup CPU limit allows fewer cores than are recommended for the workload. It also warns if the limit throttles etcd in more than {heldBackShareMax} of scheduler periods.",
    "limits": {
      "heldBackShareMax": 0.05
    },
    "trouble": "cpu-quota"
  },
  "memory": {
    "id": "memory",
    "why": "etcd memory-maps its database. If the database does not fit in memory, reads wait for the disk.",
    "title": "There is enough memory",
    "threshold": "8 GB for s, 16 for m, 32 for l, 64 for xl",
    "warns": "The check warns if the host has less memory than recommended: 8 GB for workload `s`, 16 GB for `m`, 32 GB for `l` and 64 GB for `xl`.",
    "source": "etcd's hardware guide"
  },
  "swap": {
    "id": "swap",
    "why": "A member whose memory was swapped out responds late and loses leadership.",
    "remedy": "Run swapoff -a, and remove the swap entry from /etc/fstab.",
    "title": "Swap is disabled",
    "threshold": "none",
    "warns": "The check warns if swap is enabled on the host.",
    "source": "own; Kubernetes also requires it"
  },
  "file-limit": {
    "id": "file-limit",
    "why": "Each client connection uses a file descriptor. At the limit, etcd cannot accept new connections.",
    "remedy": "Set LimitNOFILE=65536 in etcd's systemd unit. This check reads the limit of your shell; the unit may set a different one.",
    "title": "The open file limit is high enough",
    "threshold": "{openFilesMin}",
    "warns": "The check warns if the open file limit of the shell that runs `bench` is below {openFilesMin}.",
    "limits": {
      "openFilesMin": 10000
    }
  }
} as const satisfies Record<string, Rule>;

export const periodRules = {
  "members": {
    "id": "members",
    "why": "The member does not respond to clients, and its peers receive nothing from it.",
    "remedy": "Find out from its log why etcd stopped (\"bench check --log\"), and start it. Replace the member only if its data or its host is lost: \"bench check --endpoints ...\" prints the procedure.",
    "title": "Every member kept running",
    "threshold": "no restart or outage, except for a rolling restart",
    "warns": "The check reports a member that restarted, or that stopped responding to both Prometheus and its peers. {crashLoopRestartsMin} restarts in quick succession are a crash loop. One short restart of each member in turn is routine.",
    "limits": {
      "uptimeSecondsMin": 30,
      "crashLoopRestartsMin": 3,
      "rollingDownSecondsMax": 20,
      "rollingPauseSecondsMin": 2,
      "rollingPauseSecondsMax": 120,
      "peerTrafficShareMax": 0.5,
      "pausedCpuShareMax": 0.4,
      "hungScrapeSecondsMin": 2,
      "blockedShareMin": 0.8,
      "freeBytesMin": 67108864,
      "coveredShareMin": 0.8
    },
    "trouble": "member-down"
  },
  "leader": {
    "id": "leader",
    "why": "Each election blocks writes for about one election timeout.",
    "remedy": "Run \"bench check --log\" on the logs of all members to see what delays heartbeats: the disk, the CPU or the network. Also check that all members use the same --heartbeat-interval and --election-timeout.",
    "title": "The cluster had a stable leader",
    "threshold": "{leaderlessSecondsMin} s without a leader, or more than {perHour} leader changes in an hour",
    "warns": "The check reports {leaderlessSecondsMin} s without a leader, or more than {perHour} leader changes in an hour.",
    "limits": {
      "leaderlessSecondsMin": 5,
      "perHour": 3
    },
    "trouble": "elections"
  },
  "disk": {
    "id": "disk",
    "why": "Every write waits for an fsync on a quorum of members. Slow fsyncs also delay heartbeats, which triggers elections.",
    "remedy": "Run \"bench check\" on the member's host to measure the disk. For network disks, pass --profile cloud.",
    "title": "The disks were fast",
    "threshold": "a mean WAL fsync above the limit of the profile and {factorMin} times the usual one, or a stall of {stallSecondsMin} s",
    "warns": "The check reports a mean WAL fsync that exceeds both the profile's limit and {factorMin} times its usual value, or a disk stall of {stallSecondsMin} s.",
    "limits": {
      "factorMin": 5,
      "stallSecondsMin": 4,
      "slowFsyncsMin": 30,
      "nodeWrittenBytesMin": 20971520
    },
    "source": "etcd FAQ, \"failed to send out heartbeat on time\"",
    "trouble": "slow-disk"
  },
  "cpu": {
    "id": "cpu",
    "why": "Once etcd has used its CPU quota for a 100 ms period, the kernel pauses it until the next period, which delays heartbeats.",
    "remedy": "Raise CPUQuota= in the systemd unit, or limits.cpu of the container. requests.cpu alone does not throttle.",
    "title": "The members had enough CPU",
    "threshold": "throttling by a CPU limit, {lateHeartbeatsMin} late heartbeats despite a fast disk, or scrapes above {scrapeMsMin} ms and {scrapeFactorMin} times the usual duration while etcd's own work was also delayed",
    "warns": "The check reports throttling by a CPU limit, or {lateHeartbeatsMin} late heartbeats despite a fast disk. It also reports scrapes that take more than {scrapeMsMin} ms and {scrapeFactorMin} times their usual duration, if etcd's own work is delayed too.",
    "limits": {
      "scrapeMsMin": 80,
      "scrapeFactorMin": 3,
      "lateHeartbeatsMin": 10,
      "stealShareMin": 0.2,
      "busyShareMin": 0.9,
      "memoryStallShareMin": 0.1
    },
    "trouble": "cpu-quota"
  },
  "network": {
    "id": "network",
    "why": "Every write needs a round trip from the leader to a quorum, and heartbeats share that path.",
    "remedy": "Move the members closer together, or check that --heartbeat-interval is at least one round trip and --election-timeout at least ten round trips, on all members. Do not lower higher values.",
    "title": "The members could reach each other quickly",
    "threshold": "no partition, and peer round trips below {roundTripMsMax} ms",
    "warns": "The check reports a partition, or peer round trips of {roundTripMsMax} ms or more.",
    "limits": {
      "roundTripMsMax": 50,
      "retransmitShareMin": 0.02
    },
    "trouble": "slow-network"
  },
  "quota": {
    "id": "quota",
    "why": "At the quota, etcd raises the NOSPACE alarm and rejects every put.",
    "remedy": "Run \"bench fix space\": it checks what can be reclaimed, then compacts and defragments. If live keys fill the quota, delete some or raise --quota-backend-bytes.",
    "title": "The database stayed below its quota",
    "threshold": "no rejected writes, and less than {quotaShareWarn} of the quota at the end of the period",
    "warns": "The check reports writes that were rejected at the quota, or a database that uses {quotaShareWarn} of the quota at the end of the period.",
    "limits": {
      "quotaShareWarn": 0.8,
      "rejectingShareMin": 0.5
    },
    "trouble": "quota-near"
  },
  "load": {
    "id": "load",
    "why": "Reducing these writes helps immediately. A faster disk or a larger quota helps only temporarily.",
    "remedy": "Find the client that writes these keys, and make it write less often or only on changes.",
    "title": "The load stayed near its usual level",
    "threshold": "{factorMin} times the usual load, and at least {writesPerSecMin} writes or {writtenBytesMin} of requests per second, or {readsPerSecMin} reads or {readBytesMin} of responses per second",
    "warns": "The check reports {factorMin} times the usual load. The load must also reach {writesPerSecMin} writes, {writtenBytesMin} of requests, {readsPerSecMin} reads or {readBytesMin} of responses per second.",
    "limits": {
      "factorMin": 5,
      "writesPerSecMin": 150,
      "writtenBytesMin": 1048576,
      "readBytesMin": 4194304,
      "readsPerSecMin": 500
    },
    "trouble": "heavy-writer"
  },
  "requests": {
    "id": "requests",
    "why": "A request waits for the leader, for a quorum of members to write to disk, and for earlier requests to be applied. The request fails if these waits exceed its timeout.",
    "remedy": "Check the member's server log, CPU and disk: run \"bench check --endpoints local\" on its host. If etcd is fast, check whether the client's timeout is too short.",
    "title": "Requests completed",
    "threshold": "no failures or slow applies at {factorMin} times the usual rate for {sustainedSecondsMin} s",
    "warns": "The check reports failed requests or slow applies at {factorMin} times their usual rate for {sustainedSecondsMin} s.",
    "limits": {
      "factorMin": 5,
      "sustainedSecondsMin": 15
    },
    "trouble": "failing-requests"
  }
} as const satisfies Record<string, Rule>;

export const podsRules = {
  "pods": {
    "id": "pods",
    "why": "Each pod that is not running reduces the fault tolerance of the cluster.",
    "title": "The etcd pods are running",
    "threshold": "no pod with a problem",
    "warns": "The check passes if at least one etcd pod is running and no other pod check finds a problem."
  },
  "pod-crash-loop": {
    "id": "pod-crash-loop",
    "why": "The kubelet restarts a container that exits, with a growing delay (CrashLoopBackOff).",
    "remedy": "Run \"kubectl -n NAMESPACE logs POD --previous\", and pass the output to \"bench check\".",
    "title": "No etcd pod is in a crash loop",
    "threshold": "no exited container",
    "warns": "The check fails if the container has exited, or if it is not ready and has restarted at least {restartsMin} times in quick succession.",
    "limits": {
      "restartsMin": 3
    },
    "source": "Kubernetes' pod lifecycle",
    "trouble": "crash-loop"
  },
  "pod-restarts": {
    "id": "pod-restarts",
    "why": "The pod has recovered, but the cause of the restart may recur.",
    "title": "No etcd pod has recovered from a recent failure",
    "threshold": "no abnormal restart within {hoursMax} hours",
    "warns": "The check warns if a running pod was OOM-killed, was restarted by a probe, or crashed again within {hoursMax} hours before the files were collected.",
    "limits": {
      "hoursMax": 24
    }
  },
  "pod-oom-kill": {
    "id": "pod-oom-kill",
    "why": "The OOM killer picks the process that uses the most memory.",
    "remedy": "Give etcd more memory, or find out what else uses the host's memory.",
    "title": "No etcd pod is OOM-killed",
    "threshold": "no OOM kill",
    "warns": "The check fails if the container is down or restarting after an OOM kill.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "out-of-memory"
  },
  "pod-fatal-error": {
    "id": "pod-fatal-error",
    "why": "bench does not recognize this error. The error text says what etcd could not recover from.",
    "remedy": "Fix the problem in the error message, and start etcd again.",
    "title": "No etcd pod exits with a fatal error",
    "threshold": "no fatal error",
    "warns": "The check fails if the termination message of a crashed container contains a known fatal error.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "unknown-end"
  },
  "pod-probe-kill": {
    "id": "pod-probe-kill",
    "why": "A liveness or startup probe usually fails because the member has no quorum or is too slow to respond. A restart fixes neither.",
    "remedy": "Run \"kubectl -n NAMESPACE logs POD --previous\", and pass the output to \"bench check\".",
    "title": "No probe restarts etcd",
    "threshold": "no restart by a probe",
    "warns": "The check fails if the kubelet is restarting etcd because a liveness or startup probe fails.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "probe-restarts"
  },
  "pod-probe-setup": {
    "id": "pod-probe-setup",
    "why": "A probe with the wrong scheme, path or command fails even when etcd is healthy.",
    "remedy": "Correct the probe in the pod's manifest. \"bench check --config\" compares the probe with the URLs that etcd listens on.",
    "title": "The probes match what etcd serves",
    "threshold": "no misconfigured probe",
    "warns": "The check fails if a probe's error shows a wrong scheme, path or command.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "wrong-probe"
  },
  "pod-sandbox": {
    "id": "pod-sandbox",
    "why": "The kubelet restarts all containers of a pod whose sandbox has stopped. The usual reason is that the kubelet and the container runtime use different cgroup drivers.",
    "remedy": "Compare \"cgroupDriver\" in /var/lib/kubelet/config.yaml with the output of \"containerd config dump | grep SystemdCgroup\". If the kubelet uses systemd, containerd needs SystemdCgroup = true. If they already match, check the log of the container runtime.",
    "title": "The sandboxes of the etcd pods are stable",
    "threshold": "fewer than {countMin} re-created sandboxes",
    "warns": "The check fails if etcd is restarting and the kubelet has re-created the pod's sandbox at least {countMin} times.",
    "limits": {
      "countMin": 3
    },
    "source": "Kubernetes' guide to container runtimes",
    "trouble": "sandbox-restarts"
  },
  "pod-readiness": {
    "id": "pod-readiness",
    "why": "The readiness probe fails, usually because the member has no quorum or an alarm is active. A pod is also marked as not ready when its node stops reporting.",
    "remedy": "Run \"kubectl -n NAMESPACE logs POD\", and pass the output to \"bench check\".",
    "title": "The running etcd pods are ready",
    "threshold": "every running pod is ready",
    "warns": "The check fails if a running pod is not ready. It only warns if the pod may have just started.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "pod-not-ready"
  },
  "pod-start": {
    "id": "pod-start",
    "why": "Kubernetes has not started the container. The pod's events show what it is waiting for.",
    "remedy": "Run \"kubectl -n NAMESPACE describe pod POD\", and pass the output to \"bench check\".",
    "title": "Kubernetes has started the etcd pods",
    "threshold": "no waiting pod",
    "warns": "The check fails if a pod is not running and the files do not show why. It only warns if the pod is starting or terminating.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "pod-not-running"
  },
  "pod-eviction": {
    "id": "pod-eviction",
    "why": "The kubelet evicts pods when its node runs low on memory or disk space, or when a pod exceeds its ephemeral storage limit.",
    "remedy": "Free up the resource that the eviction message names. Give the pod resource requests and a high priority class, so that the kubelet evicts other pods first.",
    "title": "No etcd pod is evicted",
    "threshold": "no eviction",
    "warns": "The check fails if a pod was evicted and has not been replaced.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "pod-evicted"
  },
  "pod-image": {
    "id": "pod-image",
    "why": "The image or tag does not exist, the registry requires credentials, or the node cannot reach the registry. Bitnami moved its versioned images to docker.io/bitnamilegacy in 2025.",
    "remedy": "Check the image name and tag, the pull secret, and the node's access to the registry.",
    "title": "The etcd image can be pulled",
    "threshold": "no image pull error",
    "warns": "The check fails if the kubelet cannot pull an image of the pod.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "image-pull"
  },
  "pod-setup": {
    "id": "pod-setup",
    "why": "A Secret or ConfigMap that the pod refers to is missing, or the container runtime or network plugin fails.",
    "remedy": "Create the object that the error names. If the error comes from the runtime or the network plugin, check the kubelet's log on that node.",
    "title": "The etcd containers can be created",
    "threshold": "no sandbox or container error",
    "warns": "The check fails if the kubelet cannot create the pod's sandbox or container.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "container-setup"
  },
  "pod-mount": {
    "id": "pod-mount",
    "why": "The volume is still attached to another node, its storage driver fails, or a Secret, ConfigMap or host path is missing.",
    "remedy": "Check the volume that the event names, and the log of its storage driver. Keep the data volume's claim, because deleting the claim can delete the member's data.",
    "title": "The volumes of the etcd pods are mounted",
    "threshold": "no mount failure",
    "warns": "The check fails if a volume of a waiting pod cannot be attached or mounted.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "volume-mount"
  },
  "pod-scheduling": {
    "id": "pod-scheduling",
    "why": "Every node lacks the requested resources, has a taint that the pod does not tolerate, or violates an affinity rule.",
    "remedy": "Add a suitable node, or change the requests, tolerations or affinity rules that the scheduler's message names.",
    "title": "The etcd pods are scheduled",
    "threshold": "no unschedulable pod",
    "warns": "The check fails if no node accepts a pod.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "pod-unschedulable"
  },
  "pod-volume-claim": {
    "id": "pod-volume-claim",
    "why": "The pod's PersistentVolumeClaim is not bound, or its volume is not accessible from any eligible node. A common reason is that the cluster has no default StorageClass.",
    "remedy": "Run \"kubectl describe pvc\" in the pod's namespace, and \"kubectl get storageclass\". Then set a StorageClass that has a working provisioner, or create a matching PersistentVolume.",
    "title": "The etcd pods have persistent volumes",
    "threshold": "no unbound claim",
    "warns": "The check fails if a pod cannot be scheduled because of its PersistentVolumeClaim.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "volume-unbound"
  },
  "pod-quorum": {
    "id": "pod-quorum",
    "why": "Without a quorum, the cluster accepts no writes, and the remaining pods fail their readiness probes.",
    "remedy": "Fix the pods that are not running, and keep their volumes. Writes resume once more than half of the members are running.",
    "title": "Enough etcd pods are running for a quorum",
    "threshold": "more than half of the pods are running",
    "warns": "The check fails if at least two pods of a cluster are down and the others cannot form a quorum.",
    "source": "Kubernetes' pod lifecycle",
    "trouble": "too-few-pods",
    "effect": "no-writes"
  }
} as const satisfies Record<string, Rule>;

export const runRules = {
  "members": {
    "id": "members",
    "why": "While a member is unavailable, the other members serve its clients, and one more failure may cause quorum loss.",
    "remedy": "Check the server log of the unavailable member for the reason.",
    "title": "Every member responded throughout",
    "threshold": "no member may be unavailable",
    "trouble": "member-silent"
  },
  "leader-changes": {
    "id": "leader-changes",
    "why": "Each election blocks writes for about one election timeout.",
    "remedy": "Run \"bench check --log\" on the logs of all members to see what delays heartbeats: the disk, the CPU or the network. Also check that all members use the same --heartbeat-interval and --election-timeout.",
    "title": "The leader did not change",
    "threshold": "the leader must not change during the load",
    "trouble": "elections"
  },
  "wal-fsync-latency": {
    "id": "wal-fsync-latency",
    "why": "Every write waits for an fsync on a quorum of members. Slow fsyncs also delay heartbeats, which triggers elections.",
    "remedy": "Find out what else writes to that disk. If the disk is still slow without those writes, put the data directory, or only the WAL, on a dedicated SSD. Setting --wal-dir alone breaks an existing member: move its WAL files as \"bench explain slow-disk\" describes.",
    "title": "WAL fsync p99 is under {ms} ms",
    "threshold": "p99 must be under {ms} ms (etcd FAQ, \"failed to send out heartbeat on time\")",
    "limits": {
      "ms": 10
    },
    "source": "etcd FAQ, \"failed to send out heartbeat on time\"",
    "trouble": "slow-disk"
  },
  "backend-commit-latency": {
    "id": "backend-commit-latency",
    "why": "Reads and writes on that member wait during a backend commit.",
    "remedy": "Move the data directory to a faster, dedicated disk.",
    "title": "Backend commit p99 is under {ms} ms",
    "threshold": "p99 must be under {ms} ms (etcd FAQ, \"apply entries took too long\")",
    "limits": {
      "ms": 25
    },
    "source": "etcd FAQ, \"apply entries took too long\"",
    "trouble": "slow-commits"
  },
  "storage": {
    "id": "storage",
    "why": "On tmpfs, fsync takes no time. On a network file system, fsync is too slow.",
    "remedy": "Repeat the run with --out on a local disk, which etcd requires.",
    "title": "The data was on a local disk",
    "threshold": "the data must not be on tmpfs, overlay or a network file system"
  },
  "cpu-steal": {
    "id": "cpu-steal",
    "why": "The server and the load generator stall while other virtual machines use the physical CPU.",
    "remedy": "Use a host with dedicated CPUs, or repeat the run at a quieter time.",
    "title": "CPU steal was low",
    "threshold": "CPU steal must not exceed {stealFractionMax}",
    "limits": {
      "stealFractionMax": 0.02
    }
  },
  "host-cpu": {
    "id": "host-cpu",
    "why": "Without an idle core, requests and responses wait for the CPU, and the latency includes that wait.",
    "title": "The host had CPU to spare",
    "threshold": "CPU usage must stay under {cpuFractionFull}",
    "limits": {
      "cpuFractionFull": 0.9
    }
  },
  "other-programs": {
    "id": "other-programs",
    "why": "Other processes compete with the server for CPU and disk, so the results differ from those on an idle host.",
    "remedy": "Stop other processes on this host, and repeat the run.",
    "title": "No other process put a heavy load on this host",
    "threshold": "other processes must use under a quarter of the cores, and write under 10 MiB per second to disk"
  },
  "schedule-slip": {
    "id": "schedule-slip",
    "why": "Latency is measured from the scheduled time, so requests that are sent late make the target look slower than it is.",
    "remedy": "Run bench on an idle host with more cores, or lower the rate.",
    "title": "Requests were sent on schedule",
    "threshold": "99 % of the requests must be sent within {slipMsMax} ms of schedule, and at most {behindFractionMax} may remain unsent",
    "limits": {
      "slipMsMax": 5,
      "behindFractionMax": 0.01
    }
  },
  "gc-pause": {
    "id": "gc-pause",
    "why": "During a pause, the load generator neither sends requests nor reads responses, so the server appears to stall.",
    "remedy": "Lower --clients or the size of values.",
    "title": "Garbage collection in the load generator was short",
    "threshold": "no pause may exceed {gcPauseMsMax} ms",
    "limits": {
      "gcPauseMsMax": 20
    }
  },
  "event-loop-lag": {
    "id": "event-loop-lag",
    "why": "A blocked load generator sends requests late and reads responses late.",
    "remedy": "Run bench on a host with idle cores.",
    "title": "The load generator was never blocked for long",
    "threshold": "p99 lag must not exceed {lagMsMax} ms; stalls may total {stoodStillFractionMax} of a round or {stoodStillMsMin} ms, whichever is longer",
    "limits": {
      "lagMsMax": 5,
      "stoodStillFractionMax": 0.01,
      "stoodStillMsMin": 100
    }
  },
  "errors": {
    "id": "errors",
    "why": "The reported latency includes requests that succeeded or hung, but not requests that were rejected immediately.",
    "remedy": "Check the server log for the reason.",
    "title": "Every request succeeded",
    "threshold": "no request may fail, as in etcdctl check perf",
    "remedies": {
      "DeadlineExceeded": "Lower the rate until the server keeps up.",
      "Unavailable": "Check the server log for elections and restarts.",
      "ResourceExhausted": "Run `etcdctl alarm list`. If it shows no NOSPACE, lower the rate.",
      "Unauthenticated": "Set the token TTL longer than the run (etcd: `--auth-token=jwt,…,ttl=1h`; the default is 5 minutes).",
      "PermissionDenied": "Grant the user readwrite on the prefix of the run (--prefix).",
      "drill": "Failed requests are expected in a drill. The report shows which event stopped writes, and for how long."
    }
  },
  "clients": {
    "id": "clients",
    "why": "While all clients wait for responses, no more requests can be sent, however fast the server is.",
    "remedy": "Repeat with more --clients. If the rate stays the same, the server is the bottleneck.",
    "title": "A client was free for every request",
    "threshold": "on average, fewer than {busyFraction} of the clients may be waiting for a response",
    "limits": {
      "busyFraction": 0.95
    }
  },
  "parts": {
    "id": "parts",
    "why": "The servers received less load than planned.",
    "remedy": "Check the log of the missing load generator for the reason, and repeat the run.",
    "title": "All load generators (parts) sent their share of the load",
    "threshold": "at most {missingShareMax} of the load may be missing",
    "limits": {
      "missingShareMax": 0.25
    }
  },
  "lost-writes": {
    "id": "lost-writes",
    "why": "Applications do not retry an acknowledged write, so its loss is permanent.",
    "remedy": "Check for disks that acknowledge an fsync before the data is durable.",
    "title": "No acknowledged write was lost",
    "threshold": "no write may be lost: etcd acknowledges a write once a quorum has it on disk",
    "effect": "wrong-data"
  },
  "one-order": {
    "id": "one-order",
    "why": "Stale reads or a second leader break the locks and elections that are built on etcd.",
    "remedy": "Keep result.json, which records all calls, and report the bug to the server's maintainers.",
    "title": "Reads and writes are linearizable",
    "threshold": "etcd guarantees that a read returns the latest write, on any member",
    "effect": "wrong-data"
  },
  "equal-members": {
    "id": "equal-members",
    "why": "A member that does not catch up provides no fault tolerance for the next failure.",
    "remedy": "Check the server log of the member that is behind, and compare `etcdctl endpoint status --cluster`.",
    "title": "All members catch up after the drill",
    "threshold": "every member must apply a final test write within 30 s"
  },
  "events": {
    "id": "events",
    "why": "A controller or a cache that misses an event stays wrong until it lists all keys again.",
    "remedy": "Upgrade etcd. Before 3.4.38 and 3.5.22, watches can lose or duplicate events.",
    "title": "Every watcher received every event once, in order",
    "threshold": "etcd guarantees complete and ordered events, even after a watcher resumes on another member",
    "effect": "wrong-data"
  },
  "compacted-events": {
    "id": "compacted-events",
    "why": "A client that misses compacted events has to list all keys again. Many such requests at once put a heavy load on the server.",
    "remedy": "Increase --auto-compaction-retention to keep more history.",
    "title": "No event was compacted before its watcher received it",
    "threshold": "no event may be compacted before it is delivered"
  },
  "watch-progress": {
    "id": "watch-progress",
    "why": "If a notification arrives early, a client that resumes from its revision misses the events that were still pending.",
    "remedy": "Upgrade etcd to 3.4.25, 3.5.8 or later.",
    "title": "Progress notifications arrived after the events that they cover",
    "threshold": "no notification may arrive early (guaranteed since etcd 3.4.25 and 3.5.8)",
    "effect": "wrong-data"
  },
  "event-reading": {
    "id": "event-reading",
    "why": "Events that bench reads late look as if the server had sent them late.",
    "remedy": "Use fewer watchers or a lower rate, or a host with more cores.",
    "title": "The load generator read events promptly",
    "threshold": "the load generator may lack CPU time during at most {delayedFractionMax} of the load",
    "limits": {
      "delayedFractionMax": 0.05
    }
  },
  "new-release": {
    "id": "new-release",
    "why": "If a second member fails to start, the cluster loses quorum.",
    "title": "Every member starts with the new version, and keeps its member list",
    "threshold": "every member must start, including after a Raft snapshot and another restart",
    "effect": "no-writes"
  },
  "way-back": {
    "id": "way-back",
    "why": "If rollback fails, the only way to recover from a bug in the new version is to restore a backup.",
    "title": "Members can be rolled back to the old version",
    "threshold": "rollback must work while one member still runs the old version, and after \"downgrade enable\" in 3.6 and later"
  },
  "equal-data": {
    "id": "equal-data",
    "why": "Clients get different responses from different members.",
    "title": "All members have the same data",
    "threshold": "the key hashes of all members must match before the upgrade and after each stage",
    "effect": "wrong-data"
  },
  "leases": {
    "id": "leases",
    "why": "The holder of a lock or session loses it without noticing.",
    "remedy": "Keep the run directory, and report the bug to the server's maintainers.",
    "title": "No lease expires early",
    "threshold": "no lease may expire early: a new leader resets each lease to its full TTL",
    "effect": "wrong-data"
  }
} as const satisfies Record<string, Rule>;

export const upgradeRules = {
  "upgrade-route": {
    "id": "upgrade-route",
    "why": "etcd does not support skipping a minor version, and only recent patch versions prepare the data for the next one.",
    "title": "The members can be upgraded to this version in one step",
    "threshold": "one minor version at a time, from a recent patch version",
    "warns": "The check fails if the target version is older than the current version, or skips a minor version. It also fails if you must install a newer patch version first. It warns if that patch version is recommended but not required, or if the target version has a known bug.",
    "source": "etcd's upgrade guides"
  },
  "stored-members": {
    "id": "stored-members",
    "why": "etcd 3.6 reads the member list from the database. If that list has two learners, etcd 3.6 does not start. If it has removed members, they count as members again. If it has outdated peer URLs, etcd dials them after a later restart, which leaves the cluster without a leader.",
    "title": "The stored member list matches the live one",
    "threshold": "the same ids, learners and peer URLs",
    "warns": "The check reports a problem if the member list stored in a database differs from the member list of the running cluster. Member IDs, learner status and peer URLs are compared.",
    "source": "etcd issues 19557 and 20967"
  },
  "replayed-log": {
    "id": "replayed-log",
    "why": "At startup a member replays its WAL from the last Raft snapshot, and panics on an entry that it does not support.",
    "title": "The target version can replay the WAL",
    "threshold": "no unsupported v2 API request since the last Raft snapshot",
    "warns": "At startup, etcd replays the WAL entries that follow its last Raft snapshot. The check fails if these entries include a v2 API request that would crash the target version.",
    "source": "etcd issue 20809; own"
  },
  "v2-keys": {
    "id": "v2-keys",
    "why": "3.5 is the last version with the v2 API. etcd 3.6 exits if the latest Raft snapshot contains v2 keys.",
    "remedy": "Find out which client wrote the keys, and migrate what is needed to the v3 API: no backup contains them. Then delete them through a 3.5 member with --enable-v2, and have each member write a Raft snapshot.",
    "title": "No v2 keys are left",
    "threshold": "none in the Raft snapshot",
    "warns": "The check reports a problem if a member's Raft snapshot still contains keys, users or roles of the v2 API.",
    "source": "etcd's upgrade guide for 3.6",
    "trouble": "old-keys"
  },
  "upgrade-settings": {
    "id": "upgrade-settings",
    "why": "etcd does not start with an unknown flag. It ignores an unknown environment variable or configuration key, so that setting is lost.",
    "remedy": "Change these settings on each member when you replace its binary, and keep the old configuration for a rollback. A distribution updates the settings that it manages.",
    "title": "The target version accepts the configuration",
    "threshold": "no flag that it rejects, and no environment variable or configuration key that it ignores",
    "warns": "The check fails if the target version would reject a flag. It warns if the target version would ignore an environment variable or a configuration key.",
    "source": "etcd's upgrade guides"
  },
  "upgrade-users": {
    "id": "upgrade-users",
    "why": "etcd 3.5 sends the password hash in a field that 3.4 does not know. A 3.4 member then stores a different password, and keeps it after its upgrade.",
    "remedy": "Do not add users or change passwords until all members run 3.5. If you already have, set those passwords again with \"etcdctl user passwd\" after the upgrade. etcd supports this upgrade only with authentication disabled.",
    "title": "No password can be lost between 3.4 and 3.5",
    "threshold": "no users",
    "warns": "The check warns if the cluster has users and a member runs etcd 3.4, because passwords can be lost during the upgrade to 3.5.",
    "source": "etcd's upgrade guide for 3.5, which rules out a rolling upgrade with authentication enabled; own",
    "trouble": "lost-passwords"
  },
  "upgrade-backup": {
    "id": "upgrade-backup",
    "why": "Once all members are upgraded, restoring the backup may be the only way to roll back.",
    "remedy": "Save a snapshot just before the upgrade. \"bench fix upgrade\" does this for you.",
    "title": "A backup was saved just before the upgrade",
    "threshold": "{minutes} minutes",
    "warns": "The check warns if the backup given with `--backup` is missing or older than {minutes} minutes.",
    "limits": {
      "minutes": 60
    }
  }
} as const satisfies Record<string, Rule>;

/** By what they check. */
export const rules: Readonly<Record<string, Readonly<Record<string, Rule>>>> = {
  apiserver: apiserverRules,
  backup: backupRules,
  cluster: clusterRules,
  config: configRules,
  directories: directoriesRules,
  history: historyRules,
  hosts: hostsRules,
  machine: machineRules,
  period: periodRules,
  pods: podsRules,
  run: runRules,
  upgrade: upgradeRules,
};
