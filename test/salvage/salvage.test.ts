/** Salvages keys from a database that has no WAL. test/peers/cli/salvage.test.ts uses real data directories. */
import { expect, it } from 'vitest';
import { KeyValue } from '../../src/api/gen/mvccpb/kv.ts';
import { createRandom } from '../../src/base/random.ts';
import { BoltFile } from '../../src/bolt/bolt-file.ts';
import { BoltImage } from '../../src/bolt/bolt-image.ts';
import { metaKeys } from '../../src/bolt/etcd-tables.ts';
import { revisionKey } from '../../src/bolt/restored-database.ts';
import { salvage } from '../../src/salvage/salvage.ts';

const records = Array.from({ length: 60 }, (_, i) => {
  const stored = {
    key: Buffer.from(`k${i}`),
    value: Buffer.alloc(200, 1),
    create_revision: i + 2,
    mod_revision: i + 2,
    version: 1,
    lease: 0n,
  };
  return { key: revisionKey(i + 2), value: KeyValue.encode(stored).finish() };
});

function database(compacted: number): Buffer {
  const meta = [{ key: metaKeys.scheduledCompaction, value: revisionKey(compacted) }];
  const image = new BoltImage([
    { name: 'key', records: () => records },
    { name: 'meta', records: () => meta },
  ]);
  return Buffer.concat([...image.chunks()]);
}

const recover = (file: Buffer) => salvage(file, file.length, 'no-such-wal');

it('salvage recovers the keys of a database whose meta pages are zeroed, and without a WAL marks all as possibly outdated', async () => {
  const { keys, doubts } = await recover(database(31).fill(0, 0, 8_192));
  expect([keys.length, doubts.size]).toEqual([60, 60]);
  expect(new Set(doubts.values())).toEqual(new Set(['outdated']));
});

it('by default, salvage omits keys that are older than the last compaction and that no B+tree refers to', async () => {
  const file = database(31);
  const result = await recover(file.fill(0, file.length - 8_192, file.length - 4_096));
  const count = (includesDeleted: boolean) =>
    [...BoltFile.open(Buffer.concat([...result.snapshot(includesDeleted)]))!.records('key')].length;
  expect([count(false), count(true)]).toEqual([30, 60]);
  expect(result.missing[0]).toEqual([2, 31]);
});

it('salvage never returns more keys than were written when random bytes of the database are corrupted', async () => {
  const [random, intact] = [createRandom(1), database(31)];
  for (let round = 0; round < 100; round++) {
    const file = Buffer.from(intact);
    for (let i = 0; i < 10; i++)
      file[4_096 * random.below(file.length / 4_096) + random.below(300)] = random.below(256);
    const result = await recover(file);
    expect([...BoltFile.open(Buffer.concat([...result.snapshot(true)]))!.records('key')].length).toBeLessThanOrEqual(
      60,
    );
  }
});
