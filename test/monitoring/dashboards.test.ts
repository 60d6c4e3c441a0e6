/**
 * Tests the dashboards in cluster states that faults.test.ts does not cover. Prometheus scrapes every 2 s, while the
 * data source claims an interval of 60 s.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { Cluster as Membership, KV } from '../../src/api/methods.ts';
import { start } from '../tools/bench.ts';
import { Cluster, eventually } from '../tools/cluster.ts';
import { type Etcd, startEtcdCluster } from '../tools/etcd.ts';
import { freePort } from '../tools/ports.ts';
import { startPrometheusWith } from '../tools/prometheus.ts';
import { etcd36, etcd37, type Release } from '../tools/releases.ts';
import { type DashboardView, Grafana, installTimeoutMs, linesOf, panelOf, statOf } from './grafana.ts';

let grafana: Grafana;
beforeAll(async () => void (grafana = await Grafana.start()), installTimeoutMs);
afterAll(() => grafana.stop());

/** A stat covers the last minute, so the activity of a server's start can take that long to leave it. */
const polling = { timeout: 90_000, interval: 2_000 };
const hostOf = ({ url }: Etcd): string => new URL(url).host;

async function startCluster({ etcd: binary }: Release, size: number, args: readonly string[] = []) {
  const cluster = new Cluster(await startEtcdCluster(size, { binary, args }));
  onTestFinished(() => cluster.close());
  return cluster;
}

/** Scrapes the targets of each job, and returns a function that opens a dashboard at the current time. */
async function monitor(jobs: Readonly<Record<string, readonly string[]>>) {
  const prometheus = await startPrometheusWith({
    global: { scrape_interval: '2s' },
    scrape_configs: Object.entries(jobs).map(([job_name, targets]) => ({ job_name, static_configs: [{ targets }] })),
  });
  onTestFinished(() => prometheus.stop());
  return (file: Parameters<Grafana['open']>[0] = 'cluster.json') =>
    grafana.open(file, { prometheusUrl: prometheus.url, settingSeconds: 60, toMs: Date.now(), rangeSeconds: 900 });
}

function startBench(args: readonly string[], input = '') {
  const { child, ended } = start(args, { input });
  const stop = async (): Promise<void> => {
    child.kill('SIGTERM');
    await ended;
  };
  onTestFinished(stop);
  return stop;
}

const statsOf = (view: DashboardView, ...titles: string[]): string[] => titles.map((title) => statOf(view, title).text);

it('the dashboard shows "No quota", "No fsyncs" and "No requests" for an idle server, and then its RangeStream calls', async () => {
  const cluster = await startCluster(etcd37, 1, ['--quota-backend-bytes=-1']);
  const open = await monitor({ 'job-with-any-name': cluster.members.map(hostOf) });
  await expect
    .poll(async () => statsOf(await open(), 'Quota used', 'WAL fsync p99', 'Error rate'), polling)
    .toEqual(['No quota', 'No fsyncs', 'No requests']);
  const methodsAfterList = async (): Promise<string[]> => {
    await cluster.call(async (client) => {
      for await (const response of await client.serverStream(KV.RangeStream, { key: Buffer.from('a') })) void response;
    });
    return Object.keys(linesOf(await open(), 'Requests by method'));
  };
  await expect.poll(methodsAfterList, polling).toEqual(['RangeStream']);
});

it('the dashboard follows five members through a failure, a restart and a removal, with the leader not scraped', async () => {
  const cluster = await startCluster(etcd36, 5, ['--election-timeout=5000']);
  const [leader, observer, victim] = (await cluster.byRole()) as readonly [Etcd, Etcd, Etcd];
  const ID = await cluster.memberId(victim);
  const open = await monitor({ etcd: [observer, victim].map(hostOf) });
  const summary = async (): Promise<unknown[]> => {
    const view = await open();
    const states = panelOf(view, 'table', 'Members').rows?.map((row) => row['State']?.text);
    return [...statsOf(view, 'Failure tolerance', 'Leader'), states?.sort()];
  };
  await expect.poll(summary, polling).toEqual(['2', 'Elected, but not scraped', ['up', 'up']]);

  // The restarted member has never been connected to the victim.
  await victim.kill();
  await observer.kill();
  await expect.poll(summary, polling).toEqual(['No data', 'No data', ['not scraped', 'not scraped']]);
  cluster.replace(await observer.restart());
  await expect.poll(summary, polling).toEqual(['1', 'Elected, but not scraped', ['down', 'up']]);

  await eventually(() => cluster.call((client) => client.unary(Membership.MemberRemove, { ID }), [leader.url]));
  await expect.poll(summary, polling).toEqual(['1', 'Elected, but not scraped', ['not scraped', 'up']]);
});

it('the dashboard does not report lost quorum because a new learner has not started', async () => {
  const cluster = await startCluster(etcd37, 1);
  const open = await monitor({ etcd: cluster.members.map(hostOf) });
  const peerURLs = [`http://127.0.0.1:${await freePort()}`];
  await eventually(() => cluster.call((client) => client.unary(Membership.MemberAdd, { peerURLs, isLearner: true })));
  await expect.poll(async () => panelOf(await open(), 'table', 'Members').rows?.length, polling).toBe(2);
  expect(statOf(await open(), 'Failure tolerance').text).toBe('0');
});

it('the dashboard shows the findings of bench check --every', async () => {
  const cluster = await startCluster(etcd37, 3);
  const listen = `127.0.0.1:${await freePort()}`;
  const open = await monitor({ etcd: cluster.members.map(hostOf), check: [listen] });
  await (await cluster.byRole())[1]!.kill();
  startBench(['check', '--endpoints', cluster.endpoints, '--every', '5s', '--metrics-listen', listen]);
  const bands = async (title: string): Promise<string[]> =>
    Object.values(linesOf(await open(), title, 'state-timeline')).map((points) => points.at(-1)!.text);
  await expect.poll(() => bands('Root causes'), polling).toEqual(expect.arrayContaining(['active', 'running']));
  const findings = await bands('Warnings and failed checks');
  expect(findings).toEqual(expect.arrayContaining([expect.stringMatching(/^(warning|failed)$/), 'running']));
});

it('the run dashboard draws a run at the resolution of the scrapes, and keeps its summary afterwards', async () => {
  const cluster = await startCluster(etcd37, 1);
  const [listen, out] = [`127.0.0.1:${await freePort()}`, mkdtempSync(join(tmpdir(), 'qb-dashboards-'))];
  onTestFinished(() => rmSync(out, { recursive: true }));
  const open = await monitor({ etcd: cluster.members.map(hostOf), bench: [listen] });
  const phase = '{ name: load, arrival: { model: open, rate: 40 }, duration: 1h, mix: [op: put] }';
  const stop = startBench(
    ['run', '-', '--endpoints', cluster.endpoints, '--out', out, '--metrics-listen', listen],
    `{ name: small, clients: 10, keys: { count: 100 }, phases: [${phase}] }`,
  );
  const completed = async () => linesOf(await open('benchmark-run.json'), 'Load generator: request rate')['completed'];
  await expect.poll(async () => (await completed())?.length ?? 0, polling).toBeGreaterThanOrEqual(8);
  const running = await open('benchmark-run.json');
  expect(running.panels.filter(({ message }) => message !== undefined)).toEqual([]);

  await stop();
  const stoppedMs = Date.now();
  await expect.poll(async () => Date.now() - (await completed())!.at(-1)!.ms, polling).toBeGreaterThan(8_000);
  const points = (await completed())!;
  expect(points[1]!.ms - points[0]!.ms).toBe(2_000);
  expect(points.at(-1)!.ms).toBeLessThan(stoppedMs + 4_000);
  expect(points.filter(({ value }) => Math.abs(value - 40) < 4).length).toBeGreaterThan(0);
  expect(statsOf(await open('benchmark-run.json'), 'Run', 'Error rate so far', 'Latency p99 so far')).toEqual([
    expect.stringMatching(/^small against \S/),
    '0%',
    expect.stringMatching(/^[\d.]+ [µm]?s$/),
  ]);
});
