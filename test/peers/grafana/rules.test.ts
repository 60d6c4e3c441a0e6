/** promtool reads the rules, and each alert fires when it should and only then. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { alerts } from '../../../grafana/src/alerts.ts';

const rules = fileURLToPath(new URL('../../../grafana/rules.yml', import.meta.url));

interface Case {
  readonly alert: string;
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
const members = (...values: string[]): Record<string, string> =>
  Object.fromEntries(values.map((value, i) => [`up{instance="${i}"}`, value]));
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

const fires: readonly Case[] = [
  {
    alert: 'BenchCheckFails',
    when: 'a check fails',
    series: { 'bench_check_status{check="members",member="c",status="fail"}': '1x9' },
    minute: 3,
  },
  {
    alert: 'BenchCheckCause',
    when: 'there is a cause',
    series: { 'bench_check_cause{cause="members",member="c"}': '1x9' },
    minute: 3,
  },
  {
    alert: 'BenchCheckBlind',
    when: 'nobody answers',
    series: { bench_check_last_success_timestamp_seconds: '0x9' },
    minute: 7,
  },
  { alert: 'EtcdQuorumLost', when: 'two of three are down', series: members('1x9', '0x9', '0x9'), minute: 3 },
  { alert: 'EtcdQuorumLost', when: 'the only one is down', series: members('0x9'), minute: 3 },
  { alert: 'EtcdQuorumAtRisk', when: 'one of three is down', series: members('1x20', '1x20', '0x20'), minute: 12 },
  {
    alert: 'EtcdNoLeader',
    when: 'a member knows none',
    series: { [`etcd_server_has_leader{${a}}`]: '0x9' },
    minute: 3,
  },
  {
    alert: 'EtcdPeerUnreachable',
    when: 'a member that nobody scrapes is gone',
    series: {
      [`etcd_network_active_peers{${a},Remote="3"}`]: '0x9',
      [`etcd_network_active_peers{${b},Remote="3"}`]: '0x9',
    },
    minute: 7,
  },
  {
    alert: 'EtcdPeerUnreachable',
    when: 'another member counts its connection twice',
    series: {
      [`etcd_network_active_peers{${a},Remote="3"}`]: '0x9',
      [`etcd_network_active_peers{${b},Remote="3"}`]: '2x9',
    },
    minute: 7,
  },
  {
    alert: 'EtcdLeaderUnstable',
    when: 'it changes every ten minutes',
    series: { [`etcd_server_leader_changes_seen_total{${a}}`]: '1x9 2x9 3x9 4x9 5x9 6x9 7x9' },
    minute: 65,
  },
  { alert: 'EtcdSpaceLow', when: '85 % are used', series: { ...quota(100), ...size('85x20') }, minute: 12 },
  { alert: 'EtcdSpaceFull', when: '96 % are used', series: { ...quota(100), ...size('96x20') }, minute: 3 },
  { alert: 'EtcdSpaceRunsOut', when: 'it grows', series: { ...quota(1000), ...size('510+0.2x70') }, minute: 65 },
  { alert: 'EtcdFsyncSlow', when: '5 % take longer', series: histogram(fsync, 0.128, 5, 100), minute: 17 },
  { alert: 'EtcdCommitSlow', when: '5 % take longer', series: histogram(commit, 0.256, 5, 100), minute: 17 },
  { alert: 'EtcdMemberBehind', when: 'one stands still', series: indexes('100+50x20', '100x20'), minute: 9 },
  {
    alert: 'EtcdWatchersSlow',
    when: 'they do not catch up',
    series: { [`etcd_debugging_mvcc_slow_watcher_total{${a}}`]: '2x20' },
    minute: 12,
  },
  { alert: 'EtcdRoundTripSlow', when: 'it takes 80 ms', series: roundTrips(0.08), minute: 20 },
  {
    alert: 'EtcdRequestsFail',
    when: 'a tenth has no leader',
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
  { alert: 'BenchCheckCause', when: 'it ends', series: { 'bench_check_cause{cause="members"}': '1 _x9' }, minute: 8 },
  {
    alert: 'BenchCheckBlind',
    when: 'somebody answers each minute',
    series: { bench_check_last_success_timestamp_seconds: '0+60x9' },
    minute: 7,
  },
  { alert: 'EtcdQuorumLost', when: 'two of three restart', series: members('1x9', '1 0 1x9', '1 0 1x9'), minute: 3 },
  {
    alert: 'EtcdQuorumAtRisk',
    when: 'one of five is down',
    series: members('1x20', '1x20', '1x20', '1x20', '0x20'),
    minute: 12,
  },
  { alert: 'EtcdQuorumAtRisk', when: 'there is one member', series: members('1x20'), minute: 12 },
  {
    alert: 'EtcdNoLeader',
    when: 'an election passes',
    series: { [`etcd_server_has_leader{${a}}`]: '1 0 1x9' },
    minute: 3,
  },
  {
    alert: 'EtcdPeerUnreachable',
    when: 'the member was removed',
    series: {
      [`etcd_network_active_peers{${a},Remote="3"}`]: '0x9',
      [`etcd_network_known_peers{${a},Remote="3"}`]: '0x9',
    },
    minute: 7,
  },
  {
    alert: 'EtcdLeaderUnstable',
    when: 'all members restart, one after the other',
    series: Object.fromEntries(
      [a, b, c].map((each, i) => [`etcd_server_leader_changes_seen_total{${each}}`, `8x${i + 9} 0 1x50`]),
    ),
    minute: 60,
  },
  { alert: 'EtcdSpaceLow', when: 'half is used', series: { ...quota(100), ...size('50x20') }, minute: 12 },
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
    when: 'it is large and steady',
    series: { ...quota(1000), ...size('700x70') },
    minute: 65,
  },
  { alert: 'EtcdFsyncSlow', when: 'one in a thousand does', series: histogram(fsync, 0.064, 1, 1000), minute: 17 },
  { alert: 'EtcdCommitSlow', when: 'one in a thousand does', series: histogram(commit, 0.128, 1, 1000), minute: 17 },
  { alert: 'EtcdMemberBehind', when: 'all follow', series: indexes('100+50x20', '90+50x20'), minute: 9 },
  {
    alert: 'EtcdMemberBehind',
    when: 'a member restarts',
    series: indexes('100+50x20', '90 140 _ _ 290+50x20'),
    minute: 9,
  },
  {
    alert: 'EtcdWatchersSlow',
    when: 'they catch up',
    series: { [`etcd_debugging_mvcc_slow_watcher_total{${a}}`]: '2x5 0x20' },
    minute: 12,
  },
  { alert: 'EtcdRoundTripSlow', when: 'it takes 10 ms', series: roundTrips(0.01), minute: 20 },
  {
    alert: 'EtcdRequestsFail',
    when: 'clients ask for what is not there',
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
  return { alert: 'EtcdQuorumLost', when: `${labels} is down`, series: members('0x9'), minute: 3, labels };
};

/** Two clusters of three, of which one has lost two members. */
const namespaces = [
  ...['1x9', '0x9', '0x9'].map((values, i) => [`up{namespace="a",instance="${i}"}`, values]),
  ...['1x9', '1x9', '1x9'].map((values, i) => [`up{namespace="b",instance="${i}"}`, values]),
];

/** What `promtool test rules` reads: one group of series for each case, and the names of all alerts that fire. */
function promtoolTests(fires: readonly Case[], silent: readonly Case[]): object {
  const group = (
    { alert, when, series, minute, labels = 'job="etcd"' }: Case,
    expected: readonly string[],
  ): object => ({
    interval: '1m',
    input_series: Object.entries(series).map(([name, values]) => ({
      series: name.includes('{') ? name.replace('{', `{${labels},`) : `${name}{${labels}}`,
      values,
    })),
    promql_expr_test: [
      {
        // The comment names the case in promtool's message.
        expr: `count by (alertname) (ALERTS{alertstate="firing"}) # ${alert}: ${when}`,
        eval_time: `${minute}m`,
        exp_samples: expected.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
      },
    ],
  });
  return {
    rule_files: [rules],
    evaluation_interval: '1m',
    tests: [...fires.map((each) => group(each, [each.alert])), ...silent.map((each) => group(each, []))],
  };
}

it('are rules to promtool', () => {
  expect(execFileSync('promtool', ['check', 'rules', rules], { encoding: 'utf8' })).toContain('SUCCESS');
});

function testRules(fires: readonly Case[], silent: readonly Case[]): string {
  return runTests(promtoolTests(fires, silent));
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

it('fire when they should, alone, and are silent otherwise', () => {
  expect(testRules(fires, silent)).toContain('SUCCESS');
});

it("select the alert's cluster in the command that diagnoses it", () => {
  const { name, means, confirm, remedy } = alerts.find((each) => each.name === 'EtcdLeaderUnstable')!;
  const command = "bench check --prometheus URL --since 2h --match 'job=etcd' --match 'namespace=milvus'";
  const alert = {
    exp_labels: { severity: 'warning', job: 'etcd', namespace: 'milvus' },
    exp_annotations: {
      summary: 'etcd  had 60 leader changes in the last hour',
      description: `${means}\nTo diagnose: ${command}\nTo confirm: ${confirm}\nWhat to do: ${remedy}\n`,
    },
  };
  const test = {
    interval: '1m',
    input_series: [
      { series: 'etcd_server_leader_changes_seen_total{job="etcd",namespace="milvus"}', values: '0+1x70' },
    ],
    alert_rule_test: [{ eval_time: '65m', alertname: name, exp_alerts: [alert] }],
  };
  expect(runTests({ rule_files: [rules], tests: [test] })).toContain('SUCCESS');
});

it('know members by the names that monitoring gives their jobs, and nothing else', () => {
  const jobs = (names: readonly string[]): Case[] => names.map((name) => down(`job="${name}"`));
  expect(testRules(jobs(Object.keys(memberJobs)), jobs(otherJobs))).toContain('SUCCESS');
});

it('tell clusters of one name apart by their namespaces', () => {
  const when = 'the cluster of one namespace is down';
  const series = Object.fromEntries(namespaces) as Record<string, string>;
  expect(testRules([{ alert: 'EtcdQuorumLost', when, series, minute: 3 }], [])).toContain('SUCCESS');
});

it('do not take our own watcher for a member, by the documentation of PodMonitor', () => {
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

it('have a case of both kinds each', () => {
  const names = alerts.map(({ name }) => name).sort();
  for (const cases of [fires, silent]) expect([...new Set(cases.map(({ alert }) => alert))].sort()).toEqual(names);
});
