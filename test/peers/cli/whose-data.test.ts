/**
 * Three real etcd members are killed under load. When they are recovered as bench advises, the cluster must have every
 * write that was acknowledged.
 *
 * With KILLS=50 this is repeated 50 times. Each time the best directory is also started with a plain
 * --force-new-cluster, to count how many writes that loses.
 */
import { setMaxListeners } from 'node:events';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { bench, start } from '../../tools/bench.ts';
import { cases } from '../../tools/cases.ts';
import type { Etcd } from '../../tools/etcd.ts';
import { etcd34, etcd35, etcd35Late, etcd36, etcd36Late, etcd37, type Release } from '../../tools/releases.ts';
import { Site } from '../../tools/site.ts';

const kills = Number(process.env['KILLS'] ?? 0);
const patiently = { interval: 20, timeout: 60_000 };

function clientOf({ url }: Etcd): Client {
  const channel = { ...defaultChannelSettings, transport: 'wire' } as const;
  return new Client({ endpoints: [parseEndpoint(url)], channel, user: null, timeoutMs: 20_000 });
}

/** Writes until `count` puts are acknowledged, and kills the members `gapMs` after each other. Returns the acknowledged keys. */
async function killUnderLoad(site: Site, count: number, gapMs: number): Promise<readonly string[]> {
  const members = [...site.members];
  const clients = members.map(clientOf);
  const [acknowledged, end] = [[] as string[], new AbortController()];
  setMaxListeners(0, end.signal);
  const writers = Array.from({ length: 48 }, async (_, writer) => {
    for (let i = 0; i < 10_000 && !end.signal.aborted; i++) {
      const key = `key-${writer}-${i}`;
      await clients[writer % 3]!.unary(KV.Put, { key: utf8(key), value: new Uint8Array(300) }, { signal: end.signal });
      acknowledged.push(key);
    }
  }).map((writing) => writing.catch(() => null)); // its member is killed
  await vi.waitUntil(() => acknowledged.length >= count, patiently);
  await Promise.all(members.map((member, i) => sleep(i * gapMs).then(() => member.kill())));
  end.abort();
  await Promise.all([...writers, ...clients.map((client) => client.close())]);
  return acknowledged;
}

async function missingAt(member: Etcd, acknowledged: readonly string[]): Promise<readonly string[]> {
  const client = clientOf(member);
  const all = { key: utf8('key-'), range_end: utf8('key.'), keys_only: true };
  const { kvs } = await client.unary(KV.Range, all).finally(() => client.close());
  const keys = new Set(kvs.map(({ key }) => utf8Text(key)));
  return acknowledged.filter((key) => !keys.has(key));
}

async function check(...members: readonly Etcd[]): Promise<CheckVerdict> {
  const { stdout, stderr } = await bench('check', '--json', ...members.flatMap(({ dataDir }) => ['--backup', dataDir]));
  expect(stderr).toBe('');
  return JSON.parse(stdout) as CheckVerdict;
}

/** In the folder of the site, where it leaves its copy. */
async function restore(site: Site, ...words: readonly string[]): Promise<string> {
  const { stdout, stderr, code } = await start(['fix', 'restore', ...words], { cwd: site.folder }).ended;
  expect({ stderr, code }).toEqual({ stderr: '', code: 0 });
  return stdout;
}

async function bestOf(site: Site): Promise<Etcd> {
  const { verdict, table } = await check(...site.members);
  expect(verdict).toBe('PASS');
  const [[, name] = []] = table.rows.toSorted(
    (a, b) => numberIn(b[2]) - numberIn(a[2]) || numberIn(b[3]) - numberIn(a[3]),
  );
  return site.member(name!);
}

function numberIn(cell = ''): number {
  return Number(cell.replaceAll(',', ''));
}

/** Follows the printed steps, after which `member` runs alone. */
async function force(site: Site, member: Etcd, printed: string): Promise<Etcd> {
  expect(await site.follow(printed)).toEqual([member.name]);
  return site.member(member.name);
}

/** Runs `use` and puts the directory back as it was. */
async function aside<T>({ dataDir }: Etcd, use: () => Promise<T>): Promise<T> {
  cpSync(dataDir, `${dataDir}.kept`, { recursive: true });
  try {
    return await use();
  } finally {
    rmSync(dataDir, { recursive: true, force: true });
    cpSync(`${dataDir}.kept`, dataDir, { recursive: true });
    rmSync(`${dataDir}.kept`, { recursive: true });
  }
}

function spoilDatabase({ dataDir }: Etcd): void {
  writeFileSync(join(dataDir, 'member/snap/db'), Buffer.alloc(65_536));
}

const often = ['--snapshot-count=200'];
/** The database is written only with a raft snapshot, so the log has more, however slow this test is. */
const lagging = ['--snapshot-count=500', '--backend-batch-interval=1h'];

async function withSite(release: Release, args: readonly string[], use: (site: Site) => Promise<void>): Promise<void> {
  const site = await Site.start(release, 3, { args });
  await use(site).finally(() => site.close());
}

it.concurrent.for(cases([etcd37], [etcd34, etcd35, etcd37]))(
  'after a crash of an etcd $version cluster, restoring only the member with the best data keeps every acknowledged write',
  (release) =>
    withSite(release, lagging, async (site) => {
      const acknowledged = await killUnderLoad(site, 700, 0);
      const best = await bestOf(site);
      const log = join(best.dataDir, 'member/wal');
      const segment = join(
        log,
        readdirSync(log).find((name) => name.endsWith('.wal'))!,
      );
      const before = readFileSync(segment);
      expect((await check(best)).meaning).toMatch(
        /has the best data: revision [\d,]+, and [\d,]+ more writes? in its WAL$/,
      );
      expect(await restore(site, best.dataDir)).toMatch(/acknowledged writes may be missing[^]*Nothing was changed/i);
      expect(readdirSync(site.folder)).toEqual([]);
      const printed = await restore(site, best.dataDir, '--yes');
      expect(readFileSync(segment).equals(before)).toBe(true);
      expect(await missingAt(await force(site, best, printed), acknowledged)).toEqual([]);
    }),
);

it.concurrent(
  'two intact members of three are started unchanged; a single intact one is restored, and the others join it',
  () =>
    withSite(etcd36, lagging, async (site) => {
      const first = await killUnderLoad(site, 700, 15);
      const [a, b, c] = [...site.members] as [Etcd, Etcd, Etcd];
      await aside(c, async () => {
        spoilDatabase(c);
        expect(await check(a, b, c)).toMatchObject({ verdict: 'WARNING', causes: [{ id: 'directory-whole' }] });
        expect(await restore(site, a.dataDir, b.dataDir, c.dataDir, '--yes')).toMatch(
          /^Start infra[01] [^]* as\sthey\sare/,
        );
      });
      expect(readdirSync(site.folder)).toEqual([]);
      for (const member of await Promise.all([a.restart(), b.restart()])) site.replace(member);
      expect(await missingAt(site.first, first)).toEqual([]);
      expect((await bench('fix', 'restore', a.dataDir, c.dataDir)).stderr).toContain('[directory-in-use]');

      site.replace(await c.restart());
      const acknowledged = await killUnderLoad(site, 1_500, 0);
      const best = await bestOf(site);
      const others = site.members.filter((member) => member !== best);
      for (const member of others) spoilDatabase(member);
      const printed = await restore(site, a.dataDir, b.dataDir, c.dataDir, '--yes');
      expect(printed).toMatch(/prove\sthat\sno\sacknowledged\swrite\sis\smissing/);
      await force(site, best, printed);
      await site.rejoin(printed);
      for (const member of site.members) expect(await missingAt(member, acknowledged)).toEqual([]);
    }),
);

if (kills > 0)
  it(`${kills} kills at different moments lose no acknowledged write`, { timeout: kills * 60_000 }, async () => {
    const releases = [etcd34, etcd35, etcd35Late, etcd36, etcd36Late, etcd37];
    const turn = (i: number): Promise<void> =>
      withSite(releases[i % releases.length]!, Math.random() < 0.5 ? often : [], async (site) => {
        const gapMs = Math.random() < 0.5 ? 0 : Math.random() * 100;
        const acknowledged = await killUnderLoad(site, 200 + Math.random() * 2_000, gapMs);
        const best = await bestOf(site);
        const lostAt = async (members: readonly Etcd[]): Promise<number> => {
          const missing = await missingAt(members[0]!, acknowledged);
          await Promise.all(members.map((member) => member.kill()));
          return missing.length;
        };
        const plain = await aside(best, async () => lostAt([await best.restart(['--force-new-cluster'])]));
        const printed = await restore(site, best.dataDir, '--yes');
        // Without a write in its log alone, it is a restore of the database, which restore.test.ts follows.
        const isForced = printed.includes('The copy is complete');
        const alone = isForced ? await aside(best, async () => lostAt([await force(site, best, printed)])) : null;
        const two = site.members.filter(({ name }) => name !== best.name);
        expect((await check(...two)).meaning).toMatch(/^start .* as they are/);
        const majority = await lostAt(await Promise.all(two.map((member) => member.restart())));
        console.log(
          JSON.stringify({ turn: i, acknowledged: acknowledged.length, isForced, lost: { plain, alone, majority } }),
        );
        expect({ alone, majority }).toEqual({ alone: isForced ? 0 : null, majority: 0 });
      });
    await Promise.all(
      [0, 1, 2].map(async (lane) => {
        for (let i = lane; i < kills; i += 3) await turn(i);
      }),
    );
  });

it("a directory from before a restore is never preferred, and the new revision exceeds a running member's", async () => {
  const site = await Site.start(etcd37, 1);
  try {
    const revision = async (): Promise<number> =>
      Number(/"revision":(\d+)/.exec(await site.etcdctl('get x -w json'))![1]);
    const copy = async (name: string): Promise<string> => {
      await site.first.stop(true);
      cpSync(join(site.first.dataDir, 'member'), join(site.folder, name, 'member'), { recursive: true });
      return join(site.folder, name);
    };
    await site.save();
    const old = await copy('old');
    await site.follow(await restore(site, join(old, 'member/snap/db')));
    await site.etcdctl('put newer x');
    const seen = await revision();
    const newer = await copy('newer');
    for (const path of [newer, old]) {
      rmSync(join(path, 'member/wal'), { recursive: true });
      const { stderr, code } = await start(['fix', 'restore', old, newer]).ended;
      expect([code, stderr]).toEqual([2, expect.stringContaining('belong to different clusters')]);
    }
    await site.restart();
    await site.follow(
      await restore(site, join(old, 'member/snap/db'), '--endpoints', site.first.url, '--confirm', 'data-loss'),
    );
    expect(await revision()).toBeGreaterThan(seen);
  } finally {
    await site.close();
  }
});
