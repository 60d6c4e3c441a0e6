import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { crc32c } from '../../../src/base/crc32c.ts';
import { BoltFile } from '../../../src/bolt/bolt-file.ts';
import { type BackendStorage, openStorage } from '../../../src/node/disk/lmdb-storage.ts';
import type { Table } from '../../../src/node/ports.ts';
import { isFullRun } from '../../tools/cases.ts';

let directory: string;
let storage: BackendStorage;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'qb-lmdb-'));
  storage = openStorage(join(directory, 'db'));
});
afterEach(async () => {
  await storage.close();
  rmSync(directory, { recursive: true });
});

type Operation = readonly [table: Table, key: string, value: string | null];

function commit(operations: readonly Operation[]): Promise<Error | null> {
  const transaction = storage.begin();
  for (const [table, key, value] of operations) {
    if (value === null) transaction.delete(table, utf8(key));
    else transaction.put(table, utf8(key), utf8(value));
  }
  return new Promise((resolve) => transaction.commit(resolve));
}

function read(table: Table, key: string): string | null {
  const value = storage.get(table, utf8(key));
  return value === null ? null : utf8Text(value);
}

function scan(table: Table, from = '', to: string | null = null, limit = Infinity): string[] {
  const seen: string[] = [];
  storage.scan(table, utf8(from), to === null ? null : utf8(to), (key, value) => {
    seen.push(`${utf8Text(key)}=${utf8Text(value)}`);
    return seen.length < limit;
  });
  return seen;
}

if (isFullRun)
  it(
    'the LMDB backend measures the commit duration on the disk, excluding delays from a busy event loop',
    { retry: 3 },
    async () => {
      const transaction = storage.begin();
      transaction.put('key', utf8('a'), utf8('1'));
      const took = new Promise<number>((resolve) => transaction.commit((_error, seconds) => resolve(seconds)));
      const busyMs = 500;
      const startMs = performance.now();
      while (performance.now() - startMs < busyMs);
      const seconds = await took;
      expect(seconds).toBeGreaterThan(0);
      expect(seconds).toBeLessThan(busyMs / 1e3);
    },
  );

it('the LMDB backend exports a point-in-time snapshot as an etcd database file, followed by its hash', async () => {
  const many = Array.from({ length: 3_000 }, (_, i): Operation => [
    'key',
    String(i).padStart(17, '0'),
    `${'v'.repeat(700)}${i}`,
  ]);
  await commit([...many, ['meta', 'term', '7']]);
  const image = await storage.openImage();
  await commit([
    ['key', many[0]![1], null],
    ['key', 'later', ''],
  ]);
  const pieces: Uint8Array[] = [];
  for (let piece = await image.next(); piece !== null; piece = await image.next()) pieces.push(piece.slice());
  image.close();
  const [hash, database] = [pieces.pop(), Buffer.concat(pieces)];
  expect(database.length).toBe(image.sizeBytes);
  expect(hash).toEqual(Uint8Array.from(createHash('sha256').update(database).digest()));
  const file = BoltFile.open(database)!;
  expect([...file.records('key')].map(({ key, value }) => [key.toString(), value.toString()])).toEqual(
    many.map(([, key, value]) => [key, value]),
  );
  expect([...file.records('meta')].map(({ value }) => value.toString())).toEqual(['7']);
  await storage.defragment(); // which waits until the image is closed
  expect(read('key', 'later')).toBe('');
});

it("the LMDB backend computes etcd's hash of all tables, which does not depend on the member's position in the Raft log", async () => {
  await commit([
    ['key', 'a', '1'],
    ['lease', 'b', '2'],
    ['meta', 'confState', '3'],
    ['meta', 'term', '4'],
  ]);
  const image = await storage.openImage();
  const hash = await image.hash();
  image.close();
  const order = [
    'alarm',
    'auth',
    'authRoles',
    'authUsers',
    'cluster',
    'keya1',
    'leaseb2',
    'members',
    'members_removed',
  ];
  expect(hash).toBe(crc32c(Buffer.from([...order, 'metaconfState3'].join(''))));
});

it('the LMDB backend keeps tables separate, and returns null for a missing key', async () => {
  expect(
    await commit([
      ['key', 'a', '1'],
      ['meta', 'a', '2'],
      ['meta', 'empty', ''],
    ]),
  ).toBeNull();
  expect([read('key', 'a'), read('meta', 'a'), read('lease', 'a'), read('meta', 'empty')]).toEqual([
    '1',
    '2',
    null,
    '',
  ]);
});

it('the LMDB backend applies operations in order, and only when the transaction commits', async () => {
  await commit([['key', 'a', 'old']]);
  const pending = commit([
    ['key', 'a', 'new'],
    ['key', 'b', '1'],
    ['key', 'b', null],
  ]);
  expect(read('key', 'a')).toBe('old');
  await pending;
  expect([read('key', 'a'), read('key', 'b')]).toEqual(['new', null]);
});

for (const { from, to, limit, keys } of [
  { from: '', to: null, limit: Infinity, keys: ['a=1', 'b=2', 'c=3'] },
  { from: 'b', to: null, limit: Infinity, keys: ['b=2', 'c=3'] },
  { from: 'a', to: 'c', limit: Infinity, keys: ['a=1', 'b=2'] },
  { from: '', to: null, limit: 2, keys: ['a=1', 'b=2'] },
  { from: 'x', to: null, limit: 2, keys: [] },
])
  it(`the LMDB backend, with the keys a, b and c, returns ${keys.join(', ') || 'nothing'} for a scan from ${from || 'the start'} to ${to ?? 'the end'} with ${limit === Infinity ? 'no limit' : `a limit of ${limit}`}`, async () => {
    await commit([
      ['key', 'c', '3'],
      ['key', 'a', '1'],
      ['key', 'b', '2'],
    ]);
    expect(scan('key', from, to, limit)).toEqual(keys);
  });

it('the LMDB backend keeps committed data across a reopen, in a file that only its owner can read', async () => {
  await commit([['key', 'a', '1']]);
  await storage.close();
  storage = openStorage(join(directory, 'db'));
  expect(read('key', 'a')).toBe('1');
  expect(statSync(join(directory, 'db')).mode & 0o777).toBe(0o600);
});

it('the LMDB backend reports the number of bytes in use', async () => {
  const before = storage.sizeInUseBytes;
  await commit(Array.from({ length: 1000 }, (_, i) => ['key', `key${i}`, 'v'.repeat(1000)] as const));
  expect(storage.sizeInUseBytes - before).toBeGreaterThan(1_000_000);
  expect(storage.sizeInUseBytes).toBeLessThanOrEqual(storage.sizeBytes);
});

it('the LMDB backend defragments while reads, writes and a copy are in progress', async () => {
  const path = join(directory, 'db');
  const keys = Array.from({ length: 1000 }, (_, i) => `key${i}`);
  let commits = 0;
  for (const round of ['first', 'second']) {
    await commit(keys.map((key) => ['key', key, round + 'v'.repeat(1000)] as const));
    await commit(keys.slice(1).map((key) => ['key', key, null] as const));
    const full = storage.sizeBytes;
    let isDone = false;
    const copied = storage.copyTo(join(directory, round));
    const defragmented = storage.defragment().then(() => (isDone = true));
    for (commits = 0; !isDone; commits++) {
      expect(await commit([['key', 'late', String(commits)]])).toBeNull();
      expect([read('key', 'key0')?.slice(0, round.length), read('key', 'late')]).toEqual([round, String(commits)]);
    }
    await Promise.all([copied, defragmented]);
    expect(storage.sizeBytes).toBeLessThan(full / 2);
    expect(storage.sizeBytes).toBe(statSync(path).size);
  }
  await storage.close();
  storage = openStorage(path);
  expect(read('key', 'late')).toBe(String(commits - 1));
  expect(readdirSync(directory).sort()).toEqual(['db', 'db-lock', 'first', 'second']);
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

it('the LMDB backend stays intact and usable when the defragmented copy cannot be written', async () => {
  await commit([['key', 'a', '1']]);
  mkdirSync(join(directory, 'db.tmp')); // in the way of the copy
  await expect(storage.defragment()).rejects.toThrow();
  expect(await commit([['key', 'b', '2']])).toBeNull();
  expect(scan('key')).toEqual(['a=1', 'b=2']);
});

it('the LMDB backend does not mistake an error from a scan callback for corruption', async () => {
  await commit([['key', 'a', '1']]);
  expect(() =>
    storage.scan('key', new Uint8Array(0), null, () => {
      throw new RangeError('mine');
    }),
  ).toThrow(RangeError);
});

it('the LMDB backend stores values correctly when the caller reuses their buffer immediately', async () => {
  const value = utf8('first');
  const transaction = storage.begin();
  transaction.put('key', utf8('a'), value);
  value.fill(0);
  await new Promise((resolve) => transaction.commit(resolve));
  expect(read('key', 'a')).toBe('first');
});

it('the LMDB backend allows one transaction at a time, and rejects operations after its commit', async () => {
  const transaction = storage.begin();
  expect(() => storage.begin()).toThrow('one write transaction at a time');
  transaction.put('key', utf8('a'), utf8('1'));
  await new Promise((resolve) => transaction.commit(resolve));
  expect(() => transaction.put('key', utf8('b'), utf8('2'))).toThrow('nothing is written after the commit');
});

it.each([0, 4_027])('the LMDB backend rejects a key of %d bytes', (length) => {
  expect(() => storage.begin().put('key', new Uint8Array(length), utf8('1'))).toThrow('a key of the backend');
});

it('the LMDB backend commits an empty transaction', async () => {
  expect(await commit([])).toBeNull();
});
