/**
 * A real Prometheus with our configuration and rules scrapes three etcd members, three built-in servers, a running load
 * and `bench check --every`. Every expression of every panel and alert must return data, except for those that are
 * listed here.
 */
import type { Panel } from '@grafana/grafana-foundation-sdk/dashboard';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { alerts } from '../../../grafana/src/alerts.ts';
import { KV } from '../../../src/api/methods.ts';
import { start, type Started } from '../../tools/bench.ts';
import { startEtcdCluster, type Etcd } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { startNodeCluster } from '../../tools/cluster.ts';
import type { BenchNode } from '../../tools/node.ts';
import { startPrometheusWith, type Prometheus } from '../../tools/prometheus.ts';
import { RawGrpc } from '../../tools/raw-grpc.ts';

const noFailures = 'Benchmark run, Load generator: failed requests by code: {{code}}';
/** What has no data, by server. */
const missing = {
  etcd: [
    noFailures,
    'etcd cluster, Request latency p99 by type', // from etcd 3.7 on; Debian has 3.4
    // etcd measures it every 30 seconds, and a rate needs two of them.
    'etcd cluster, Round-trip time to the slowest peer',
    'EtcdRoundTripSlow',
  ],
  node: [noFailures],
} as const;

const ours = new URL('../../../grafana/', import.meta.url);
const folder = mkdtempSync(join(tmpdir(), 'qb-grafana-'));
/** Nothing here is a minute old. */
const young = (text: string): string => text.replaceAll('offset 1m', 'offset 2s');

let etcds: Etcd[];
let nodes: BenchNode[];
let runs: Started[];
let prometheus: Prometheus;
beforeAll(async () => {
  [etcds, nodes] = await Promise.all([startEtcdCluster(3), startNodeCluster(3)]);
  const [ofLoad, ofEtcds, ofNodes] = [await freePort(), await freePort(), await freePort()].map(
    (port) => `127.0.0.1:${port}`,
  ) as [string, string, string];
  prometheus = await startPrometheusWith(configuration(ofLoad, ofEtcds, ofNodes));
  runs = [load(etcds, '--metrics-listen', ofLoad), load(nodes), check(etcds, ofEtcds), check(nodes, ofNodes)];
});
afterAll(async () => {
  for (const { child } of runs) child.kill('SIGTERM');
  await Promise.all(runs.map(({ ended }) => ended));
  await Promise.all([...etcds, ...nodes, prometheus].map((each) => each.stop()));
  rmSync(folder, { recursive: true });
});

type Members = readonly { readonly url: string }[];
const endpoints = (members: Members): readonly string[] => ['--endpoints', members.map(({ url }) => url).join()];

/** Until it is stopped. */
function load(members: Members, ...flags: readonly string[]): Started {
  const phase = '{ name: load, arrival: { model: open, rate: 40 }, duration: 1h, mix: [op: put, op: range, op: txn] }';
  const input = `{ name: small, clients: 10, keys: { count: 100 }, phases: [${phase}] }`;
  return start(['run', '-', ...endpoints(members), '--out', folder, ...flags], { input });
}

/** It finds that the address of Prometheus is wrong, so that there is a cause. */
function check(members: Members, metrics: string): Started {
  const wrong = ['--prometheus', `${prometheus.url}/wrong`];
  return start(['check', ...endpoints(members), ...wrong, '--every', '5s', '--metrics-listen', metrics]);
}

/** Our prometheus.yml, with the ports of this test and scrapes every second. */
function configuration(ofLoad: string, ofEtcds: string, ofNodes: string): object {
  const rules = join(folder, 'rules.yml');
  writeFileSync(rules, young(readFileSync(new URL('rules.yml', ours), 'utf8')));
  const { scrape_configs: jobs, ...rest } = parse(readFileSync(new URL('prometheus.yml', ours), 'utf8')) as {
    readonly global: object;
    readonly scrape_configs: readonly { readonly job_name: string }[];
  };
  const host = ({ url }: { readonly url: string }): string => new URL(url).host;
  const targets: Readonly<Record<string, readonly object[]>> = {
    etcd: [
      { targets: etcds.map(host), labels: { cluster: 'etcd' } },
      { targets: nodes.map(host), labels: { cluster: 'node' } },
    ],
    bench: [{ targets: [ofLoad] }],
    check: [
      { targets: [ofEtcds], labels: { cluster: 'etcd' } },
      { targets: [ofNodes], labels: { cluster: 'node' } },
    ],
  };
  return {
    ...rest,
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: [rules],
    scrape_configs: jobs.map((job) => ({ ...job, static_configs: targets[job.job_name] })),
  };
}

interface Query {
  readonly name: string;
  readonly expr: string;
}

function queriesOf(cluster: string): readonly Query[] {
  const variables: Readonly<Record<string, string>> = {
    job: 'etcd',
    namespace: '',
    cluster,
    __rate_interval: '30s',
    __range: '1h',
  };
  const filled = (expr: string): string =>
    young(expr).replace(/\$(\w+)/g, (whole, name: string) => variables[name] ?? whole);
  const panels = readdirSync(new URL('dashboards/', ours)).flatMap((file) => {
    const text = readFileSync(new URL(`dashboards/${file}`, ours), 'utf8');
    const { title, panels } = JSON.parse(text) as { readonly title: string; readonly panels: readonly Panel[] };
    return panels.map((panel) => ({
      name: `${title}, ${panel.title}`,
      targets: panel.targets as Target[] | undefined,
    }));
  });
  return [
    ...panels.flatMap(({ name, targets = [] }) =>
      targets.map(({ expr, legendFormat, refId }) => ({
        name: targets.length === 1 ? name : `${name}: ${legendFormat ?? refId}`,
        expr: filled(expr),
      })),
    ),
    ...alerts.map(({ name, value }) => ({ name, expr: `(${value}) and on (cluster) up{cluster="${cluster}"}` })),
  ];
}

interface Target {
  readonly expr: string;
  readonly legendFormat?: string;
  readonly refId: string;
}

for (const cluster of ['etcd', 'node'] as const)
  it(`every Grafana panel and alert query returns data for a cluster of ${cluster === 'etcd' ? 'etcd' : 'bench node'} members, except for known gaps`, async () => {
    const known = new Set<string>(missing[cluster]);
    let left = queriesOf(cluster).filter(({ name }) => !known.has(name));
    expect(left.length).toBeGreaterThan(50);
    const grpc = new RawGrpc(new URL((cluster === 'etcd' ? etcds : nodes)[0]!.url).host);
    const withoutData = async (): Promise<readonly string[]> => {
      await expect(grpc.unary(KV.Put.path, KV.Put.request.encode({}))).rejects.toThrow('key is not provided');
      // A comparison drops NaN.
      const counts = await Promise.all(left.map(({ expr }) => prometheus.query(`count((${expr}) > -Inf)`)));
      left = left.filter((_, i) => counts[i] === null);
      return left.map(({ name }) => name);
    };
    await expect.poll(withoutData, { timeout: 30_000, interval: 1_000 }).toEqual([]);
    grpc.close();
  });
