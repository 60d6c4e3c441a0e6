/** Which unreachable pages mean corruption. test/peers/cli/damaged-directories.test.ts compares the verdicts with real etcd. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { KeyValue } from '../../src/api/gen/mvccpb/kv.ts';
import { BoltImage } from '../../src/bolt/bolt-image.ts';
import { metaKeys, RevisionKey } from '../../src/bolt/etcd-tables.ts';
import { readSnapshot } from '../../src/bolt/snapshot.ts';
import { gatherDirectories } from '../../src/collect/directories.ts';
import { EntryType } from '../../src/wal/raftpb.ts';
import { Batch, WalEncoder } from '../../src/wal/wal-encoder.ts';
import { writeImage } from '../tools/directory-damage.ts';

const value = new Uint8Array(100).fill(7);
const revisionKey = (main: number): Uint8Array => new RevisionKey().write(main, 0, false);
const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, i) => from + i);

/** Entry 1 is empty, so that entry N writes revision N. */
const upTo = (last: number): (number | Uint8Array)[] => [new Uint8Array(), ...range(2, last)];

/** Revision N creates the key N. The tree ends at revision 20, and an unreachable leaf has 21 to 40. */
function database(appliedIndex: number, compacted = 1): Buffer {
  const record = (main: number) => {
    const fields = { key: Uint8Array.of(main), create_revision: main, mod_revision: main, version: 1 };
    return { key: revisionKey(main), value: KeyValue.encode({ ...fields, value, lease: 0n }).finish() };
  };
  const buckets = {
    key: range(2, 20).map(record),
    meta: [
      { key: metaKeys.consistentIndex, value: revisionKey(appliedIndex).subarray(0, 8) },
      { key: metaKeys.finishedCompaction, value: revisionKey(compacted) },
    ],
    outside: range(21, 40).map(record),
  };
  const image = new BoltImage(Object.entries(buckets).map(([name, all]) => ({ name, records: () => all })));
  return Buffer.concat(Array.from(image.chunks(), (chunk) => Buffer.from(chunk)));
}

function putOf(key: number, ...options: readonly number[]): Uint8Array {
  const put = [0x0a, 1, key, 0x12, value.length, ...value, ...options];
  return Uint8Array.of(0x22, put.length, ...put);
}

/** The WAL has a put for each number in `keys`, from entry 1 on. The others are encoded requests. */
async function damageOf(db: Buffer, keys: readonly (number | Uint8Array)[]): Promise<string | null> {
  const batch = new Batch();
  const log = new WalEncoder(batch, Infinity, {
    ...{ metadata: { memberId: 1n, clusterId: 2n }, hardState: { term: 0, vote: 0n, commit: 0 } },
    ...{ crc: 0, position: 0, lastIndex: 0 },
  });
  log.begin();
  for (const [i, key] of keys.entries()) {
    log.entry({ term: 1, index: i + 1, type: EntryType.normal, data: typeof key === 'number' ? putOf(key) : key });
  }
  const folder = mkdtempSync(join(tmpdir(), 'qb-lost-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeImage(folder, { db, wal: Buffer.from(batch.bytes.subarray(0, batch.length)), snaps: new Map() });
  return (await gatherDirectories([folder]))[0]!.database.missing;
}

it('an applied put that exists only on an unreachable page is corruption', async () => {
  expect(await damageOf(database(21), upTo(40))).toMatch(/revision 20, .* revision 21$/);
});

it.each([
  { what: 'an unfinished commit', keys: upTo(40) },
  { what: 'an unfinished commit that repeats an earlier request', keys: [putOf(21, 0x18, 1), ...range(2, 40)] },
  { what: 'a snapshot that was saved during writes', keys: upTo(20) },
])('unreachable pages left by $what are not corruption', async ({ keys }) => {
  expect(await damageOf(database(20), keys)).toBeNull();
});

it.each([
  { what: 'counts as lost if it cannot have failed', last: [99], isLost: true },
  { what: 'counts as lost if a later put is intact', last: [99, 20], isLost: true },
  { what: 'does not count as lost if it names a lease', last: [putOf(99, 0x18, 1)], isLost: false },
  {
    what: 'does not count as lost if an alarm is disarmed later',
    last: [99, Uint8Array.of(0x52, 2, 0x08, 2)],
    isLost: false,
  },
  {
    what: 'does not count as lost if authentication is disabled later',
    last: [99, Uint8Array.of(0x9a, 0x3f, 0)],
    isLost: false,
  },
  {
    what: 'does not count as lost if its key is deleted later',
    last: [99, Uint8Array.of(0x2a, 3, 0x0a, 1, 99)],
    isLost: false,
  },
])('a put that is in the WAL but not in the database $what', async ({ last, isLost }) => {
  expect((await damageOf(database(20 + last.length), [...upTo(20), ...last])) !== null).toBe(isLost);
});

it('unreachable pages of keys that were deleted and compacted are not corruption', async () => {
  const deleteRange = Uint8Array.of(0x2a, 6, 0x0a, 1, 21, 0x12, 1, 41);
  expect(await damageOf(database(41, 41), [...upTo(40), deleteRange])).toBeNull();
});

it('without a WAL, only keys that existed at the compaction revision prove a loss', async () => {
  const [lost, unfinished] = [database(40, 30), database(20, 20)];
  expect((await readSnapshot(lost, lost.length)).damage).toMatch(/^page writes were lost/);
  expect((await readSnapshot(unfinished, unfinished.length)).damage).toBeNull();
});

it('a corrupt meta page is harmless only if the WAL has the entries that follow the database', async () => {
  const db = database(20).fill(0, 0, 4_096);
  expect(await damageOf(db, upTo(40))).toBeNull();
  expect(await damageOf(db, [])).toMatch(/meta pages/);
});
