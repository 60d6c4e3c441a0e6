/**
 * Upgrade rehearsals with real etcd versions. A full run adds each known upgrade fault, before and after its
 * workaround.
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cp, mkdir, readdir, readFile, stat, symlink } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { bench, judged, main, onlyRun, resultsFolder, serversBelow } from '../../tools/bench.ts';
import { isFullRun } from '../../tools/cases.ts';
import { eventually } from '../../tools/cluster.ts';
import { rehearse, type RehearsalPlan, stagesDone, startRehearsal } from '../../tools/rehearsal.ts';
import { etcd35, etcd35Late, etcd36, etcd36Late } from '../../tools/releases.ts';
import type { RollingCluster } from '../../tools/rolling-cluster.ts';
import { promotedLearners, upgradeFaults, usersOf34 } from '../../tools/upgrade-faults.ts';

const noNetwork = ['--map-root-user', '--net'];
const execute = promisify(execFile);
/** Each restart takes seconds on a busy machine. */
const wholeMs = 400_000;

async function newFolder(): Promise<string> {
  const folder = await resultsFolder();
  onTestFinished(() => folder.remove());
  return folder.path;
}

const inOneLine = (text: string): string => text.replace(/\s+/g, ' ');

it(
  '--to adds an upgrade, watchers and leases to any workload, and the load lasts as long as the upgrade',
  { timeout: wholeMs },
  async () => {
    const out = await newFolder();
    const load = ['s', '--rate=20', '--clients=6', '--set=phases[1].duration=1s', '--set=phases[0].duration=100ms'];
    const { code, stdout, stderr } = await bench('run', ...load, '--target=embedded', '--to=embedded', `--out=${out}`);
    expect([...judged.values()], stderr).toContain(code);
    const told = inOneLine(stdout);
    expect(told).toContain(
      'No acknowledged write was lost. Reads and writes are linearizable. No watcher missed an event.',
    );
    expect(told).toContain('No lease expired early. All members have the same data. Writes stopped for up to');
    expect(told).toContain(
      'Rollback to bench node (old) works, both while one member still runs that version and after all',
    );
    expect(told).not.toContain('finished before the rehearsal');
    expect(stderr.match(/(follower|leader) switches to bench node \(new\)/g)).toHaveLength(4);
    const run = await onlyRun(out);
    expect(await readFile(join(run, 'report.html'), 'utf8')).toContain('No lease expires early');
    expect((await bench('report', run)).stdout).toContain('all back to bench node');
    expect(serversBelow(out)).toEqual([]);
  },
);

it(
  "a rehearsal runs copies of members that have other hosts' addresses and names, with TLS and authentication",
  { timeout: wholeMs },
  async () => {
    const [folder, out] = [await newFolder(), await newFolder()];
    const cluster = await usersOf34.make();
    onTestFinished(() => cluster.close());
    await cluster.etcdctl(['snapshot', 'save', join(folder, 'db')]);
    await cluster.close();
    const urls = { a: 'https://192.0.2.5:2380', b: 'https://etcd-b.test:2380', c: 'https://etcd-c.test:2380' };
    const all = `--initial-cluster=${Object.entries(urls)
      .map((pair) => pair.join('='))
      .join()}`;
    for (const [name, url] of Object.entries(urls)) {
      const member = [`--name=${name}`, `--data-dir=${join(folder, name)}`, `--initial-advertise-peer-urls=${url}`];
      await execute('unshare', [
        ...noNetwork,
        etcd36.etcdutl,
        'snapshot',
        'restore',
        join(folder, 'db'),
        all,
        ...member,
      ]);
    }
    const data = Object.fromEntries(Object.keys(urls).map((name) => [name, join(folder, name)]));
    // If bench failed to keep the copies in, they would still find no network.
    const program = ['unshare', ...noNetwork, process.execPath, main];
    const rehearsed = await rehearse({ from: etcd35Late, to: etcd36Late, data, out }, { program });
    expect(stagesDone(rehearsed), rehearsed.cause).toEqual([
      'first-start',
      'before',
      'upgrade',
      'return',
      'restart',
      'downgrade',
    ]);
    const checks = ['new-release', 'way-back', 'equal-data', 'leases', 'lost-writes', 'one-order'];
    expect(rehearsed.answers).toMatchObject(Object.fromEntries(checks.map((id) => [id, 'pass'])));
    expect((await readdir(rehearsed.directory)).filter((name) => !/\.(log|json|html)$/.test(name))).toEqual([]);
  },
);

describe('an upgrade rehearsal on copied data directories of learners that etcd 3.5.1 has promoted', () => {
  let cluster: RollingCluster;
  let plan: RehearsalPlan & { readonly data: Readonly<Record<string, string>> };
  let whileRunning: Awaited<ReturnType<typeof bench>>;
  const older = (name: string): string => join(cluster.folder, `older-${name}`);
  const refusal = async (other: Partial<RehearsalPlan>, env = process.env): Promise<string> => {
    const { code, stderr } = await startRehearsal({ ...plan, ...other }, { env }).ended;
    expect(code, stderr).toBe(2);
    return stderr;
  };

  beforeAll(async () => {
    cluster = await promotedLearners.make();
    const data = Object.fromEntries(cluster.members.map(({ name, dataDir }) => [name, dataDir]));
    plan = { from: etcd35, to: etcd36Late, data, out: join(cluster.folder, 'results') };
    whileRunning = await startRehearsal(plan).ended;
    await cluster.stopAll();
    for (const [name, directory] of Object.entries(data)) await cp(directory, older(name), { recursive: true });
    await cluster.startAll();
    await eventually(() => cluster.etcdctl(['put', 'later', 'value']));
    await cluster.stopAll();
  }, wholeMs);
  afterAll(() => cluster.close());

  async function contentOf(directory: string): Promise<string> {
    const hash = createHash('sha256');
    for (const name of (await readdir(directory, { recursive: true })).sort()) {
      const file = await stat(join(directory, name));
      hash
        .update(`${name} ${file.mtimeMs} ${file.mode}`)
        .update(file.isFile() ? await readFile(join(directory, name)) : '');
    }
    return hash.digest('hex');
  }

  it('fails with the fatal error, cause and workaround, contacts no real peer, and leaves the copies unchanged', async () => {
    let calls = 0;
    for (const { peerUrl } of cluster.members) {
      const listener = createServer((socket) => void (calls++, socket.destroy()));
      await once(listener.listen(Number(new URL(peerUrl).port), '127.0.0.1'), 'listening');
      onTestFinished(() => void listener.close());
    }
    const contents = (): Promise<string[]> => Promise.all(Object.values(plan.data).map(contentOf));
    const before = await contents();
    const linked = join(cluster.folder, 'linked');
    await mkdir(linked);
    await symlink(join(plan.data['infra1']!, 'member'), join(linked, 'member'));
    const { code, stdout } = await startRehearsal({ ...plan, data: { ...plan.data, infra1: linked } }).ended;
    expect(inOneLine(stdout)).toMatch(
      /^FAIL .* Promoted members are still stored as learners: .* infra1 terminated with exit code 1 at its first start with 3\.6\.17: "membership: too many learner members in cluster"\. The member starts again with its previous version\. .*3\.5\.26/,
    );
    expect({ code, calls, contents: await contents() }).toEqual({ code: 1, calls: 0, contents: before });
  });

  it('with a single copy shows only whether that member starts, and contacts no real peer', async () => {
    let calls = 0;
    const listener = createServer((socket) => void (calls++, socket.destroy()));
    await once(listener.listen(Number(new URL(cluster.member('infra1').peerUrl).port), '127.0.0.1'), 'listening');
    onTestFinished(() => void listener.close());
    const rehearsed = await rehearse({ ...plan, to: etcd35Late, data: { infra2: plan.data['infra2']! } });
    expect(rehearsed).toMatchObject({ verdict: 'INCONCLUSIVE', data: 'one-copy' });
    expect([stagesDone(rehearsed), calls]).toEqual([['first-start'], 0]);
  });

  it('is rejected while a running etcd uses the directories', () => {
    expect(whileRunning).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('a running etcd is using it') as string,
    });
  });

  it('is rejected if a quorum of the copies was taken at an earlier time', async () => {
    const data = { ...plan.data, infra1: older('infra1'), infra2: older('infra2') };
    expect(await refusal({ data })).toMatch(
      /taken at different times.*infra1 lacks \d+ of the entries that infra3 has/,
    );
  });

  it('is rejected if a member is missing or duplicated, or if the results would be written into a copy', async () => {
    const { infra1 = '', infra2 = '' } = plan.data;
    expect(await refusal({ data: { infra1, infra2 } })).toContain('the cluster also has 1 member at http://127.0.0.1:');
    expect(await refusal({ data: { infra1, again: older('infra1') } })).toContain('belong to the same member');
    expect(await refusal({ out: join(infra1, 'results') })).toContain(
      'the results would be written into this directory',
    );
    expect(await refusal({ data: { infra1: cluster.folder } })).toContain('it has no member/snap/db');
  });

  it('is rejected if no network namespace can be created', async () => {
    expect(await refusal({}, { ...process.env, PATH: cluster.folder })).toMatch(
      /needs a network namespace.*unshare is not installed/,
    );
    expect(await refusal({}, { ...process.env, BENCH_LEFT_NAMESPACES: 'a,b' })).toContain('is not in a new namespace');
  });
});

const usageErrors = [
  { words: ['upgrade'], says: 'add --to /path' },
  { words: ['leader-loss', '--to=etcd'], says: '"do: kill" cannot be used in an upgrade' },
  { words: ['s', '--data=a=b'], says: '--data applies only to an upgrade rehearsal' },
  { words: ['s', '--to=etcd', '--endpoints=127.0.0.1:1'], says: '--to applies only to servers that bench starts' },
  { words: ['upgrade', `--to=${process.execPath}`], says: 'does not contain an etcd 3 version' },
  { words: ['upgrade', `--target=etcd@${etcd35.etcd}`, '--to=etcd'], says: 'is 3.4.23, which is older than 3.5.1' },
];
for (const { words, says } of usageErrors)
  it(`bench run ${words.join(' ')} exits with a usage error that says: ${says}`, async () => {
    const { code, stderr } = await bench('run', ...words, `--out=${await newFolder()}`);
    expect([code, stderr]).toEqual([2, expect.stringContaining(says)]);
  });

const causes = [
  'reverted-learners',
  'former-members',
  'old-peer-urls',
  'old-api-entry',
  'old-entry',
  'old-api',
  'lost-passwords',
];

if (isFullRun)
  describe.each(upgradeFaults)('the known etcd upgrade failure that is caused by $name', (fault) => {
    it('is found by an upgrade rehearsal, and is gone after its workaround', { timeout: wholeMs }, async () => {
      const [cluster, out] = [await fault.make(), await newFolder()];
      onTestFinished(() => cluster.close());
      const found = await rehearse({ from: fault.from, to: fault.to, data: await cluster.stopAll(), out });
      expect(found).toMatchObject({ verdict: 'FAIL', causes: [{ id: causes[fault.row - 1] }] });
      await cluster.startAll();
      if (fault === usersOf34) await cluster.etcdctl(['auth', 'disable']).then(() => (cluster.user = null));
      else await fault.mend(cluster);
      const from = fault === usersOf34 ? fault.from : fault.mended;
      const gone = await rehearse({ from, to: fault.to, data: await cluster.stopAll(), out });
      expect(gone.answers, gone.cause).toMatchObject({
        'new-release': 'pass',
        'way-back': 'pass',
        'lost-writes': 'pass',
      });
    });
  });
