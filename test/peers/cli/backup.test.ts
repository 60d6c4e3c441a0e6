/** Tests `bench check --backup` on snapshots from `etcdctl snapshot save`, both intact and corrupt. */
import { execFileSync } from 'node:child_process';
import { copyFile, mkdtemp, readdir, readFile, rm, truncate, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type BackupEvidence, gatherBackup } from '../../../src/collect/backup.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { bench } from '../../tools/bench.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { etcd35 } from '../../tools/releases.ts';

let etcd: Etcd;
let folder: string;
let snapshot: string;

beforeAll(async () => {
  etcd = await startEtcd();
  folder = await mkdtemp(join(tmpdir(), 'qb-backup-'));
  snapshot = join(folder, 'first.db');
  for (let i = 0; i < 40; i++) etcdctl('put', `/registry/events/default/${i}`, 'x'.repeat(2_000));
  for (let i = 0; i < 10; i++) etcdctl('put', '/registry/leases/kube-system/a', String(i));
  etcdctl('compact', '49'); // of the lease it leaves 49, 50 and 51
  etcdctl('del', '--prefix', '/registry/events/default/3'); // 11 of them
  etcdctl('snapshot', 'save', snapshot);
  for (let i = 0; i < 5; i++) etcdctl('put', 'key', String(i));
});

afterAll(async () => {
  await etcd.stop();
  await rm(folder, { recursive: true });
});

function etcdctl(...words: readonly string[]): void {
  execFileSync('etcdctl', [`--endpoints=${etcd.url}`, ...words], {
    stdio: 'pipe',
    env: { ...process.env, ETCDCTL_API: '3' },
  });
}

/** Id -> status and evidence of each finding about the backup. */
async function checked(...args: readonly string[]): Promise<Record<string, string>> {
  const { stdout, stderr, code } = await bench('check', '--json', '--backup', ...args);
  expect(stderr).toBe('');
  const { findings, exitCode } = JSON.parse(stdout) as CheckVerdict;
  expect(code).toBe(exitCode);
  const told = findings.filter(({ id }) => id.startsWith('backup'));
  return Object.fromEntries(
    told.map(({ id, status, evidence }) => [id.slice('backup-'.length), `${status}: ${evidence}`]),
  );
}

it('bench check --backup reports how many revisions an intact snapshot is behind its cluster', async () => {
  expect(await checked(folder, '--endpoints', etcd.url)).toEqual({
    age: `pass: ${snapshot} is 0 minutes old`,
    integrity: expect.stringMatching(/^pass: .* KiB, and its sha256 matches$/) as string,
    revision: 'pass: 5 revisions behind the cluster',
  });
});

it('bench check --backup with --contents reports which prefixes fill a snapshot, without contacting a cluster', async () => {
  const { stdout } = await bench('check', '--json', '--backup', snapshot, '--contents');
  expect((JSON.parse(stdout) as CheckVerdict).contents?.prefixes).toMatchObject([
    { prefix: '/registry/events', keys: 29, revisions: 51 },
    { prefix: '/registry/leases', keys: 1, revisions: 3 },
  ]);
});

it.each<readonly [string, (file: string) => Promise<void>, RegExp]>([
  ['is truncated', (file) => truncate(file, 40_000), /the file is truncated: it has 39\.1 KiB of \d+ KiB$/],
  ['is empty', (file) => truncate(file, 0), /the file is empty$/],
  ['has one byte changed', changeByte, /its SHA-256 checksum does not match/],
  ['is not an etcd database', (file) => writeFile(file, 'x'.repeat(9_000)), /not an etcd database$/],
])('bench check --backup fails a snapshot that %s', async (_, damage, words) => {
  const file = join(folder, 'damaged');
  await copyFile(snapshot, file);
  await damage(file);
  const { integrity } = await checked(file);
  expect(integrity).toMatch(/^fail: .* cannot be restored: /);
  expect(integrity).toMatch(words);
  await rm(file);
});

async function changeByte(file: string): Promise<void> {
  const bytes = await readFile(file);
  bytes[bytes.length / 2 - 16]! ^= 1;
  await writeFile(file, bytes);
}

it.each<readonly [string, string, Partial<BackupEvidence>]>([
  ['gzip', 'gzip -c first.db > a.gz', { unread: null, revision: 52 }],
  ['gzip', 'tar czf a.tgz first.db', { unread: null, revision: 52 }],
  ['zip', 'zip -q a.zip first.db', { unread: null, revision: 52 }],
  ['gzip', 'gzip -c first.db | head -c 2000 > cut.gz', { damage: 'its gzip data is corrupt: unexpected end of file' }],
  ['zstd', 'zstd -q first.db -o a.zst', { unread: 'this compression format is not supported' }],
  [
    'openssl',
    'openssl enc -aes-256-cbc -pbkdf2 -k x -in first.db -out a.enc',
    { unread: 'this compression format is not supported' },
  ],
])('bench check --backup recognizes the %s format of a snapshot made by: %s', async (packing, command, known) => {
  const inside = await mkdtemp(join(folder, 'packed-'));
  await copyFile(snapshot, join(inside, 'first.db'));
  execFileSync('sh', ['-c', command], { cwd: inside });
  await rm(join(inside, 'first.db'));
  const [name] = await readdir(inside);
  expect((await gatherBackup(join(inside, name!))).value).toMatchObject({ packing, ...known });
  await rm(inside, { recursive: true });
});

it('bench check --backup reads the members in snapshots of etcd 3.4 and 3.5, and recognizes an etcd v2 backup', async () => {
  const newer = await startEtcd({ binary: etcd35.etcd });
  const file = join(folder, 'newer');
  execFileSync(etcd35.etcdctl, [`--endpoints=${newer.url}`, 'snapshot', 'save', file], { stdio: 'pipe' });
  const env = { ...process.env, ETCDCTL_API: '2' };
  execFileSync('etcdctl', ['backup', `--data-dir=${etcd.dataDir}`, `--backup-dir=${folder}/v2`], {
    stdio: 'pipe',
    env,
  });
  await newer.stop();
  expect((await gatherBackup(snapshot)).value?.peerUrls).toEqual([etcd.peerUrl]);
  expect((await checked(file, '--endpoints', etcd.url))['revision']).toBe(
    `warn: ${file} is from another cluster: none of its members (${newer.peerUrl}) belongs to this cluster`,
  );
  expect((await gatherBackup(`${folder}/v2`)).value?.damage).toMatch(/looks like an etcd v2 backup$/);
  await Promise.all([rm(file), rm(`${folder}/v2`, { recursive: true })]);
});

it('bench check --backup picks the newest snapshot in a directory, and fails a snapshot that is 8 days old', async () => {
  const weekAgo = Date.now() / 1e3 - 8 * 86_400;
  const old = join(folder, 'old.db');
  await copyFile(snapshot, old);
  await utimes(old, weekAgo, weekAgo);
  expect((await checked(folder))['age']).toMatch(/^pass: .*first\.db is/);
  expect((await checked(old))['age']).toBe(`fail: ${old} is 8 days old`);
});

it('bench check --backup finds the newest snapshot among other files and in subdirectories', async () => {
  const mixed = await mkdtemp(join(folder, 'mixed-'));
  const command = `mkdir night && cp ../first.db . && gzip -c first.db > night/full-1 && tar czf manifests.tar.gz /etc/hostname
    echo '{}' | gzip > delta-1.gz; cp first.db next.db.part; touch -d '2 days ago' first.db; touch -d '1 day ago' night/full-1`;
  execFileSync('sh', ['-c', command], { cwd: mixed, stdio: 'pipe' });
  expect((await gatherBackup(mixed)).value).toMatchObject({ file: join(mixed, 'night/full-1'), revision: 52 });
  await rm(mixed, { recursive: true });
});

it('bench check --backup fails for a directory without a snapshot', async () => {
  const empty = await mkdtemp(join(folder, 'empty-'));
  await writeFile(join(empty, 'notes.txt'), 'none yet');
  expect((await checked(empty))['age']).toBe(`fail: ${empty} contains no snapshot (*.db)`);
});

describe('bench check --upgrade-to without a cluster', () => {
  async function upgrading(to: string, ...args: readonly string[]) {
    const { stdout, stderr, code } = await bench('check', '--json', '--upgrade-to', to, ...args);
    expect(stderr).toBe('');
    const { findings, meaning } = JSON.parse(stdout) as CheckVerdict;
    return { code, meaning, ...Object.fromEntries(findings.map(({ id, status }) => [id, status])) };
  }

  it('passes a 3.4 snapshot for 3.5 but not for 3.6, and names what was not checked', async () => {
    const passed = await upgrading('3.5', '--backup', snapshot);
    expect(passed).toMatchObject({
      code: 0,
      'upgrade-route': 'pass',
      'upgrade-users': 'pass',
      'backup-integrity': 'pass',
    });
    expect(passed.meaning).toMatch(/not checked: cluster health and the configuration .*--endpoints/);
    expect(await upgrading('3.6', '--backup', snapshot)).toMatchObject({
      code: 1,
      'upgrade-route': 'fail',
      'replayed-log': 'skip',
    });
  });

  it('fails a good snapshot if --config has a flag that 3.5 rejects, and the bundle gives the same result', async () => {
    const [script, bundle] = [join(folder, 'start.sh'), join(folder, 'upgrade.tar.gz')];
    await writeFile(script, 'etcd --name a --logger=capnslog\n');
    const failed = await upgrading('3.5', '--backup', snapshot, '--config', script, '--bundle', bundle);
    expect(failed).toMatchObject({ code: 1, 'upgrade-route': 'pass', 'upgrade-settings': 'fail' });
    expect(JSON.parse((await bench('check', bundle, '--json')).stdout)).toMatchObject({ meaning: failed.meaning });
    await Promise.all([rm(script), rm(bundle)]);
  });
});
