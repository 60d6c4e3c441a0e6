# Written by "npm run grafana" from grafana/src: change it there.
groups:
  - name: etcd-recordings
    rules:
      - record: cluster:etcd_members_to_spare:count
        expr: sum by (job, namespace, cluster) (up{job=~".*(etcd|bench-node).*",job!~".*etcd.*[-_/](backup|check|defrag|druid|exporter|operator|proxy|snapshot|watch)[^/]*"}) - floor(count by (job, namespace, cluster) (up{job=~".*(etcd|bench-node).*",job!~".*etcd.*[-_/](backup|check|defrag|druid|exporter|operator|proxy|snapshot|watch)[^/]*"}) / 2) - 1
      - record: instance:etcd_quota_used:ratio
        expr: etcd_mvcc_db_total_size_in_bytes / (etcd_server_quota_backend_bytes > 0)
      - record: instance:etcd_wal_fsync_seconds:p99
        expr: histogram_quantile(0.99, sum by (job, namespace, cluster, instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])))
      - record: instance:etcd_backend_commit_seconds:p99
        expr: histogram_quantile(0.99, sum by (job, namespace, cluster, instance, le) (rate(etcd_disk_backend_commit_duration_seconds_bucket[5m])))
      - record: instance:etcd_entries_behind:count
        expr: clamp_min(max by (job, namespace, cluster) (etcd_server_proposals_committed_total offset 1m) - on (job, namespace, cluster) group_right () etcd_server_proposals_applied_total, 0)
      - record: instance:etcd_peer_round_trip_seconds:mean
        expr: rate(etcd_network_peer_round_trip_time_seconds_sum[15m]) / rate(etcd_network_peer_round_trip_time_seconds_count[15m])
      - record: cluster:etcd_requests_failed:ratio
        expr: sum by (job, namespace, cluster, grpc_method) (rate(grpc_server_handled_total{grpc_type="unary",grpc_service=~"etcdserverpb.*",grpc_code=~"Unavailable|Internal|DataLoss|DeadlineExceeded|ResourceExhausted|Unknown"}[5m])) / (sum by (job, namespace, cluster, grpc_method) (rate(grpc_server_handled_total{grpc_type="unary",grpc_service=~"etcdserverpb.*"}[5m])) > 0.1)
  - name: etcd-alerts
    rules:
      - alert: EtcdQuorumLost
        expr: cluster:etcd_members_to_spare:count < 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }} {{ $labels.cluster }} has lost its quorum'
          description: |
            Half of the members or more cannot be scraped. If they are down, the cluster takes no writes.
            To confirm: Run "etcdctl endpoint health --cluster". If all members answer, only Prometheus cannot reach them: look at its page Status, Targets.
            What to do: Start the members that are down, with their existing data. Only if most members have lost their data, run "bench fix restore" with the remaining data directories or a snapshot.
      - alert: EtcdQuorumAtRisk
        expr: cluster:etcd_members_to_spare:count == 0 and count by (job, namespace, cluster) (up{job=~".*(etcd|bench-node).*",job!~".*etcd.*[-_/](backup|check|defrag|druid|exporter|operator|proxy|snapshot|watch)[^/]*"}) > 2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} {{ $labels.cluster }} stops when one more member fails'
          description: |
            So many members are down that the rest is only just a quorum.
            To confirm: Run "etcdctl endpoint health --cluster": it names the members that do not answer.
            What to do: Start the missing member with its existing data. Only if that data is lost, run "bench fix replace". Never start a member empty before it has been removed.
      - alert: EtcdNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} knows no leader'
          description: |
            Writes and linearizable reads through this member fail.
            To confirm: Run "etcdctl endpoint status --cluster -w table". If other members have a leader, this one is cut off from them.
            What to do: Check that the members reach each other on the peer port (2380), then look for a full CPU or a slow disk: both delay heartbeats.
      - alert: EtcdPeerUnreachable
        expr: sum by (job, namespace, cluster, Remote) ((etcd_network_active_peers unless on (job, namespace, cluster, instance, Remote) etcd_network_known_peers == 0) < bool 1) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.Remote }} is unreachable for {{ $value }} others
          description: |
            Other members have no connection to it. It is down, or the network between them is.
            To confirm: Run "etcdctl member list" to find its name and address, then "etcdctl endpoint health" with that address.
            What to do: Start the member, or repair the network. If the member was removed on purpose, etcd before 3.6 reports it until the others restart.
      - alert: EtcdLeaderUnstable
        expr: max by (job, namespace, cluster) (increase(etcd_server_leader_changes_seen_total[1h])) > 3
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} {{ $labels.cluster }} changed its leader {{ $value | printf "%.0f" }} times in an hour'
          description: |
            Each election blocks writes for about one election timeout.
            To confirm: Look at WAL fsync, CPU and round trip time of the leader before each change.
            What to do: Run "bench check --log" on the logs of all members to see what delays heartbeats: the disk, the CPU or the network. Also check that all members use the same --heartbeat-interval and --election-timeout.
      - alert: EtcdSpaceLow
        expr: instance:etcd_quota_used:ratio > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The database of {{ $labels.instance }} fills {{ $value | humanizePercentage }} of its quota
          description: |
            At the quota, etcd raises the NOSPACE alarm and rejects every put.
            To confirm: Run "etcdctl endpoint status --cluster -w table" and compare DB SIZE with --quota-backend-bytes.
            What to do: Run "bench fix space": it checks what can be reclaimed, then compacts and defragments. If live keys fill the quota, delete some or raise --quota-backend-bytes.
      - alert: EtcdSpaceFull
        expr: instance:etcd_quota_used:ratio > 0.95
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The database of {{ $labels.instance }} fills {{ $value | humanizePercentage }} of its quota
          description: |
            Writes are about to be refused with "database space exceeded", or are refused already.
            To confirm: Run "etcdctl alarm list": NOSPACE means that writes are refused.
            What to do: Run "bench fix space": it checks what can be reclaimed, then compacts, defragments and disarms the alarm. Defragment by hand only if the database file is much larger than its size in use, the disk has room for a copy of the data in use, and no snapshot is being streamed. If live keys fill the quota, delete some or raise --quota-backend-bytes.
      - alert: EtcdSpaceRunsOut
        expr: predict_linear(etcd_mvcc_db_total_size_in_bytes[6h], 3 * 86400) / (etcd_server_quota_backend_bytes > 0) > 1 and instance:etcd_quota_used:ratio > 0.5
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The database of {{ $labels.instance }} reaches its quota within three days
          description: |
            It is more than half full and grows too fast. At the quota the cluster refuses every write.
            To confirm: Look at the size of the database over the last days: steady growth, or one jump?
            What to do: Find out which keys grow, and check that history is compacted (Kubernetes compacts every 5 minutes). Run "bench fix space": it checks what can be reclaimed, then compacts and defragments. If live keys fill the quota, delete some or raise --quota-backend-bytes.
      - alert: EtcdFsyncSlow
        expr: instance:etcd_wal_fsync_seconds:p99 > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: One in a hundred WAL fsyncs of {{ $labels.instance }} takes {{ $value | humanizeDuration }} or more
          description: |
            Every write waits for an fsync on a quorum of members. Slow fsyncs also delay heartbeats, which triggers elections.
            To confirm: Run "iostat -x 1" on its machine: is the disk busy with something else? A good disk stays below 10 ms.
            What to do: Find out what else writes to that disk. If it is still slow, put the data directory, or only the WAL, on a dedicated SSD. Setting --wal-dir alone breaks an existing member: move its WAL files as "bench explain slow-disk" describes.
      - alert: EtcdCommitSlow
        expr: instance:etcd_backend_commit_seconds:p99 > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: One in a hundred backend commits of {{ $labels.instance }} takes {{ $value | humanizeDuration }} or more
          description: |
            Reads and writes on that member wait during a backend commit.
            To confirm: Run "iostat -x 1" on its machine. A good disk stays below 25 ms.
            What to do: Move the data directory to a faster, dedicated disk.
      - alert: EtcdMemberBehind
        expr: instance:etcd_entries_behind:count > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is {{ $value }} log entries behind'
          description: |
            It has not applied what the cluster committed a minute ago. Serializable reads from it are old, and it does not help the quorum.
            To confirm: Run "etcdctl endpoint status --cluster -w table" twice: does its RAFT APPLIED INDEX come closer to the others?
            What to do: A member that was just added or started catches up by itself. Otherwise look for a slow disk, a full CPU, or a slow network to the leader.
      - alert: EtcdWatchersSlow
        expr: etcd_debugging_mvcc_slow_watcher_total > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} watchers of {{ $labels.instance }} get their events late'
          description: |
            The client's cache is stale, and etcd buffers its events in memory. After the next compaction, the client must list all keys again.
            To confirm: Compare pending events with slow watchers: do they grow?
            What to do: Identify the client with "bench check --endpoints local --traffic" on that member's host, and restart it. If it falls behind again, give it more CPU or a faster network, or have it watch fewer keys.
      - alert: EtcdRoundTripSlow
        expr: instance:etcd_peer_round_trip_seconds:mean > 0.05
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A round trip from {{ $labels.instance }} to member {{ $labels.To }} takes {{ $value | humanizeDuration }}
          description: |
            Every write waits for a round trip to a quorum, and with the default timeouts, long round trips trigger elections. Both network latency and a member that is starved of CPU slow down the round trip.
            To confirm: Run "ping" between the two machines. If that is fast, one of the members is short of CPU.
            What to do: Run "ping" between the hosts. If it is just as slow, check the network path, and compare the round trip time with --heartbeat-interval and --election-timeout. If it is fast, check both members for CPU starvation or throttling.
      - alert: EtcdRequestsFail
        expr: cluster:etcd_requests_failed:ratio > 0.05
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value | humanizePercentage }} of {{ $labels.grpc_method }} requests to {{ $labels.job }} {{ $labels.cluster }} fail'
          description: |
            The servers answer with errors that are not the fault of the client.
            To confirm: Look at the codes: Unavailable is a missing leader or a time-out, ResourceExhausted a full quota.
            What to do: Other alerts of the same cluster name the cause. If there are none, read the log of the leader.
      - alert: BenchCheckFails
        expr: bench_check_status{status="fail"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}the check "{{ $labels.check }}" fails{{ with $labels.member }} at {{ . }}{{ end }}'
          description: |
            bench check --every has found that the cluster needs help now, and it is not over within a minute.
            To confirm: Run "bench check --endpoints URL": it says what is wrong, and the command that helps.
            What to do: Do what it says.
      - alert: BenchCheckCause
        expr: bench_check_cause == 1
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}bench check finds "{{ $labels.cause }}"{{ with $labels.member }} at {{ . }}{{ end }}'
          description: |
            This is the cause of other alerts of the cluster, or the first sign of trouble.
            To confirm: Run "bench check --endpoints URL", or read what bench check --every has printed.
            What to do: Begin with this one. The others end with it.
      - alert: BenchCheckBlind
        expr: time() - bench_check_last_success_timestamp_seconds > 300
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}nobody answers bench check'
          description: |
            No member has answered for five minutes.
            To confirm: Run "etcdctl endpoint health" on a member. If that works, only the machine of bench check is cut off.
            What to do: Start the members, or repair the network between.
