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
  /** For how long; at once without it. */
  readonly for?: string;
  /** One line, with the member or the cluster. */
  readonly summary: string;
  readonly means: string;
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

/** Of `bench check --every 30s --metrics-listen …`, which says why. */
const watched: readonly Alert[] = [
  {
    name: 'BenchCheckFails',
    severity: 'critical',
    value: 'bench_check_status{status="fail"}',
    limit: '== 1',
    for: '1m',
    summary: `${atCluster}the check "{{ $labels.check }}" fails${atMember}`,
    means: 'bench check --every has found that the cluster needs help now, and it is not over within a minute.',
    confirm: 'Run "bench check --endpoints URL": it says what is wrong, and the command that helps.',
    remedy: 'Do what it says.',
  },
  {
    name: 'BenchCheckCause',
    severity: 'warning',
    value: 'bench_check_cause',
    limit: '== 1',
    summary: `${atCluster}bench check finds "{{ $labels.cause }}"${atMember}`,
    means: 'This is the cause of other alerts of the cluster, or the first sign of trouble.',
    confirm: 'Run "bench check --endpoints URL", or read what bench check --every has printed.',
    remedy: 'Begin with this one. The others end with it.',
  },
  {
    name: 'BenchCheckBlind',
    severity: 'critical',
    value: 'time() - bench_check_last_success_timestamp_seconds',
    limit: '> 300',
    summary: `${atCluster}nobody answers bench check`,
    means: 'No member has answered for five minutes.',
    confirm: 'Run "etcdctl endpoint health" on a member. If that works, only the machine of bench check is cut off.',
    remedy: 'Start the members, or repair the network between.',
  },
];

const availability: readonly Alert[] = [
  {
    name: 'EtcdQuorumLost',
    severity: 'critical',
    value: 'cluster:etcd_members_to_spare:count',
    limit: '< 0',
    for: '1m',
    summary: '{{ $labels.job }} {{ $labels.cluster }} has lost its quorum',
    means: 'Half of the members or more cannot be scraped. If they are down, the cluster takes no writes.',
    confirm:
      'Run "etcdctl endpoint health --cluster". If all members answer, only Prometheus cannot reach them: look at its page Status, Targets.',
    remedy:
      'Start the members that are down, with their existing data. Only if most members have lost their data, run "bench fix restore" with the remaining data directories or a snapshot.',
  },
  {
    name: 'EtcdQuorumAtRisk',
    severity: 'warning',
    value: 'cluster:etcd_members_to_spare:count',
    limit: `== 0 and ${members} > 2`,
    for: '10m',
    summary: '{{ $labels.job }} {{ $labels.cluster }} stops when one more member fails',
    means: 'So many members are down that the rest is only just a quorum.',
    confirm: 'Run "etcdctl endpoint health --cluster": it names the members that do not answer.',
    remedy:
      'Start the missing member with its existing data. Only if that data is lost, run "bench fix replace". Never start a member empty before it has been removed.',
  },
  {
    name: 'EtcdNoLeader',
    severity: 'critical',
    value: 'etcd_server_has_leader',
    limit: '== 0',
    for: '1m',
    summary: '{{ $labels.instance }} knows no leader',
    means: 'Writes and linearizable reads through this member fail.',
    confirm:
      'Run "etcdctl endpoint status --cluster -w table". If other members have a leader, this one is cut off from them.',
    remedy:
      'Check that the members reach each other on the peer port (2380), then look for a full CPU or a slow disk: both delay heartbeats.',
  },
  {
    name: 'EtcdPeerUnreachable',
    severity: 'warning',
    // A member that was removed stays in active_peers; etcd says so in known_peers, from 3.6 on. The gauge can exceed 1.
    value: `sum by (${ofCluster}, Remote) ((etcd_network_active_peers unless on (${ofCluster}, instance, Remote) etcd_network_known_peers == 0) < bool 1)`,
    limit: '> 0',
    for: '5m',
    summary: 'Member {{ $labels.Remote }} is unreachable for {{ $value }} others',
    means: 'Other members have no connection to it. It is down, or the network between them is.',
    confirm:
      'Run "etcdctl member list" to find its name and address, then "etcdctl endpoint health" with that address.',
    remedy:
      'Start the member, or repair the network. If the member was removed on purpose, etcd before 3.6 reports it until the others restart.',
  },
  {
    name: 'EtcdLeaderUnstable',
    severity: 'warning',
    value: `max by (${ofCluster}) (increase(etcd_server_leader_changes_seen_total[1h]))`,
    limit: `> ${clusterRules.elections.limits.perHour}`,
    summary: '{{ $labels.job }} {{ $labels.cluster }} changed its leader {{ $value | printf "%.0f" }} times in an hour',
    ...about('elections'),
    confirm: 'Look at WAL fsync, CPU and round trip time of the leader before each change.',
  },
];

const space: readonly Alert[] = [
  {
    name: 'EtcdSpaceLow',
    severity: 'warning',
    value: 'instance:etcd_quota_used:ratio',
    limit: `> ${quota.quotaShareWarn}`,
    for: '10m',
    summary: 'The database of {{ $labels.instance }} fills {{ $value | humanizePercentage }} of its quota',
    ...about('quota-near'),
    confirm: 'Run "etcdctl endpoint status --cluster -w table" and compare DB SIZE with --quota-backend-bytes.',
  },
  {
    name: 'EtcdSpaceFull',
    severity: 'critical',
    value: 'instance:etcd_quota_used:ratio',
    limit: `> ${quota.quotaShareFail}`,
    for: '1m',
    summary: 'The database of {{ $labels.instance }} fills {{ $value | humanizePercentage }} of its quota',
    means: 'Writes are about to be refused with "database space exceeded", or are refused already.',
    confirm: 'Run "etcdctl alarm list": NOSPACE means that writes are refused.',
    remedy: troubles.quota.remedy,
  },
  {
    name: 'EtcdSpaceRunsOut',
    severity: 'warning',
    // A disabled quota is -1 in etcd and 0 in bench node: `> 0` leaves out both.
    value: 'predict_linear(etcd_mvcc_db_total_size_in_bytes[6h], 3 * 86400) / (etcd_server_quota_backend_bytes > 0)',
    limit: '> 1 and instance:etcd_quota_used:ratio > 0.5',
    for: '1h',
    summary: 'The database of {{ $labels.instance }} reaches its quota within three days',
    means: 'It is more than half full and grows too fast. At the quota the cluster refuses every write.',
    confirm: 'Look at the size of the database over the last days: steady growth, or one jump?',
    remedy: `Find out which keys grow, and check that history is compacted (Kubernetes compacts every 5 minutes). ${troubles['quota-near'].remedy}`,
  },
];

const speed: readonly Alert[] = [
  {
    name: 'EtcdFsyncSlow',
    severity: 'warning',
    value: 'instance:etcd_wal_fsync_seconds:p99',
    limit: `> ${fsyncLimits.alertMs / 1e3}`,
    for: '10m',
    summary: 'One in a hundred WAL fsyncs of {{ $labels.instance }} takes {{ $value | humanizeDuration }} or more',
    ...about('slow-disk'),
    confirm: `Run "iostat -x 1" on its machine: is the disk busy with something else? A good disk stays below ${fsyncLimits.ms} ms.`,
  },
  {
    name: 'EtcdCommitSlow',
    severity: 'warning',
    value: 'instance:etcd_backend_commit_seconds:p99',
    limit: `> ${commitLimits.alertMs / 1e3}`,
    for: '10m',
    summary: 'One in a hundred backend commits of {{ $labels.instance }} takes {{ $value | humanizeDuration }} or more',
    ...about('slow-commits'),
    confirm: `Run "iostat -x 1" on its machine. A good disk stays below ${commitLimits.ms} ms.`,
  },
  {
    name: 'EtcdMemberBehind',
    severity: 'warning',
    value: 'instance:etcd_entries_behind:count',
    limit: '> 0',
    for: '5m',
    summary: '{{ $labels.instance }} is {{ $value }} log entries behind',
    means:
      'It has not applied what the cluster committed a minute ago. Serializable reads from it are old, and it does not help the quorum.',
    confirm:
      'Run "etcdctl endpoint status --cluster -w table" twice: does its RAFT APPLIED INDEX come closer to the others?',
    remedy:
      'A member that was just added or started catches up by itself. Otherwise look for a slow disk, a full CPU, or a slow network to the leader.',
  },
  {
    name: 'EtcdWatchersSlow',
    severity: 'warning',
    value: 'etcd_debugging_mvcc_slow_watcher_total',
    limit: '> 0',
    for: '10m',
    summary: '{{ $value }} watchers of {{ $labels.instance }} get their events late',
    ...about('slow-watcher'),
    confirm: 'Compare pending events with slow watchers: do they grow?',
  },
  {
    name: 'EtcdRoundTripSlow',
    severity: 'warning',
    value: 'instance:etcd_peer_round_trip_seconds:mean',
    limit: `> ${clusterRules['round-trip'].limits.roundTripMsMax / 1e3}`,
    for: '15m',
    summary:
      'A round trip from {{ $labels.instance }} to member {{ $labels.To }} takes {{ $value | humanizeDuration }}',
    ...about('far-apart'),
    confirm: 'Run "ping" between the two machines. If that is fast, one of the members is short of CPU.',
  },
  {
    name: 'EtcdRequestsFail',
    severity: 'critical',
    value: 'cluster:etcd_requests_failed:ratio',
    limit: '> 0.05',
    for: '5m',
    summary:
      '{{ $value | humanizePercentage }} of {{ $labels.grpc_method }} requests to {{ $labels.job }} {{ $labels.cluster }} fail',
    means: 'The servers answer with errors that are not the fault of the client.',
    confirm: 'Look at the codes: Unavailable is a missing leader or a time-out, ResourceExhausted a full quota.',
    remedy: 'Other alerts of the same cluster name the cause. If there are none, read the log of the leader.',
  },
];

export const alerts: readonly Alert[] = [...availability, ...space, ...speed, ...watched];
