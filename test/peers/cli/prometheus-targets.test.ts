/** Finds clusters in a real Prometheus that has the label layouts of common monitoring stacks, imported as if scraped. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Failure } from '../../../src/base/failure.ts';
import { Prometheus as Client } from '../../../src/collect/prometheus/client.ts';
import { findCluster, type ScrapedCluster } from '../../../src/collect/prometheus/targets.ts';
import { type Prometheus, startPrometheusWith } from '../../tools/prometheus.ts';

const end = Math.floor(Date.now() / 1e3) - 60;
const start = end - 3_600;

/** A series with a constant value, and the minutes of the period in which it exists. */
type Constant = readonly [series: string, value?: number, minutes?: Minutes];
type Minutes = readonly [from: number, to: number];

interface Etcd {
  /** The member's own ID comes first. The member whose ID ends with 1 is the leader. */
  readonly ids: readonly string[];
  readonly minutes?: Minutes;
  readonly startedAt?: number;
  /** Only the metrics of OpenShift's minimal profile, or of AKS. */
  readonly keeps?: 'minimal' | 'has-leader';
}

function etcd(labels: string, { ids: [id = '', ...peers], minutes = [0, 60], startedAt, keeps }: Etcd): Constant[] {
  const series = (metric: string, value = 1): Constant => [`${metric}${labels}}`, value, minutes];
  const minimal = [
    series('etcd_server_is_leader{', id.endsWith('1') ? 1 : 0),
    series('process_start_time_seconds{', startedAt ?? parseInt(id, 16)),
    ...peers.map((peer) => series(`etcd_network_peer_round_trip_time_seconds_bucket{le="+Inf",To="${peer}",`)),
  ];
  const rest = [
    series(`etcd_server_id{server_id="${id}",`),
    ...peers.map((peer) => series(`etcd_network_active_peers{Local="${id}",Remote="${peer}",`)),
  ];
  return [series('etcd_server_has_leader{'), ...(keeps === 'has-leader' ? [] : minimal), ...(keeps ? [] : rest)];
}

const idsOf = (n: number, prefix = 'a'): string[] =>
  [n, ...[1, 2, 3].filter((m) => m !== n)].map((m) => `${prefix}${m}`);
const three = (each: (n: number) => Constant[]): Constant[] => [1, 2, 3].flatMap(each);
const exporter = (labels: string): Constant => [`node_boot_time_seconds{job="node-exporter",${labels}}`];
const container = (pod: string, name: string): Constant => [
  `container_cpu_usage_seconds_total{namespace="ns",pod="${pod}",container="${name}"}`,
];

/** Each has its name in the label `env`. */
const stacks: Readonly<Record<string, readonly Constant[]>> = {
  kubePrometheusStack: three((n) => [
    ...etcd(`job="kube-etcd",instance="10.0.0.${n}:2381",namespace="ns",pod="etcd-cp${n}"`, { ids: idsOf(n) }),
    exporter(`instance="10.0.0.${n}:9100",namespace="monitoring"`),
    container(`etcd-cp${n}`, 'etcd'),
  ]),
  openShift: three((n) => [
    ...etcd(`job="etcd",instance="10.0.0.${n}:9979",namespace="ns",pod="etcd-m${n}"`, {
      ids: idsOf(n),
      keeps: 'minimal',
    }),
    [`kube_pod_info{namespace="ns",pod="etcd-m${n}",node="m${n}"}`],
    exporter(`instance="m${n}"`),
    ...['etcd', 'etcd-metrics'].map((name) => container(`etcd-m${n}`, name)),
  ]),
  rancher: three((n) => [
    ...etcd(`job="kube-etcd",instance="10.0.0.${n}:2381",pod="pushprox-kube-etcd-client-${n}"`, { ids: idsOf(n) }),
    [`kube_pod_info{namespace="ns",pod="etcd-cp${n}",pod_ip="10.0.0.${n}",node="cp${n}"}`],
    exporter(`instance="10.0.0.${n}:9796"`),
    container(`etcd-cp${n}`, 'etcd'),
  ]),
  aks: three((n) => etcd(`job="controlplane-etcd",instance="e${n}"`, { ids: idsOf(n), keeps: 'has-leader' })),
  moved: three((n) => [
    ...etcd(`job="app",instance="10.1.0.${n}:2379",namespace="ns",pod="etcd-${n}"`, {
      ids: idsOf(n),
      minutes: [0, 20],
    }),
    ...etcd(`job="app",instance="10.2.0.${n}:2379",namespace="ns",pod="etcd-${n}"`, {
      ids: idsOf(n),
      minutes: [22, n === 3 ? 30 : 60],
    }),
    [`kube_pod_info{namespace="ns",pod="etcd-${n}",node="w${n}"}`],
    ...(n === 1 ? [['kube_pod_info{namespace="ns",pod="etcd-1",node="w2"}'] as const] : []),
    exporter(`instance="w${n}"`),
  ]),
  twoJobs: three((n) => [
    ...etcd(`job="minimal",instance="h${n}:2381"`, { ids: idsOf(n), keeps: 'minimal' }),
    ...etcd(`job="full",instance="h${n}:2379"`, { ids: idsOf(n) }),
    ...[9100, 9101].map((port) => exporter(`instance="h${n}:${port}"`)),
  ]),
  replicas: three((n) => [
    ...etcd(`job="etcd",instance="h${n}",replica="0"`, { ids: idsOf(n), minutes: [0, n === 1 ? 40 : 60] }),
    ...etcd(`job="etcd",instance="h${n}",replica="1"`, { ids: idsOf(n), minutes: [n === 1 ? 30 : 0, 60] }),
  ]),
  oneJob: three((n) => [
    ...etcd(`job="etcd",instance="h${n}:2379"`, { ids: idsOf(n) }),
    ...etcd(`job="etcd",instance="h${n}:4002"`, { ids: idsOf(n, 'b') }),
  ]),
  sites: ['eu', 'us west'].flatMap((site) =>
    three((n) => etcd(`job="etcd",instance="h${n}",cluster="${site}"`, { ids: idsOf(n) })),
  ),
  sameIds: ['x', 'y'].flatMap((job, i) =>
    three((n) => etcd(`job="${job}",instance="${job}${n}"`, { ids: idsOf(n), startedAt: 10 * i + n })),
  ),
  defaults: [1, 2].flatMap((n) => etcd(`job="etcd",instance="h${n}"`, { ids: ['8e9e05c52164694d1'], startedAt: n })),
  mixed: ['x', 'y'].flatMap((host, i) =>
    three((n) => etcd(`job="etcd",instance="${host}${n}"`, { ids: idsOf(n), startedAt: 10 * i + n })),
  ),
};

function openMetrics(): string {
  const lines = Object.entries(stacks).flatMap(([env, all]) =>
    all.flatMap(([series, value = 1, [from, to] = [0, 60]]) =>
      Array.from(
        { length: to - from + 1 },
        (_, i) => `${series.replace('{', `{env="${env}",`)} ${value} ${start + (from + i) * 60}`,
      ),
    ),
  );
  return `${lines.join('\n')}\n# EOF\n`;
}

let prometheus: Prometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith({}, openMetrics());
});
afterAll(() => prometheus.stop());

function find(match: Record<string, string[]>, period = { start, end }): Promise<ScrapedCluster> {
  return findCluster(new Client(prometheus.url), period, new Map(Object.entries(match)));
}

const lineOf = (found: Promise<unknown>): Promise<unknown> => found.catch(({ line }: Failure) => line);

// For each member: its name, ID, number of targets, node_exporter and container.
it.each([
  [
    'the labels of kube-prometheus-stack',
    'kubePrometheusStack',
    [1, 2, 3].map((n) => `etcd-cp${n} a${n} 1 10.0.0.${n}:9100 etcd-cp${n}/etcd`),
  ],
  ['the labels of OpenShift', 'openShift', [1, 2, 3].map((n) => `etcd-m${n} a${n} 1 m${n} etcd-m${n}/etcd`)],
  [
    'the labels of Rancher',
    'rancher',
    [1, 2, 3].map((n) => `10.0.0.${n}:2381 a${n} 1 10.0.0.${n}:9796 etcd-cp${n}/etcd`),
  ],
  ['the labels of AKS', 'aks', ['e1 null 1', 'e2 null 1', 'e3 null 1']],
  ['pods whose addresses have changed', 'moved', ['etcd-1 a1 2', 'etcd-2 a2 2 w2', 'etcd-3 a3 2 w3']],
  ['two jobs that scrape the same members', 'twoJobs', ['h1:2379 a1 1', 'h2:2379 a2 1', 'h3:2379 a3 1']],
  ['series from two Prometheus replicas', 'replicas', ['h1 a1 2', 'h2 a2 1', 'h3 a3 1']],
])('findCluster finds the etcd members in a Prometheus that has %s', async (_, env, expected) => {
  const { members } = await find({ env: [env] });
  const described = members.map(({ name, id, etcd: targets, node, container: containers }) =>
    [
      `${name} ${id} ${targets.length}`,
      ...node.map((labels) => labels['instance']),
      ...containers.map((labels) => `${labels['pod']}/${labels['container']}`),
    ].join(' '),
  );
  expect(described).toEqual(expected);
});

it.each([
  [
    'two clusters in one job',
    'oneJob',
    '--match instance=h1:4002 --match instance=h2:4002 --match instance=h3:4002 (3 members)',
  ],
  [
    'two clusters that differ only in a cluster label',
    'sites',
    "--match 'cluster=us west' (3 members) or --match env=sites --match cluster=eu (3 members)",
  ],
  [
    'two clusters with the same member IDs in different jobs',
    'sameIds',
    '--match job=x (3 members) or --match env=sameIds --match job=y (3 members)',
  ],
  [
    'two single members with the default member ID',
    'defaults',
    '--match instance=h1 (1 member) or --match env=defaults --match instance=h2 (1 member)',
  ],
  [
    'two clusters with the same member IDs in one job',
    'mixed',
    'repeat --match instance=INSTANCE for each member of one cluster, out of x1, x2, x3, y1, y2, y3',
  ],
])('findCluster asks the user to choose a cluster with --match if Prometheus has %s', async (_, env, choices) => {
  expect(await lineOf(find({ env: [env] }))).toContain(choices);
});

for (const rounds of [false, true])
  it(`findCluster finds pods that moved at the end of the period, if Prometheus ${rounds ? 'rounds' : 'does not round'} query times to the step`, async () => {
    const client = new Client(prometheus.url);
    const query = client.query.bind(client);
    if (rounds)
      client.query = (text, at) =>
        query(
          text,
          'time' in at ? at : { ...at, start: at.start - (at.start % at.step), end: at.end - (at.end % at.step) },
        );
    const until = start + 23 * 60;
    const { members } = await findCluster(
      client,
      { start: until - 12 * 3_600, end: until },
      new Map([['env', ['moved']]]),
    );
    expect(members.map(({ etcd: targets }) => targets.length)).toEqual([2, 2, 2]);
  });

it('--match selects a cluster by its instance labels', async () => {
  const { members } = await find({ env: ['mixed'], instance: ['y1', 'y2', 'y3'] });
  expect(members.map(({ name }) => name)).toEqual(['y1', 'y2', 'y3']);
});

it('findCluster explains why it finds no cluster', async () => {
  expect(await lineOf(find({ job: ['typo'] }))).toContain('no etcd target has the labels in --match');
  expect(await lineOf(find({}, { start: start - 9_000, end: start - 3_600 }))).toContain('older than its retention');
  expect(await lineOf(find({}, { start: end + 10, end: end + 50 }))).toContain('has no etcd metrics (etcd_server_has');
});
