/** Tests the search for obstacles that would keep etcd from starting, on real directories. */
import { chmod, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type Account, isMissing, permits, read } from '../../src/collect/file-access.ts';
import { localHost } from '../../src/collect/host.ts';
import { findObstacles, type Obstacle } from '../../src/collect/obstacles.ts';
import { syslogLinesOf } from '../../src/collect/other-logs.ts';

async function directoryWith(files: Readonly<Record<string, number>>): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'qb-obstacles-'));
  onTestFinished(() => rm(root, { recursive: true }));
  for (const [name, bytes] of Object.entries(files)) {
    await mkdir(dirname(join(root, 'member', name)), { recursive: true, mode: 0o700 });
    await writeFile(join(root, 'member', name), Buffer.alloc(bytes));
  }
  return root;
}

function obstaclesIn(root: string, account: Account | null = null): Promise<readonly Obstacle[]> {
  const [directory, wal] = [
    { root, below: '' },
    { root, below: 'member/wal' },
  ];
  const data = { directory, wal, joinsExisting: false, isPrepared: false };
  return findObstacles(localHost, { account, mayBeElsewhere: false, tlsFiles: [], data });
}

it.each<[string, Record<string, number>, string[]]>([
  ['a new member', {}, []],
  ['intact data', { 'wal/0.wal': 1, 'snap/1.snap': 1, 'snap/db': 1 }, []],
  ['a database that the WAL can rebuild', { 'wal/0.wal': 1, 'snap/db': 0 }, []],
  ['a first start that failed', { 'snap/db': 16_384 }, []],
  ['an empty database', { 'wal/0.wal': 1, 'snap/1.snap': 1, 'snap/db': 0 }, ['emptyDatabase']],
  ['a missing database', { 'wal/0.wal': 1, 'snap/1.snap': 1 }, ['noDatabase']],
  ['a missing WAL', { 'snap/db': 100_000 }, ['noWal']],
])('the startup obstacles are found for a data directory with %s', async (_, files, kinds) => {
  expect((await obstaclesIn(await directoryWith(files))).map(({ kind }) => kind)).toEqual(kinds);
});

it('a member directory with mode 0700 that another user owns is an obstacle', async () => {
  const root = await directoryWith({ 'snap/db': 1 });
  await chmod(root, 0o777);
  const obstacles = await obstaclesIn(root, { uid: 54_321, groups: [] });
  expect(obstacles).toMatchObject([{ kind: 'dataDenied', path: join(root, 'member'), mode: '0700' }]);
});

it('isMissing does not follow a symlink that a container would resolve differently', async () => {
  const root = await directoryWith({});
  await symlink('/only/in/the/container', join(root, 'link'));
  expect(await isMissing(localHost, { root, below: 'link/a.crt' })).toBe(false);
  expect(await isMissing(localHost, { root, below: 'a.crt' })).toBe(true);
});

it.each<[number, Account, boolean]>([
  [0o600, { uid: 1, groups: [] }, true],
  [0o640, { uid: 3, groups: [2] }, true],
  [0o640, { uid: 3, groups: [] }, false],
  [0o640, { uid: 3, groups: null }, true],
  [0o604, { uid: 3, groups: [2] }, false],
])('permits applies the file mode %d to the account %o', (mode, account, isAllowed) => {
  expect(permits({ uid: 1, gid: 2, mode }, account, read)).toBe(isAllowed);
});

it.each([
  ['Mar  1 10:00:00 node etcd[7]: ready', true],
  ['2026-03-01T10:00:00.1+00:00 node etcd: ready', true],
  ['Mar  1 10:00:00 node systemd[1]: etcd.service: Failed with result', true],
  ['Mar  1 10:00:00 node kubelet[9]: cannot reach etcd: connection refused', false],
])('the syslog filter selects only lines about etcd: %s', (line, isSelected) => {
  expect(syslogLinesOf('etcd.service').test(line)).toBe(isSelected);
});
