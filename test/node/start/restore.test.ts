/** Tests `bench node --restore` with a backup whose pages are intact, but whose records are corrupt. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { BoltImage } from '../../../src/bolt/bolt-image.ts';
import { revisionKey } from '../../../src/bolt/restored-database.ts';
import { readNodeConfig } from '../../../src/node/config/node-config.ts';
import { openStorage } from '../../../src/node/disk/lmdb-storage.ts';
import type { Logger, Table } from '../../../src/node/ports.ts';
import { restoreCluster } from '../../../src/node/start/restore.ts';
import { isIntactRecord } from '../../../src/node/state/record-check.ts';

type StoredRecord = readonly [table: Table, key: Uint8Array, value: Uint8Array];

const hex = (digits: string): Buffer => Buffer.from(digits.replaceAll(' ', ''), 'hex');
const text = (name: string): Buffer => Buffer.from(name);
const quiet = (): void => {};
const logger: Logger = { debug: quiet, info: quiet, warn: quiet, error: quiet, fatal: quiet };

const leaseKey = hex('0000000000000007');
const keyValue = hex('0a0161 1002 1802 2001');
const intactKey: StoredRecord = ['key', revisionKey(2), keyValue];
const truncatedLease: StoredRecord = ['lease', leaseKey, hex('0807 10')];
const truncatedLeaseError = 'record 0000000000000007 in bucket "lease" is corrupt: restore another snapshot';

let directory = '';
let dataDir = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'restore-'));
  dataDir = join(directory, 'data');
});
afterEach(() => rmSync(directory, { recursive: true }));

/** A database of etcd with one key, and this record. */
function databaseWith(record: StoredRecord, path = join(directory, 'backup.db')): string {
  const records = record[0] === 'key' ? [record] : [intactKey, record].sort(([a], [b]) => a.localeCompare(b));
  const image = new BoltImage(records.map(([name, key, value]) => ({ name, records: () => [{ key, value }] })));
  writeFileSync(path, Buffer.concat(Array.from(image.chunks(), (chunk) => Buffer.from(chunk))));
  return path;
}

async function restore(path: string, ...flags: readonly string[]): Promise<void> {
  const request = await readNodeConfig([`--data-dir=${dataDir}`, ...flags], {}, []);
  if (request.kind !== 'start') throw new Error(request.kind);
  await restoreCluster({ path, raise: 0 }, request.config, logger);
}

async function expectRejected(restoring: Promise<void>, error: string): Promise<void> {
  await expect(restoring).rejects.toMatchObject({
    message: 'cannot restore the backup',
    fields: { error },
    exitCode: 1,
  });
}

it.each<[string, Table, Uint8Array, intact: Uint8Array, corrupt: Uint8Array]>([
  ['a truncated lease', 'lease', leaseKey, hex('0807 103c'), hex('0807 10')],
  ['a lease with another ID', 'lease', leaseKey, hex('0807 103c'), hex('0806 103c')],
  ['an empty lease', 'lease', leaseKey, hex('0807 103c'), hex('')],
  ['a truncated user', 'authUsers', text('a'), hex('0a0161'), hex('0a0561')],
  ['a user with another name', 'authUsers', text('a'), hex('0a0161'), hex('0a0162')],
  ['a role with a truncated permission', 'authRoles', text('a'), hex('0a0161 1203120178'), hex('0a0161 1203120578')],
  ['a role with another name', 'authRoles', text('a'), hex('0a0161'), hex('0a0162')],
  ['authentication neither on nor off', 'auth', text('authEnabled'), hex('01'), hex('03')],
  ['a short auth revision', 'auth', text('authRevision'), hex('0000000000000005'), hex('05')],
  ['an auth revision of 2^53', 'auth', text('authRevision'), hex('001fffffffffffff'), hex('0020000000000000')],
  [
    'a compaction revision that is too short',
    'meta',
    text('finishedCompactRev'),
    revisionKey(2),
    hex('0000000000000002'),
  ],
  [
    'a compaction revision of 2^63',
    'meta',
    text('scheduledCompactRev'),
    revisionKey(2),
    hex('8000000000000002 5f 0000000000000000'),
  ],
  ['a key with an overlong number', 'key', revisionKey(2), keyValue, hex(`0a0161 1802 30${'ff'.repeat(10)}01`)],
])('the record check of a restore reports %s in a backup as corrupt', (_, table, key, intact, corrupt) => {
  expect(isIntactRecord(table, key, intact)).toBe(true);
  expect(isIntactRecord(table, key, corrupt)).toBe(false);
});

it.each<[string, StoredRecord, string]>([
  ['a truncated lease', truncatedLease, truncatedLeaseError],
  [
    'a truncated alarm',
    ['alarm', hex('0801 10'), hex('')],
    'record 080110 in bucket "alarm" is corrupt: restore another snapshot',
  ],
  [
    'a corrupt user',
    ['authUsers', text('root'), hex('ff')],
    'record "root" in bucket "authUsers" is corrupt: restore another snapshot',
  ],
  ['an oversized lease key', ['lease', Buffer.alloc(2_000, 'k'), hex('')], 'table "lease" has a key of 2000 bytes'],
])('restoring a backup with %s fails, names the record, and creates no directory', async (_, record, error) => {
  await expectRejected(restore(databaseWith(record), `--wal-dir=${join(directory, 'wal')}`), error);
  expect(readdirSync(directory)).toEqual(['backup.db']);
});

it('a failed restore leaves an existing data directory empty, so that another backup can be tried', async () => {
  mkdirSync(dataDir);
  await expectRejected(restore(databaseWith(truncatedLease)), truncatedLeaseError);
  expect(readdirSync(dataDir)).toEqual([]);

  await restore(databaseWith(['lease', leaseKey, hex('0807 103c')]));
  expect(readdirSync(join(dataDir, 'member/snap'))).toEqual(['0000000000000001.snap.db']);
});

it("a restore also checks the records of a backup that is in the built-in server's own format", async () => {
  const path = join(directory, 'backend');
  const storage = openStorage(path);
  const transaction = storage.begin();
  transaction.put(...truncatedLease);
  await new Promise((resolve) => transaction.commit(resolve));
  await storage.close();

  await expectRejected(restore(path), truncatedLeaseError);
  expect(existsSync(dataDir)).toBe(false);
});

it('a restore rejects a corrupt applied index, which is needed to compare a database with its WAL', async () => {
  for (const name of ['snap', 'wal']) mkdirSync(join(directory, name));
  const path = databaseWith(['meta', text('consistent_index'), hex('ff00000000000001')], join(directory, 'snap/db'));
  await expectRejected(
    restore(path),
    'record "consistent_index" in bucket "meta" is corrupt: restore another snapshot',
  );
});

it('a restore deletes nothing from a data directory that already has data', async () => {
  const files = ['format', 'snap/db'];
  mkdirSync(join(dataDir, 'member/snap'), { recursive: true });
  for (const file of files) writeFileSync(join(dataDir, 'member', file), 'quorumbench 1\n');

  const error = `${dataDir} already contains data: start without --restore, or choose an empty --data-dir`;
  await expectRejected(restore(databaseWith(truncatedLease)), error);
  expect(files.filter((file) => !existsSync(join(dataDir, 'member', file)))).toEqual([]);
});
