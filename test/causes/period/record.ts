/** Runs a cluster through a series of incidents while Prometheus scrapes it. Call it inside new namespaces. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { KV, Maintenance } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { sleep } from '../../../src/base/clock.ts';
import { Prometheus } from '../../../src/collect/prometheus/client.ts';
import { gatherPeriod, type PeriodEvidence } from '../../../src/collect/prometheus/period.ts';
import { findCluster } from '../../../src/collect/prometheus/targets.ts';
import type { Member } from '../../incidents/member.ts';
import { Scene, until } from '../../incidents/scene.ts';
import type { Release } from '../../tools/releases.ts';
import { ServerProcess } from '../../tools/server-process.ts';
import { periodFaults, quotaBytes } from './faults.ts';

/** What really happened. Times are Unix seconds, and members are addresses. */
export interface Truth {
  readonly start: number;
  readonly end: number;
  readonly incidents: readonly { fault: string; members: readonly string[]; start: number; end: number }[];
}

export interface Recording {
  readonly truth: Truth;
  /** One for each scrape interval. */
  readonly evidence: readonly PeriodEvidence[];
}

/** Each interval is a job of its own, so that one recording tests all of them. */
const scrapeIntervals = [1, 5, 15];
const faultMs = 35_000;
const quietMs = 55_000;
const nodeCollectors = ['stat', 'uname', 'vmstat'];

const now = (): number => Math.round(Date.now() / 1e3);

/** Keeps the TSDB in `folder`. */
export async function record(
  folder: string,
  release: Release['version'],
  faults: readonly string[],
): Promise<Recording> {
  const scene = await startCluster(release);
  const prometheus = startPrometheus(folder, scene.members);
  await sleep(5_000);
  const start = now();
  const incidents: Truth['incidents'][number][] = [];
  await sleep(quietMs);
  for (const name of faults) {
    const fault = periodFaults[name]!;
    const leader = await until(() => findLeader(scene));
    const victim = fault.victim === 'leader' ? leader : scene.others(leader)[incidents.length % 2]!;
    const members = (fault.members?.(victim, scene) ?? [victim]).map(({ address }) => address);
    const began = now();
    const [undo] = await Promise.all([fault.inflict(victim, scene), sleep(faultMs)]);
    await undo();
    incidents.push({ fault: name, members, start: began, end: now() });
    await sleep(quietMs);
  }
  const truth = { start, end: now(), incidents };
  const evidence = await Promise.all(scrapeIntervals.map((seconds) => gather(truth, seconds)));
  await prometheus.stop('SIGTERM', 60_000); // it writes the TSDB
  return { truth, evidence };
}

async function gather({ start, end }: Truth, seconds: number): Promise<PeriodEvidence> {
  const prometheus = new Prometheus('http://127.0.0.1:9090');
  const cluster = await findCluster(prometheus, { start, end }, new Map([['job', [`etcd-${seconds}s`]]]));
  return gatherPeriod(prometheus, cluster, { start, end });
}

async function startCluster(release: Release['version']): Promise<Scene> {
  const shape = { release, size: 3, tls: false, users: false, dns: false, naming: 'plain', loaded: false } as const;
  const scene = await Scene.build({ ...shape, seed: 1, faults: [], moment: 'after' });
  for (const member of scene.members) {
    const flags = { 'quota-backend-bytes': `${quotaBytes}`, 'snapshot-count': '10000' };
    await member.restartWith({ flags: { ...flags, 'listen-metrics-urls': `http://${member.address}:2381` } });
    const collectors = nodeCollectors.map((name) => `--collector.${name}`);
    member.runBeside('prometheus-node-exporter', '--collector.disable-defaults', ...collectors);
    await until(() => scene.put('/first'));
    const client = scene.client([member]);
    setInterval(() => {
      scene.put(`/load/${member.name}`, 'x', client).catch(() => {});
      client.unary(KV.Range, { key: utf8('/first') }).catch(() => {});
    }, 300);
  }
  return scene;
}

function startPrometheus(folder: string, members: readonly Member[]): ServerProcess {
  const job = (name: string, seconds: number, port: number): object => ({
    job_name: name,
    scrape_interval: `${seconds}s`,
    static_configs: [{ targets: members.map(({ address }) => `${address}:${port}`) }],
  });
  const jobs = [...scrapeIntervals.map((seconds) => job(`etcd-${seconds}s`, seconds, 2381)), job('node', 5, 9100)];
  const config = join(folder, 'prometheus.yml');
  writeFileSync(config, JSON.stringify({ scrape_configs: jobs }));
  const flags = [`--config.file=${config}`, `--storage.tsdb.path=${join(folder, 'tsdb')}`];
  return new ServerProcess(['prometheus', ...flags, '--web.listen-address=127.0.0.1:9090']);
}

async function findLeader(scene: Scene): Promise<Member> {
  const { leader } = await scene.ask(scene.members, (client) => client.unary(Maintenance.Status, {}));
  const member = scene.members.find(({ id }) => id === leader.toString(16));
  if (member === undefined) throw new Error('the cluster has no leader');
  return member;
}
