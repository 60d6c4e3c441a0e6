/**
 * The alerts, each with what the person needs who gets it. They compare with the series of `recordings.ts` where a value
 * has to be computed, so that its history is there to look at.
 *
 * Texts may hold Prometheus' templates, such as `{{ $labels.instance }}`.
 */
import { clusterRules } from '../../src/troubles/rules.gen.ts';
import { type TroubleId, troubles } from '../../src/troubles/table.gen.ts';
import { commitLimits, fsyncLimits } from './queries.ts';
import { memberUp, ofCluster } from './recordings.ts';

export interface Alert {
  readonly name: string;
  readonly severity: 'warning' | 'critical';
  /** What Prometheus shows as `{{ $value }}`. It has a series also when all is well. */
  readonly value: string;
  /** The alert is for values of which this is true. */
  readonly limit: string;
  /** `value` and `limit` in words, for the table in README.md. */
  readonly condition: string;
  /** For how long; at once without it. */
  readonly for?: string;
  /** One line, with the member or the cluster. */
  readonly summary: string;
  readonly means: string;
  /** The `bench check` command that finds the cause. */
  readonly diagnose: string;
  readonly confirm: string;
  readonly remedy: string;
}

/** What an alert says of a trouble is what `bench` says of it. */
function about(trouble: TroubleId): Pick<Alert, 'means' | 'remedy'> {
  return { means: troubles[trouble].why, remedy: troubles[trouble].remedy };
}

const quota = clusterRules['quota-used'].limits;

const members = `count by (${ofCluster}) (${memberUp})`;

const atCluster = '{{ with $labels.cluster }}{{ . }}: {{ end }}';
const atMember = '{{ with $labels.member }} at {{ . }}{{ end }}';

/** The labels that select the alert's cluster. Recording rules keep only these. A quote would end the shell word. */
const match = ofCluster
  .split(', ')
  .map((label) => `{{ with $labels.${label} }} --match '${label}={{ reReplaceAll "'" "" . }}'{{ end }}`)
  .join('');

/** Two hours reach back to before the condition of any of these alerts began. */
const fromHistory = `bench check --prometheus {{ or $externalURL "URL" }} --since 2h${match}`;

/** For problems that need the members' current state, logs or keys. */
function live(flags = ''): string {
  return `bench check --endpoints URL${flags} (in Kubernetes: bench check ${flags === '' ? '--kube' : `--ssh NODES${flags}`})`;
}

const onHosts = 'bench check --ssh HOST1,HOST2,HOST3';

/** Of `bench check --every 30s --metrics-listen …`, which says why. */
const watched: readonly Alert[] = [
  {
    name: 'BenchCheckFails',
    severity: 'critical',
    value: 'bench_check_status{status="fail"}',
    limit: '== 1',
    condition: 'A check of `bench check --every` fails.',
    for: '1m',
    summary: `${atCluster}check "{{ $labels.check }}" is failing${atMember}`,
    means: 'A check of "bench check --every" has been failing for more than a minute.',
    diagnose: live(),
    confirm: 'Find this check in the report of "bench check".',
    remedy: 'Apply the fix that the report gives for this check.',
  },
  {
    name: 'BenchCheckCause',
    severity: 'warning',
    value: 'bench_check_cause',
    limit: '== 1',
    condition: '`bench check --every` has diagnosed a root cause.',
    summary: `${atCluster}bench check diagnosed "{{ $labels.cause }}"${atMember}`,
    means: '"bench check --every" has identified a root cause. Other alerts for this cluster may be its symptoms.',
    diagnose: live(),
    confirm: 'Read the output of "bench check --every".',
    remedy: 'Fix this cause before you investigate other alerts for the cluster.',
  },
  {
    name: 'BenchCheckBlind',
    severity: 'critical',
    value: 'time() - bench_check_last_success_timestamp_seconds',
    limit: '> 300',
    condition: 'No member has responded to `bench check --every` for five minutes.',
    summary: `${atCluster}bench check cannot reach any member`,
    means: 'No member has responded to "bench check --every" for five minutes.',
    diagnose: onHosts,
    confirm:
      'Run "etcdctl endpoint health" on a member. If the member is healthy, the host that runs bench check has lost its connection to the cluster.',
    remedy: 'If the members are down, start them. Otherwise, repair the network between bench check and the cluster.',
  },
];

const availability: readonly Alert[] = [
  {
    name: 'EtcdQuorumLost',
    severity: 'critical',
    value: 'cluster:etcd_members_to_spare:count',
    limit: '< 0',
    condition: 'Prometheus cannot scrape half or more of the members.',
    for: '1m',
    summary: '{{ $labels.job }} {{ $labels.cluster }} has lost quorum',
    means:
      'Prometheus cannot scrape half or more of the members. If those members are down, the cluster cannot accept writes.',
    diagnose: onHosts,
    confirm:
      'Run "etcdctl endpoint health --cluster". If all members are healthy, only the scrapes are failing: see Status > Targets in Prometheus.',
    remedy:
      'Start the members that are down, with their existing data. If most members have lost their data, and only then, run "bench fix restore" with the remaining data directories or a snapshot.',
  },
  {
    name: 'EtcdQuorumAtRisk',
    severity: 'warning',
    value: 'cluster:etcd_members_to_spare:count',
    limit: `== 0 and ${members} > 2`,
    condition: 'A cluster of three or more members would lose quorum if one more member failed.',
    for: '10m',
    summary: '{{ $labels.job }} {{ $labels.cluster }} will lose quorum if one more member fails',
    means: 'At least one member is down, and the cluster cannot tolerate another failure.',
    diagnose: live(),
    confirm: 'Run "etcdctl endpoint health --cluster" to see which members do not respond.',
    remedy:
      'Start the missing member with its existing data. Run "bench fix replace" only if that data is lost. Never start a member with an empty data directory until you have removed the member from the cluster.',
  },
  {
    name: 'EtcdNoLeader',
    severity: 'critical',
    value: 'etcd_server_has_leader',
    limit: '== 0',
    condition: 'A member has no leader.',
    for: '1m',
    summary: '{{ $labels.instance }} has no leader',
    means: 'Writes and linearizable reads through this member fail.',
    diagnose: live(),
    confirm:
      'Run "etcdctl endpoint status --cluster -w table". If the other members have a leader, this member is partitioned from them.',
    remedy:
      'Check that the members can reach each other on the peer port (2380). Then check for CPU saturation or a slow disk, which both delay heartbeats.',
  },
  {
    name: 'EtcdPeerUnreachable',
    severity: 'warning',
    // A member that was removed stays in active_peers; etcd says so in known_peers, from 3.6 on. The gauge can exceed 1.
    value: `sum by (${ofCluster}, Remote) ((etcd_network_active_peers unless on (${ofCluster}, instance, Remote) etcd_network_known_peers == 0) < bool 1)`,
    limit: '> 0',
    condition: 'A member has no connection to one of its peers.',
    for: '5m',
    summary: 'Member {{ $labels.Remote }} is unreachable from {{ $value }} of its peers',
    means: 'Other members have no connection to this member. The member is down or partitioned.',
    diagnose: live(),
    confirm:
      'Run "etcdctl member list" to find the address of the member. Then run "etcdctl endpoint health" against that address.',
    remedy:
      'Start the member, or repair the network. Before 3.6, etcd also reports a removed member as unreachable until the other members restart.',
  },
  {
    name: 'EtcdLeaderUnstable',
    severity: 'warning',
    value: `max by (${ofCluster}) (increase(etcd_server_leader_changes_seen_total[1h]))`,
    limit: `> ${clusterRules.elections.limits.perHour}`,
    condition: `The leader changed more than ${clusterRules.elections.limits.perHour} times in the last hour.`,
    summary: '{{ $labels.job }} {{ $labels.cluster }} had {{ $value | printf "%.0f" }} leader changes in the last hour',
    ...about('elections'),
    diagnose: fromHistory,
    confirm: 'Check the WAL fsync latency, CPU usage and peer round-trip time of the leader just before each change.',
  },
];

const space: readonly Alert[] = [
  {
    name: 'EtcdSpaceLow',
    severity: 'warning',
    value: 'instance:etcd_quota_used:ratio',
    limit: `> ${quota.quotaShareWarn}`,
    condition: `A database uses more than ${quota.quotaShareWarn * 100}% of its quota.`,
    for: '10m',
    summary: 'The database of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota',
    ...about('quota-near'),
    diagnose: live(' --contents'),
    confirm: 'Run "etcdctl endpoint status --cluster -w table" and compare DB SIZE with --quota-backend-bytes.',
  },
  {
    name: 'EtcdSpaceFull',
    severity: 'critical',
    value: 'instance:etcd_quota_used:ratio',
    limit: `> ${quota.quotaShareFail}`,
    condition: `A database uses more than ${quota.quotaShareFail * 100}% of its quota.`,
    for: '1m',
    summary: 'The database of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota',
    means: 'etcd is about to reject writes with "database space exceeded", or already rejects them.',
    diagnose: live(' --contents'),
    confirm: 'Run "etcdctl alarm list". A NOSPACE alarm means that etcd is rejecting writes.',
    remedy: troubles.quota.remedy,
  },
  {
    name: 'EtcdSpaceRunsOut',
    severity: 'warning',
    // A disabled quota is -1 in etcd and 0 in bench node: `> 0` leaves out both.
    value: 'predict_linear(etcd_mvcc_db_total_size_in_bytes[6h], 3 * 86400) / (etcd_server_quota_backend_bytes > 0)',
    limit: '> 1 and instance:etcd_quota_used:ratio > 0.5',
    condition: 'A database uses more than half of its quota and is projected to reach the quota within three days.',
    for: '1h',
    summary: 'The database of {{ $labels.instance }} is projected to reach its quota within three days',
    means:
      'The database uses more than half of its quota and has grown quickly over the last six hours. At the quota, etcd rejects writes.',
    diagnose: live(' --contents'),
    confirm: 'Graph the database size over the last few days to distinguish steady growth from a one-time jump.',
    remedy: `Find out which keys are growing, and check that compaction runs (Kubernetes compacts every 5 minutes). ${troubles['quota-near'].remedy}`,
  },
];

const speed: readonly Alert[] = [
  {
    name: 'EtcdFsyncSlow',
    severity: 'warning',
    value: 'instance:etcd_wal_fsync_seconds:p99',
    limit: `> ${fsyncLimits.alertMs / 1e3}`,
    condition: `WAL fsync p99 exceeds ${fsyncLimits.alertMs} ms.`,
    for: '10m',
    summary: 'WAL fsync p99 on {{ $labels.instance }} is {{ $value | humanizeDuration }}',
    ...about('slow-disk'),
    diagnose: fromHistory,
    confirm: `Run "iostat -x 1" on the host to see whether the disk is saturated. WAL fsync p99 should be below ${fsyncLimits.ms} ms.`,
  },
  {
    name: 'EtcdCommitSlow',
    severity: 'warning',
    value: 'instance:etcd_backend_commit_seconds:p99',
    limit: `> ${commitLimits.alertMs / 1e3}`,
    condition: `Backend commit p99 exceeds ${commitLimits.alertMs} ms.`,
    for: '10m',
    summary: 'Backend commit p99 on {{ $labels.instance }} is {{ $value | humanizeDuration }}',
    ...about('slow-commits'),
    diagnose: fromHistory,
    confirm: `Run "iostat -x 1" on the host to see whether the disk is saturated. Backend commit p99 should be below ${commitLimits.ms} ms.`,
  },
  {
    name: 'EtcdMemberBehind',
    severity: 'warning',
    value: 'instance:etcd_entries_behind:count',
    limit: '> 0',
    condition: 'A member has not applied Raft entries that were committed a minute ago.',
    for: '5m',
    summary: '{{ $labels.instance }} is {{ $value }} Raft entries behind',
    means:
      'The member has not applied entries that the cluster committed a minute ago. Serializable reads from this member return stale data. The member may also be too far behind to help commit new writes.',
    diagnose: live(),
    confirm:
      'Run "etcdctl endpoint status --cluster -w table" twice, and check whether the RAFT APPLIED INDEX of the member is catching up.',
    remedy:
      'If the member was just added or restarted, wait for it to catch up. Otherwise, check for a slow disk, CPU saturation, or a slow network link to the leader.',
  },
  {
    name: 'EtcdWatchersSlow',
    severity: 'warning',
    value: 'etcd_debugging_mvcc_slow_watcher_total',
    limit: '> 0',
    condition: 'At least one watcher has fallen behind.',
    for: '10m',
    summary: '{{ $value }} watchers on {{ $labels.instance }} are receiving events late',
    ...about('slow-watcher'),
    diagnose: live(),
    confirm:
      'Check whether etcd_debugging_mvcc_pending_events_total and etcd_debugging_mvcc_slow_watcher_total keep growing.',
  },
  {
    name: 'EtcdRoundTripSlow',
    severity: 'warning',
    value: 'instance:etcd_peer_round_trip_seconds:mean',
    limit: `> ${clusterRules['round-trip'].limits.roundTripMsMax / 1e3}`,
    condition: `The mean round-trip time to a peer exceeds ${clusterRules['round-trip'].limits.roundTripMsMax} ms.`,
    for: '15m',
    summary:
      'The round-trip time from {{ $labels.instance }} to member {{ $labels.To }} is {{ $value | humanizeDuration }}',
    ...about('far-apart'),
    diagnose: fromHistory,
    confirm: 'Run "ping" between the two hosts. If ping is fast, one of the members is starved of CPU.',
  },
  {
    name: 'EtcdRequestsFail',
    severity: 'critical',
    value: 'cluster:etcd_requests_failed:ratio',
    limit: '> 0.05',
    condition: 'More than 5% of the requests for one gRPC method fail with a server-side error.',
    for: '5m',
    summary:
      '{{ $value | humanizePercentage }} of {{ $labels.grpc_method }} requests to {{ $labels.job }} {{ $labels.cluster }} are failing',
    means: 'Requests are failing with server-side errors.',
    diagnose: live(),
    confirm:
      'Check the gRPC status codes. Unavailable means that there is no leader or that requests time out. ResourceExhausted usually means a full quota.',
    remedy:
      'Check the other alerts for this cluster to find the cause. If there are none, read the server log of the leader.',
  },
];

export const alerts: readonly Alert[] = [...availability, ...space, ...speed, ...watched];
