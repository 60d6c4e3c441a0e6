/**
 * Tests what bench reads about the past week of a cluster from a real Prometheus. The data is imported as if it had
 * been scraped.
 */
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { gatherHistory } from '../../../src/collect/cluster-history.ts';
import { Prometheus as Client } from '../../../src/collect/prometheus/client.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { healthy } from '../../checks/cluster-cases.ts';
import { bench } from '../../tools/bench.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { type Prometheus, startPrometheusWith } from '../../tools/prometheus.ts';

const [stepSeconds, steps] = [1_800, 7 * 24 * 2];
const mib = 1024 ** 2;

/** One scraped target. Values are by the hours since a week ago; null where it was not scraped. */
interface Past {
  readonly labels: string;
  readonly id: (hour: number) => string;
  readonly bytes?: (hour: number) => number | null;
  readonly revision?: (hour: number) => number | null;
  readonly startedAtSeconds?: number;
}

const { metrics } = healthy.members[0]!;
const { startedAtSeconds } = metrics.value!;

/** Each cluster has the same instances, as when several data centers share a Prometheus. */
const clusters: Readonly<Record<string, readonly Past[]>> = {
  steady: [
    { labels: 'instance="db-1",job="etcd"', id: () => 'a1', bytes: (hour) => 500 * mib + hour * 10 * mib },
    { labels: 'instance="db-1",job="again"', id: () => 'a1', bytes: (hour) => 500 * mib + hour * 10 * mib },
  ],
  joined: [
    { labels: 'instance="db-1"', id: () => 'b1', bytes: () => 9_000 * mib, revision: (hour) => 5_000_000 + hour },
    {
      labels: 'instance="db-2"',
      id: (hour) => (hour < 140 ? 'dead' : 'b2'),
      bytes: (hour) => (hour < 140 ? 1 : 9_000) * mib,
      revision: (hour) => (hour < 140 ? 9_000_000 : hour < 141 ? 1 : 5_000_000 + hour),
    },
  ],
  stepped: [
    {
      labels: 'instance="db-1"',
      id: () => 'c1',
      bytes: (hour) => (hour === 50 ? 0 : hour < 90 ? 400 * mib : 1_900 * mib + (hour % 2) * mib),
      revision: (hour) => (hour === 50 ? 0 : 1_000 + hour),
    },
  ],
  restored: ['d1', 'd2', 'd3'].map((id, i) => ({
    labels: `instance="db-${i}"`,
    id: (hour) => (hour < 120 ? `old-${id}` : id),
    revision: (hour) => (hour < 118 ? 600_000 + 100 * hour : hour < 120 ? null : 500_000 + 9_000 * (hour - 120)),
  })),
  default: [{ labels: 'instance="db-1"', id: () => 'f1', startedAtSeconds: startedAtSeconds!, bytes: () => 70 * mib }],
  namesake: [
    { labels: 'instance="db-1"', id: () => 'f1', startedAtSeconds: 1, bytes: (hour) => (1 + hour) * 90 * mib },
  ],
  young: [{ labels: 'instance="db-1"', id: () => 'e1', bytes: (hour) => (hour < 160 ? null : hour * 900 * mib) }],
};

function pastOf(endSeconds: number): string {
  const lines = Object.entries(clusters).flatMap(([name, targets]) =>
    targets.flatMap(({ labels, id, bytes, revision, startedAtSeconds = null }) =>
      Array.from({ length: steps + 1 }, (_, step) => {
        const hour = (step * stepSeconds) / 3_600;
        const own = `cluster="${name}",${labels}`;
        const at = endSeconds - (steps - step) * stepSeconds;
        const values = [
          ['etcd_mvcc_db_total_size_in_use_in_bytes', bytes?.(hour) ?? null],
          ['etcd_debugging_mvcc_current_revision', revision?.(hour) ?? null],
          ['process_start_time_seconds', startedAtSeconds],
        ] as const;
        const known = values.flatMap(([metric, value]) => (value === null ? [] : [`${metric}{${own}} ${value} ${at}`]));
        return [`etcd_server_id{${own},server_id="${id(hour)}"} 1 ${at}`, ...known];
      }).flat(),
    ),
  );
  return `${lines.join('\n')}\n# EOF\n`;
}

let etcd: Etcd;
let prometheus: Prometheus;
let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-history-'));
  etcd = await startEtcd();
  prometheus = await startPrometheusWith(scraping(etcd), pastOf(Math.floor(Date.now() / 1e3)));
});
afterAll(async () => {
  await Promise.all([etcd.stop(), prometheus.stop()]);
  await rm(folder, { recursive: true });
});

function scraping({ url }: Etcd): object {
  const target = { targets: [url.replace('http://', '')] };
  return {
    scrape_configs: [{ job_name: 'etcd', scrape_interval: '1s', scrape_timeout: '1s', static_configs: [target] }],
  };
}

it.each<readonly [string, readonly string[], number | null, object]>([
  ['grows is 240 MiB per day', ['a1'], 240, { growthHours: 168, revisionFall: null }],
  ['got a new member yesterday is zero', ['b1', 'b2'], 0, { growthHours: 168, revisionFall: null }],
  ['had a restart and a single large import is zero', ['c1'], 0, { revisionFall: null }],
  ['was restored is unknown', ['d1', 'd2', 'd3'], null, { revisionFall: { from: 611_700, to: 500_000 } }],
  ['shares its default member IDs with another cluster is zero', ['f1'], 0, {}],
  ['is younger than a day is unknown', ['e1'], null, { growthHours: null }],
])('from Prometheus history, the database growth of a cluster that %s', async (_, ids, mibPerDay, expected) => {
  const members = ids.map((id) => ({ id, name: id, metrics }));
  const history = await gatherHistory(new Client(prometheus.url), members);
  expect(history).toMatchObject({ failed: {}, ...expected });
  expect(history.bytesPerDay === null ? null : Math.round(history.bytesPerDay / mib)).toBe(mibPerDay);
});

async function checked(...args: readonly string[]): Promise<CheckVerdict> {
  const { stdout, stderr, code } = await bench('check', '--json', '--endpoints', etcd.url, ...args);
  expect(stderr).toBe('');
  const verdict = JSON.parse(stdout) as CheckVerdict;
  expect(code).toBe(verdict.exitCode);
  return verdict;
}

function etcdctl(...words: readonly string[]): string {
  const env = { ...process.env, ETCDCTL_API: '3' };
  return execFileSync('etcdctl', [`--endpoints=${etcd.url}`, ...words], { stdio: 'pipe', env }).toString();
}

it("a revision that went backwards is reported from Prometheus's data, and from a newer backup", async () => {
  const [older, newer] = [join(folder, 'older.db'), join(folder, 'newer.db')];
  etcdctl('snapshot', 'save', older);
  for (let i = 0; i < 9; i++) etcdctl('put', 'key', String(i));
  etcdctl('snapshot', 'save', newer);
  await expect.poll(() => prometheus.query('etcd_debugging_mvcc_current_revision{job="etcd"}')).toBe(10);
  await etcd.stop(true);
  await rm(etcd.dataDir, { recursive: true });
  const place = [`--data-dir=${etcd.dataDir}`, `--initial-advertise-peer-urls=${etcd.peerUrl}`];
  etcdctl(
    'snapshot',
    'restore',
    older,
    `--name=${etcd.name}`,
    `--initial-cluster=${etcd.name}=${etcd.peerUrl}`,
    ...place,
  );
  etcd = await etcd.restart();
  etcdctl('put', 'key', 'after'); // revision 2: while it starts, a member reports 1
  await expect.poll(() => prometheus.query('etcd_debugging_mvcc_current_revision{job="etcd"}')).toBe(2);
  const { causes, findings } = await checked('--prometheus', prometheus.url, '--backup', newer);
  expect(causes[0]?.words).toMatch(/^the revision went back from 10 to 2, seen at .*: the cluster was restored/);
  expect(findings.find(({ id }) => id === 'backup-revision')).toMatchObject({
    status: 'warn',
    evidence: expect.stringMatching(/newer\.db is 8 revisions ahead/) as unknown,
  });
});

it("a query that exceeds Prometheus's sample limit affects only its own check", async () => {
  const strict = await startPrometheusWith(scraping(etcd), '', ['--query.max-samples=10']);
  const [id] = etcdctl('member', 'list').split(',');
  await expect.poll(() => strict.query('count_over_time(etcd_server_id[1m])')).toBeGreaterThan(1); // a rate needs two
  const { failed } = await gatherHistory(new Client(strict.url), [{ id: id!, name: 'infra0', metrics }]);
  await strict.stop();
  expect(failed['worst-hour-disk']).toMatch(/^HTTP 422, query processing would load too many samples/);
  expect(failed).not.toHaveProperty('prometheus');
});

it('an unreachable Prometheus is a warning, and the cluster is still checked', async () => {
  const { findings } = await checked('--prometheus', `http://127.0.0.1:${await freePort()}`);
  const of = (id: string) => findings.find((finding) => finding.id === id);
  expect(of('leader')?.status).toBe('pass');
  expect(of('prometheus')).toMatchObject({
    status: 'warn',
    evidence: expect.stringContaining('cannot be queried: connect ECONNREFUSED') as unknown,
  });
});
