/**
 * Two of three members lose their disks, and form a new, empty cluster with the same ids. Only the third member has the
 * data, but the other two have quorum. bench must never advise removing that member, and the printed recovery steps
 * must give its keys to all members.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { bench, type Ended, start } from '../../tools/bench.ts';
import { cases } from '../../tools/cases.ts';
import { settled } from '../../tools/cluster.ts';
import type { Etcd } from '../../tools/etcd.ts';
import { etcd35, etcd37 } from '../../tools/releases.ts';
import { restoring, Site } from '../../tools/site.ts';

const keysOf = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, i) => `${prefix}-${i}`);
const old = keysOf('old', 30);

async function put(member: Etcd, keys: readonly string[]): Promise<void> {
  const endpoints = [parseEndpoint(member.url)];
  const client = new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs: 10_000 });
  for (const key of keys) await client.unary(KV.Put, { key: utf8(key) });
  await client.close();
}

interface Scene {
  readonly site: Site;
  readonly keeper: Etcd;
  readonly others: readonly Etcd[];
  readonly access: readonly string[];
}

/** All that the product says about it, and does. */
async function expectKept({ site, keeper, access }: Scene, first: RegExp): Promise<CheckVerdict> {
  const look = async (): Promise<CheckVerdict> =>
    JSON.parse((await bench('check', '--json', ...access)).stdout) as CheckVerdict;
  const verdict = await settled(look, ({ causes }) => causes.some(({ words }) => first.test(words)));
  expect(verdict.causes.map(({ words }) => words).join('\n')).toMatch(first);
  const said = verdict.findings.flatMap(({ remedy, commands }) => [remedy ?? '', ...commands]).join('\n');
  expect(said).not.toMatch(/member remove|fix replace|move away|descriptor/);
  const refused = await start(['fix', 'replace', keeper.name, ...access, '--yes'], { cwd: site.folder }).ended;
  expect(refused).toMatchObject({ code: 2, stdout: '' });
  expect(refused.stderr).toContain('[no-data-majority]');
  expect(refused.stderr).not.toMatch(/fix replace/);
  return verdict;
}

/** Saves what is printed, and restores all members from the one with the old keys. Returns the files, by member. */
async function follow({ site, keeper }: Scene, { findings }: CheckVerdict): Promise<ReadonlyMap<string, string>> {
  const { commands } = findings.find(({ id }) => id === 'corruption')!;
  const files = new Map<string, string>();
  for (const line of commands) {
    const [, file, name] = /snapshot save ((\w+)-\d+\.db)/.exec(line) ?? [];
    if (file === undefined) continue;
    await site.shell(line.replace('USER=root ', 'USER=root:secret '));
    files.set(name!, join(site.folder, file));
  }
  const [, list] = /^bench fix restore SNAPSHOT (--initial-cluster=\S+)$/.exec(commands.at(-1)!)!;
  await site.follow(await restoring(files.get(keeper.name)!, list!));
  return files;
}

async function withLostDisks(
  { release, keeper: kept, users, updates = [] }: Case,
  use: (scene: Scene, returning: () => Promise<void>) => Promise<void>,
): Promise<void> {
  // A member that comes back answers nobody until the log of the others is longer than its own.
  const args = ['--election-timeout=3000', '--bcrypt-cost=4'];
  const site = await Site.start(release, 3, { args, startTimeoutMs: 90_000 });
  try {
    const members = [...site.members];
    const keeper = site.member(kept);
    const others = members.filter((member) => member !== keeper);
    await put(members[0]!, [...old, ...updates]);
    const login = ['user add root:secret', 'user grant-role root root', 'auth enable'];
    for (const words of users ? login : []) await site.etcdctl(words);
    await Promise.all(members.map((member) => member.kill()));
    for (const { dataDir } of others) rmSync(dataDir, { recursive: true });
    // Only one of the two campaigns. After a split vote their term would be higher than the keeper's, which then never catches up.
    const patient = ['--election-timeout=6000', '--initial-election-tick-advance=false'];
    for (const again of await Promise.all(others.map((member, i) => member.restart(i === 0 ? [] : patient))))
      site.replace(again);
    const urls = members.map(({ url }) => url).join();
    const access = ['--endpoints', urls, ...(users ? ['--user', 'root:secret'] : [])];
    const back = async (): Promise<void> => site.replace(await keeper.restart());
    await use({ site, keeper, others, access }, back);
  } finally {
    await site.close();
  }
}

interface Case {
  readonly release: typeof etcd35;
  /** The only one that has the data. */
  readonly keeper: string;
  readonly users: boolean;
  readonly updates?: readonly string[];
}

describe.concurrent('bench never advises removing the only member that has the data', () => {
  it.each<Case>([
    ...cases([], [{ release: etcd35, keeper: 'infra0', users: false }]),
    { release: etcd35, keeper: 'infra2', users: true },
  ])(
    'on etcd $release.version, when that member returns after its peers have restarted empty (authentication enabled: $users)',
    async (given) => {
      await withLostDisks(given, async (scene, back) => {
        const { site, others, keeper, access } = scene;
        await put(others[0]!, ['new-first']);
        const returning = back();
        await expectKept(scene, new RegExp(`^${keeper.name} serves no clients, and its data differs from that of`));

        await put(others[0]!, keysOf('new', 60));
        await returning;
        const names = others.map(({ name }) => name).join(' and ');
        const verdict = await expectKept(
          scene,
          new RegExp(
            `^The data of ${names} differs from that of ${keeper.name}: 30 keys are newer or only on ${keeper.name}, and \\d+ keys? (is|are) newer or only on`,
            'i',
          ),
        );
        const files = await follow(scene, verdict);
        const user = given.users ? '--user=root:secret' : '';
        expect(await site.keys(user)).toEqual(expect.arrayContaining(old));
        expect((await bench('check', '--all', ...access)).stdout).not.toMatch(/(fail|warn) +corruption/);
        const rest = await bench('check', '--backup', files.get(others[0]!.name)!);
        expect(rest.stdout).toMatch(/revision\s+\d+/);
      });
    },
  );

  it('when the others have the same keys, but lack its updates', async () => {
    const given = { release: etcd35, keeper: 'infra0', users: false, updates: old.slice(0, 3) };
    await withLostDisks(given, async (scene, back) => {
      await put(scene.others[0]!, [...old, ...Array<string>(30).fill(old.at(-1)!)]);
      await back();
      await expectKept(scene, /3 keys are newer or only on infra0/);
    });
  });

  it.each<Case>([{ release: etcd37, keeper: 'infra1', users: false }])(
    'on etcd $release.version, when that member returns after its emptied peers have accepted one write',
    async (given) => {
      await withLostDisks(given, async (scene, back) => {
        const { site, others } = scene;
        await put(others[0]!, ['new-first']);
        await back();
        const verdict = await expectKept(scene, new RegExp(`differs from that of .*1 key is newer or only on`));
        await follow(scene, verdict);
        expect(await site.keys()).toEqual(expect.arrayContaining(old));
      });
    },
  );
});

it('the only member with the data is not replaced without a confirmation while it is down', async () => {
  await withLostDisks({ release: etcd37, keeper: 'infra0', users: false }, async ({ site, keeper, others, access }) => {
    await put(others[0]!, ['new-first']);
    const refused = await start(['fix', 'replace', keeper.name, ...access, '--yes'], { cwd: site.folder }).ended;
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('--confirm no-newer-data') as string });
    const { findings } = JSON.parse((await bench('check', '--json', ...access)).stdout) as CheckVerdict;
    expect(findings.find(({ id }) => id === 'membership')!.evidence).toContain('infra0 has not joined since');
    const advice = findings.flatMap(({ remedy, commands }) => [remedy ?? '', ...commands]).join('\n');
    expect(advice).toContain('bench fix restore DATA-DIR');
    expect(advice.split('Type no-newer-data')[0]).not.toMatch(/member remove|fix replace|move away/);
  });
});

it('bench fix replace saves a snapshot of a responding member before it replaces that member', async () => {
  const site = await Site.start(etcd35, 3, { args: ['--election-timeout=3000'] });
  try {
    const [infra0, , infra2] = [...site.members];
    await put(infra0!, old);
    const running = start(['fix', 'replace', infra2!.name, '--endpoints', infra0!.url, '--yes'], { cwd: site.folder });
    let shown = '';
    running.child.stdout!.on('data', (chunk: Buffer) => (shown += chunk.toString()));
    while (!/^\d\. added/m.test(shown) && running.child.exitCode === null) await pause(100);
    running.child.kill('SIGKILL');
    const ended: Ended = await running.ended;
    const [, file] = /saved as\s+(\S+\.db)/.exec(ended.stdout)!;
    const { stdout } = await bench('check', '--backup', file!, '--contents', '--json');
    expect((JSON.parse(stdout) as CheckVerdict).contents?.prefixes[0]?.keys).toBe(old.length);
  } finally {
    await site.close();
  }
});
