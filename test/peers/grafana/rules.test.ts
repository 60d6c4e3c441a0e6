/** promtool reads the rules, and each alert fires when it should and only then. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { alerts } from '../../../grafana/src/alerts.ts';
import { clusterSeries } from './cluster-series.ts';

const rules = fileURLToPath(new URL('../../../grafana/rules.yml', import.meta.url));

interface Case {
  readonly alert: string;
  /** Other alerts that fire at the same time. */
  readonly also?: readonly string[];
  readonly when: string;
  /** From a series without its job to its values, one a minute, in promtool's notation. */
  readonly series: Readonly<Record<string, string>>;
  readonly minute: number;
  /** Default: `job="etcd"`. */
  readonly labels?: string;
}

const [a, b, c] = ['a', 'b', 'c'].map((instance) => `instance="${instance}"`);
const quota = (bytes: number): Record<string, string> => ({
  [`etcd_server_quota_backend_bytes{${a}}`]: `${bytes}x70`,
});
const size = (values: string): Record<string, string> => ({ [`etcd_mvcc_db_total_size_in_bytes{${a}}`]: values });
/** `slow` of the `all` that a histogram counts each minute take more than the bound. */
const histogram = (name: string, bound: number, slow: number, all: number): Record<string, string> => ({
  [`${name}_bucket{${a},le="${bound}"}`]: `0+${all - slow}x30`,
  [`${name}_bucket{${a},le="${2 * bound}"}`]: `0+${all}x30`,
  [`${name}_bucket{${a},le="+Inf"}`]: `0+${all}x30`,
});
const fsync = 'etcd_disk_wal_fsync_duration_seconds';
const commit = 'etcd_disk_backend_commit_duration_seconds';
const roundTrips = (seconds: number): Record<string, string> => ({
  [`etcd_network_peer_round_trip_time_seconds_sum{${a},To="1"}`]: `0+${4 * seconds}x40`,
  [`etcd_network_peer_round_trip_time_seconds_count{${a},To="1"}`]: '0+4x40',
});
const handled = (code: string, values: string): Record<string, string> => ({
  [`grpc_server_handled_total{${a},grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put",grpc_code="${code}"}`]:
    values,
});
const indexes = (leader: string, follower: string): Record<string, string> => ({
  [`etcd_server_proposals_committed_total{${a}}`]: leader,
  [`etcd_server_proposals_applied_total{${a}}`]: leader,
  [`etcd_server_proposals_applied_total{${b}}`]: follower,
});

const leaderChanges = (values: string): Record<string, string> => ({
  [`etcd_server_leader_changes_seen_total{${a}}`]: values,
});
const streamed = (method: string, type: string, code: string, values: string): Record<string, string> => ({
  [`grpc_server_handled_total{${a},grpc_type="${type}",grpc_service="etcdserverpb.KV",grpc_method="${method}",grpc_code="${code}"}`]:
    values,
});
/** A continuous check that succeeds every minute for five minutes. */
const stoppedCheck = { bench_check_last_success_timestamp_seconds: '0+60x4 stale' };

/** Membership and scraping. See `clusterSeries` for the states, which begin at minute 5. */
function clusterCases(cases: readonly (readonly [states: string, firing: readonly string[]])[]): Case[] {
  return ['3.5', '3.6'].flatMap((version) =>
    cases.map(([states, [alert = '', ...also]]) => ({
      alert,
      also,
      when: `${states} (${version})`,
      series: clusterSeries(states, { hasKnownPeers: version === '3.6' }),
      minute: 20,
    })),
  );
}

const atRisk = ['EtcdQuorumAtRisk', 'EtcdPeerUnreachable'];
const lost = ['EtcdQuorumLost', 'EtcdNoLeader', 'EtcdPeerUnreachable'];

const fires: readonly Case[] = [
  ...clusterCases([
    ['ok ok down', atRisk],
    ['ok ok deleted', atRisk],
    ['ok ok ok down deleted', atRisk],
    ['ok ok down learner', atRisk],
    ['ok ok partitioned', [...atRisk, 'EtcdNoLeader']],
    ['ok closed down', [...atRisk, 'EtcdScrapeFailing']],
    ['ok down down', lost],
    ['ok deleted deleted', lost],
    ['ok down down learner', lost],
    ['ok ok down down', lost],
    ['ok ok ok ok down', ['EtcdPeerUnreachable']],
    ['ok ok ok dead-learner', ['EtcdPeerUnreachable']],
    ['ok dead-learner', ['EtcdPeerUnreachable']],
    ['down', ['EtcdClusterUnreachable']],
    ['down down down', ['EtcdClusterUnreachable']],
    ['deleted deleted deleted', ['EtcdClusterUnreachable']],
    ['closing closing closing', ['EtcdClusterUnreachable']],
    ['closed closed closed', ['EtcdScrapeFailing']],
    ['ok closed closed', ['EtcdScrapeFailing']],
    ['ok closing closing', ['EtcdScrapeFailing']],
    ['closed closed closed learner', ['EtcdScrapeFailing']],
  ]),
  {
    alert: 'EtcdScrapeFailing',
    when: 'a cluster has been down for longer than the six-hour lookback',
    series: clusterSeries('down', { minutes: 380 }),
    minute: 380,
  },
  {
    alert: 'EtcdClusterUnreachable',
    when: 'all pods have been gone for almost six hours',
    series: clusterSeries('deleted'),
    minute: 360,
  },
  {
    alert: 'EtcdScrapeFailing',
    when: 'a job without etcd in its name loses one target',
    series: clusterSeries('ok ok closing'),
    minute: 20,
    labels: 'job="kubernetes-pods"',
  },
  {
    alert: 'EtcdScrapeFailing',
    when: 'one of two jobs loses access to all members',
    series: {
      ...clusterSeries('ok ok ok'),
      ...clusterSeries('closing closing closing', { labels: 'job="etcd-tls"', port: 2379 }),
    },
    minute: 20,
  },
  {
    alert: 'EtcdClusterUnreachable',
    when: 'another cluster has the same member IDs',
    series: {
      ...clusterSeries('deleted', { labels: 'namespace="a"' }),
      ...clusterSeries('ok', { labels: 'namespace="b"', subnet: 1 }),
    },
    minute: 20,
  },
  ...['job', 'namespace', 'cluster'].map((label) => ({
    alert: lost[0]!,
    also: lost.slice(1),
    when: `a healthy cluster differs only in its ${label}`,
    series: {
      ...clusterSeries('ok down down', { labels: `${label}="a"` }),
      ...clusterSeries('ok ok ok', { labels: `${label}="b"`, subnet: 1 }),
    },
    minute: 20,
  })),
  {
    alert: 'BenchCheckStopped',
    when: 'the scrape target of the continuous check is down',
    series: { ...stoppedCheck, up: '1x4 0x20' },
    minute: 12,
    labels: 'job="check"',
  },
  {
    alert: 'BenchCheckStopped',
    when: 'the continuous check stopped almost a day ago',
    series: stoppedCheck,
    minute: 1_440,
  },
  {
    alert: 'BenchCheckStopped',
    when: 'the scrape target of the continuous check has disappeared',
    series: stoppedCheck,
    minute: 12,
  },
  {
    alert: 'EtcdLeaderUnstable',
    when: 'the leader changes four times in an hour',
    series: leaderChanges('1x20 2 3 5x50'),
    minute: 65,
  },
  {
    alert: 'EtcdLeaderUnstable',
    when: 'the leader changes twice before a member restarts and twice after',
    series: leaderChanges('5x20 6 7 1 2 3x50'),
    minute: 65,
  },
  {
    alert: 'EtcdRequestsFail',
    when: 'a tenth of the streamed lists fail',
    series: {
      ...streamed('RangeStream', 'server_stream', 'OK', '0+90x20'),
      ...streamed('RangeStream', 'server_stream', 'Unavailable', '0+10x20'),
    },
    minute: 9,
  },
  {
    alert: 'BenchCheckFails',
    when: 'a check fails',
    series: { 'bench_check_status{check="members",member="c",status="fail"}': '1x9' },
    minute: 3,
  },
  {
    alert: 'BenchCheckCause',
    when: 'bench check reports a root cause',
    series: { 'bench_check_cause{cause="members",member="c"}': '1x9' },
    minute: 3,
  },
  {
    alert: 'BenchCheckBlind',
    when: 'the continuous check has never reached a member',
    series: { bench_check_last_success_timestamp_seconds: '0x9' },
    minute: 7,
  },
  {
    alert: 'EtcdNoLeader',
    when: 'a member has no leader',
    series: { [`etcd_server_has_leader{${a}}`]: '0x9' },
    minute: 3,
  },
  {
    alert: 'EtcdPeerUnreachable',
    when: 'one member has no connection to a peer, and another member reports two',
    series: {
      [`etcd_server_id{${a},server_id="1"}`]: '1x9',
      [`etcd_server_id{${b},server_id="2"}`]: '1x9',
      [`etcd_network_known_peers{${a},Remote="3"}`]: '1x9',
      [`etcd_network_active_peers{${a},Remote="3"}`]: '0x9',
      [`etcd_network_active_peers{${b},Remote="3"}`]: '2x9',
    },
    minute: 7,
  },
  {
    alert: 'EtcdLeaderUnstable',
    when: 'the leader changes every ten minutes',
    series: { [`etcd_server_leader_changes_seen_total{${a}}`]: '1x9 2x9 3x9 4x9 5x9 6x9 7x9' },
    minute: 65,
  },
  { alert: 'EtcdSpaceLow', when: '85 % of the quota is used', series: { ...quota(100), ...size('85x20') }, minute: 12 },
  { alert: 'EtcdSpaceFull', when: '96 % of the quota is used', series: { ...quota(100), ...size('96x20') }, minute: 3 },
  {
    alert: 'EtcdSpaceRunsOut',
    when: 'the database grows steadily towards its quota',
    series: { ...quota(1000), ...size('510+0.2x70') },
    minute: 65,
  },
  {
    alert: 'EtcdFsyncSlow',
    when: '5 % of WAL fsyncs take more than 128 ms',
    series: histogram(fsync, 0.128, 5, 100),
    minute: 17,
  },
  {
    alert: 'EtcdCommitSlow',
    when: '5 % of backend commits take more than 256 ms',
    series: histogram(commit, 0.256, 5, 100),
    minute: 17,
  },
  {
    alert: 'EtcdMemberBehind',
    when: 'the applied index of a follower stalls',
    series: indexes('100+50x20', '100x20'),
    minute: 9,
  },
  {
    alert: 'EtcdWatchersSlow',
    when: 'slow watchers do not catch up',
    series: { [`etcd_debugging_mvcc_slow_watcher_total{${a}}`]: '2x20' },
    minute: 12,
  },
  { alert: 'EtcdRoundTripSlow', when: 'peer round trips take 80 ms', series: roundTrips(0.08), minute: 20 },
  {
    alert: 'EtcdRequestsFail',
    when: 'a tenth of the Puts fail with Unavailable',
    series: { ...handled('OK', '0+90x20'), ...handled('Unavailable', '0+10x20') },
    minute: 9,
  },
];

const silent: readonly Case[] = [
  {
    alert: 'BenchCheckFails',
    when: 'a check only warns',
    series: {
      'bench_check_status{check="members",member="",status="fail"}': '0x9',
      'bench_check_status{check="members",member="",status="warn"}': '1x9',
    },
    minute: 3,
  },
  {
    alert: 'BenchCheckCause',
    when: 'the root cause is no longer reported',
    series: { 'bench_check_cause{cause="members"}': '1 _x9' },
    minute: 8,
  },
  {
    alert: 'BenchCheckBlind',
    when: 'the continuous check reaches a member every minute',
    series: { bench_check_last_success_timestamp_seconds: '0+60x9' },
    minute: 7,
  },
  ...clusterCases(
    [
      'ok',
      'ok ok',
      'ok ok ok',
      'ok learner',
      'ok ok ok learner',
      'ok ok removed',
      'ok ok ok removed removed',
      'moved moved moved',
      'ok unlisted unlisted',
    ].map((states) => [states, ['EtcdQuorumAtRisk']]),
  ),
  {
    alert: 'EtcdQuorumLost',
    when: 'two of three members have just gone down',
    series: clusterSeries('ok down down'),
    minute: 5,
  },
  {
    alert: 'EtcdPeerUnreachable',
    when: 'a member has just been removed',
    series: clusterSeries('ok ok removed'),
    minute: 10,
  },
  {
    alert: 'EtcdClusterUnreachable',
    when: 'the cluster was decommissioned',
    series: clusterSeries('deleted'),
    minute: 370,
  },
  {
    alert: 'EtcdClusterUnreachable',
    when: 'the job was renamed',
    series: {
      ...clusterSeries('unlisted unlisted unlisted'),
      ...clusterSeries('ok ok ok', { labels: 'job="kube-etcd"' }),
    },
    minute: 20,
  },
  {
    alert: 'EtcdQuorumAtRisk',
    when: 'three healthy clusters share all labels',
    series: Object.fromEntries(
      [0, 1, 2].flatMap((subnet) => Object.entries(clusterSeries('ok ok ok', { subnet, firstId: 10 * subnet }))),
    ),
    minute: 20,
  },
  {
    alert: 'EtcdScrapeFailing',
    when: 'another pod of a shared job is down',
    series: { ...clusterSeries('ok ok ok'), 'up{instance="web:80"}': '0x20' },
    minute: 20,
    labels: 'job="kubernetes-pods"',
  },
  {
    alert: 'BenchCheckStopped',
    when: 'the continuous check has never run',
    series: { up: '0x20' },
    minute: 12,
    labels: 'job="check"',
  },
  {
    alert: 'BenchCheckStopped',
    when: 'the continuous check was removed more than a day ago',
    series: stoppedCheck,
    minute: 1_450,
  },
  {
    alert: 'BenchCheckStopped',
    when: 'the pod of the continuous check has a new address',
    series: {
      [`bench_check_last_success_timestamp_seconds{${a}}`]: '0+60x4 stale',
      [`bench_check_last_success_timestamp_seconds{${b}}`]: '_x6 360+60x20',
    },
    minute: 15,
  },
  {
    alert: 'EtcdLeaderUnstable',
    when: 'the leader changes three times in an hour',
    series: leaderChanges('1x20 2 3 4x50'),
    minute: 65,
  },
  {
    alert: 'EtcdLeaderUnstable',
    when: 'the leader changes three times after the first election of a new cluster',
    series: leaderChanges('_x9 0 1 2 4'),
    minute: 12,
  },
  {
    alert: 'EtcdRequestsFail',
    when: 'clients abandon their streams',
    series: {
      ...streamed('RangeStream', 'server_stream', 'Unknown', '0+90x20'),
      ...streamed('Watch', 'bidi_stream', 'Unavailable', '0+90x20'),
      ...streamed('Snapshot', 'server_stream', 'Unavailable', '0+90x20'),
    },
    minute: 9,
  },
  {
    alert: 'EtcdNoLeader',
    when: 'a member is briefly without a leader during an election',
    series: { [`etcd_server_has_leader{${a}}`]: '1 0 1x9' },
    minute: 3,
  },
  {
    alert: 'EtcdLeaderUnstable',
    when: 'all members restart, one after the other',
    series: Object.fromEntries(
      [a, b, c].map((each, i) => [`etcd_server_leader_changes_seen_total{${each}}`, `8x${i + 9} 0 1x50`]),
    ),
    minute: 60,
  },
  { alert: 'EtcdSpaceLow', when: 'half of the quota is used', series: { ...quota(100), ...size('50x20') }, minute: 12 },
  ...['EtcdSpaceLow', 'EtcdSpaceFull', 'EtcdSpaceRunsOut'].flatMap((alert) =>
    [-1, 0].map((none) => ({
      alert,
      when: `the quota is disabled (${none})`,
      series: { ...quota(none), ...size('510+10x70') },
      minute: 65,
    })),
  ),
  {
    alert: 'EtcdSpaceRunsOut',
    when: 'the database stays at 70 % of its quota',
    series: { ...quota(1000), ...size('700x70') },
    minute: 65,
  },
  {
    alert: 'EtcdFsyncSlow',
    when: 'one WAL fsync in a thousand takes more than 64 ms',
    series: histogram(fsync, 0.064, 1, 1000),
    minute: 17,
  },
  {
    alert: 'EtcdCommitSlow',
    when: 'one backend commit in a thousand takes more than 128 ms',
    series: histogram(commit, 0.128, 1, 1000),
    minute: 17,
  },
  {
    alert: 'EtcdMemberBehind',
    when: 'the applied index of a follower keeps up with the leader',
    series: indexes('100+50x20', '90+50x20'),
    minute: 9,
  },
  {
    alert: 'EtcdMemberBehind',
    when: 'a member restarts',
    series: indexes('100+50x20', '90 140 _ _ 290+50x20'),
    minute: 9,
  },
  {
    alert: 'EtcdWatchersSlow',
    when: 'slow watchers catch up after five minutes',
    series: { [`etcd_debugging_mvcc_slow_watcher_total{${a}}`]: '2x5 0x20' },
    minute: 12,
  },
  { alert: 'EtcdRoundTripSlow', when: 'peer round trips take 10 ms', series: roundTrips(0.01), minute: 20 },
  {
    alert: 'EtcdRequestsFail',
    when: 'half of the requests fail with NotFound',
    series: { ...handled('OK', '0+50x20'), ...handled('NotFound', '0+50x20') },
    minute: 9,
  },
  {
    alert: 'EtcdRequestsFail',
    when: 'the only request in five minutes fails',
    series: { ...handled('OK', '5x20'), ...handled('Unavailable', '0x5 1x20') },
    minute: 9,
  },
];

/** The jobs of members, with who calls them so. */
const memberJobs: Readonly<Record<string, string>> = {
  etcd: 'OpenShift',
  'kube-etcd': 'kube-prometheus-stack, and Rancher',
  'kube-etcd3': 'Deckhouse',
  'etcd-events': 'a cluster for the events of Kubernetes',
  'shop/etcd': 'a PodMonitor',
  'etcd-backup/etcd': 'a PodMonitor beside a backup',
  'shop/bench-node': 'a PodMonitor of deploy/node',
  'bench-node': 'a ServiceMonitor of deploy/node',
};

/** Jobs of what is no member. */
const otherJobs = [
  'etcd-check/etcd-watch', // deploy/check before it had a name of its own
  'etcd-backup',
  'kube-system/etcd-backup-restore',
  'etcd_exporter',
  'etcd/defrag-exporter',
  'etcd-operator',
  'etcd-grpc-proxy',
];

const down = (labels: string): Case => {
  return { alert: 'EtcdScrapeFailing', when: `${labels} is down`, series: { [`up{${a}}`]: '0x9' }, minute: 7, labels };
};

/** A series that names its own job keeps it. */
function withLabels(series: string, labels: string): string {
  if (series.includes('job="')) return series;
  return series.includes('{') ? series.replace('{', `{${labels},`) : `${series}{${labels}}`;
}

/** What `promtool test rules` reads: one group of series for each case, and the names of all alerts that fire. */
function promtoolTests(fires: readonly Case[], silent: readonly Case[], interval: string): object {
  const group = (
    { alert, when, series, minute, labels = 'job="etcd"' }: Case,
    expected: readonly string[],
  ): object => ({
    interval: '1m',
    input_series: Object.entries(series).map(([name, values]) => ({
      series: withLabels(name, labels),
      values,
    })),
    promql_expr_test: [
      {
        // The comment names the case in promtool's message.
        expr: `group by (alertname) (ALERTS{alertstate="firing"}) # ${alert}: ${when}`,
        eval_time: `${minute}m`,
        exp_samples: expected.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
      },
    ],
  });
  return {
    rule_files: [rules],
    evaluation_interval: interval,
    // promtool's order is otherwise random, and at a long interval the previous recording is too old for an alert to see.
    group_eval_order: ['etcd-recordings', 'etcd-alerts'],
    tests: [
      ...fires.map((each) => group(each, [each.alert, ...(each.also ?? [])])),
      ...silent.map((each) => group(each, [])),
    ],
  };
}

it('promtool accepts the alert rules', () => {
  expect(execFileSync('promtool', ['check', 'rules', rules], { encoding: 'utf8' })).toContain('SUCCESS');
});

function testRules(fires: readonly Case[], silent: readonly Case[], interval = '1m'): string {
  return runTests(promtoolTests(fires, silent, interval));
}

function runTests(tests: object): string {
  const folder = mkdtempSync(join(tmpdir(), 'qb-rules-'));
  const path = join(folder, 'tests.yml');
  writeFileSync(path, JSON.stringify(tests)); // JSON is YAML
  try {
    return execFileSync('promtool', ['test', 'rules', path], { encoding: 'utf8', stdio: 'pipe' });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const isLong = ({ minute }: Case): boolean => minute > 120;

it('each alert fires when it should, without any other alert, and is silent otherwise', () => {
  const isShort = (each: Case): boolean => !isLong(each);
  expect(testRules(fires.filter(isShort), silent.filter(isShort))).toContain('SUCCESS');
});

it('alerts remember a cluster or a check that has disappeared only for a limited time', () => {
  expect(testRules(fires.filter(isLong), silent.filter(isLong), '10m')).toContain('SUCCESS');
});

it("the diagnostic command in an alert selects that alert's cluster", () => {
  const { name, means, confirm, remedy } = alerts.find((each) => each.name === 'EtcdLeaderUnstable')!;
  const command = "bench check --prometheus URL --since 2h --match 'job=etcd' --match 'namespace=milvus'";
  const alert = {
    exp_labels: { severity: 'warning', job: 'etcd', namespace: 'milvus' },
    exp_annotations: {
      summary: 'etcd in milvus had 5 leader changes in the last hour',
      description: `${means}\nTo diagnose: ${command}\nTo confirm: ${confirm}\nWhat to do: ${remedy}\n`,
    },
  };
  const test = {
    interval: '1m',
    input_series: [
      { series: 'etcd_server_leader_changes_seen_total{job="etcd",namespace="milvus"}', values: '1x30 6x40' },
    ],
    alert_rule_test: [{ eval_time: '65m', alertname: name, exp_alerts: [alert] }],
  };
  expect(runTests({ rule_files: [rules], tests: [test] })).toContain('SUCCESS');
});

it('the alerts recognize members by the job names of common monitoring stacks, and ignore other jobs', () => {
  const jobs = (names: readonly string[]): Case[] => names.map((name) => down(`job="${name}"`));
  expect(testRules(jobs(Object.keys(memberJobs)), jobs(otherJobs))).toContain('SUCCESS');
});

it('the alerts do not mistake the PodMonitor job of bench check --every for an etcd member', () => {
  const read = (file: string): unknown =>
    parse(readFileSync(new URL(`../../../deploy/check/${file}`, import.meta.url), 'utf8'));
  const { namespace } = read('kustomization.yaml') as { namespace: string };
  const { metadata, spec } = read('podmonitor.yaml') as PodMonitor;
  // The operator calls the job NAMESPACE/NAME, and then does what `relabelings` says.
  const given = spec.podMetricsEndpoints[0]!.relabelings?.find(({ targetLabel }) => targetLabel === 'job');
  const job = given?.replacement ?? `${namespace}/${metadata.name}`;
  expect(job).not.toContain('etcd'); // other rules for etcd take every job with this word
  expect(testRules([], [down(`job="${job}"`)])).toContain('SUCCESS');
});

interface PodMonitor {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly podMetricsEndpoints: readonly {
      readonly relabelings?: readonly { readonly targetLabel: string; readonly replacement: string }[];
    }[];
  };
}

it('each alert has a test case in which it fires, and one in which it is silent', () => {
  const names = alerts.map(({ name }) => name).sort();
  for (const cases of [fires, silent]) expect([...new Set(cases.map(({ alert }) => alert))].sort()).toEqual(names);
});
