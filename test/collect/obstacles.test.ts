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
  ['that is empty does not prevent etcd from starting', {}, []],
  ['with intact data does not prevent etcd from starting', { 'wal/0.wal': 1, 'snap/1.snap': 1, 'snap/db': 1 }, []],
  [
    'with an empty database that the WAL can rebuild does not prevent etcd from starting',
    { 'wal/0.wal': 1, 'snap/db': 0 },
    [],
  ],
  ['left by a failed first start does not prevent etcd from starting', { 'snap/db': 16_384 }, []],
  [
    'with a Raft snapshot and an empty database is reported as preventing startup',
    { 'wal/0.wal': 1, 'snap/1.snap': 1, 'snap/db': 0 },
    ['emptyDatabase'],
  ],
  [
    'with a Raft snapshot and no database is reported as preventing startup',
    { 'wal/0.wal': 1, 'snap/1.snap': 1 },
    ['noDatabase'],
  ],
  ['with a database and no WAL is reported as preventing startup', { 'snap/db': 100_000 }, ['noWal']],
])('a data directory %s', async (_, files, kinds) => {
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

it.each<[string, number, Account, boolean]>([
  ['lets the owner read a file with mode 0600', 0o600, { uid: 1, groups: [] }, true],
  ['lets a group member read a file with mode 0640', 0o640, { uid: 3, groups: [2] }, true],
  ['does not let another user read a file with mode 0640', 0o640, { uid: 3, groups: [] }, false],
  ['assumes that a user with unknown groups can read a file with mode 0640', 0o640, { uid: 3, groups: null }, true],
  ['does not let a group member read a file with mode 0604', 0o604, { uid: 3, groups: [2] }, false],
])('the file permission check %s', (_, mode, account, isAllowed) => {
  expect(permits({ uid: 1, gid: 2, mode }, account, read)).toBe(isAllowed);
});

it.each([
  ['selects', 'Mar  1 10:00:00 node etcd[7]: ready', true],
  ['selects', '2026-03-01T10:00:00.1+00:00 node etcd: ready', true],
  ['selects', 'Mar  1 10:00:00 node systemd[1]: etcd.service: Failed with result', true],
  ['skips', 'Mar  1 10:00:00 node kubelet[9]: cannot reach etcd: connection refused', false],
])('the syslog filter for etcd.service %s the line "%s"', (_, line, isSelected) => {
  expect(syslogLinesOf('etcd.service').test(line)).toBe(isSelected);
});
