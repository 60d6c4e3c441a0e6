/**
 * Walks the pages of generated databases that are intact or have one fault. test/peers/cli/damaged-pages.test.ts uses
 * databases that etcd wrote.
 */
import { describe, expect, it } from 'vitest';
import { KeyValue } from '../../src/api/gen/mvccpb/kv.ts';
import { copyBytes, utf8 } from '../../src/base/bytes.ts';
import { BoltFile } from '../../src/bolt/bolt-file.ts';
import { BoltImage } from '../../src/bolt/bolt-image.ts';
import { metaKeys, RevisionKey } from '../../src/bolt/etcd-tables.ts';
import { type BoltRecord } from '../../src/bolt/format.ts';
import { walkPages, type Walked } from '../../src/bolt/page-walk.ts';

const revisionKey = (main: number, sub = 0, isTombstone = false): Uint8Array =>
  copyBytes(new RevisionKey().write(main, sub, isTombstone));

/** The first version of the key `k` with the number of its revision. */
function put(main: number, sub = 0): BoltRecord {
  const fields = { key: utf8(`k${main}.${sub}`), create_revision: main, mod_revision: main, version: 1 };
  return {
    key: revisionKey(main, sub),
    value: KeyValue.encode({ ...fields, value: new Uint8Array(700), lease: 0n }).finish(),
  };
}

function deletion(main: number, sub = 0): BoltRecord {
  const fields = { create_revision: 0, mod_revision: 0, version: 0, value: new Uint8Array(0), lease: 0n };
  return { key: revisionKey(main, sub, true), value: KeyValue.encode({ key: utf8('k2.0'), ...fields }).finish() };
}

const puts = (from: number, to: number): readonly BoltRecord[] =>
  Array.from({ length: to - from + 1 }, (_, i) => put(from + i));

function database(records: readonly BoltRecord[], meta: readonly BoltRecord[] = []): Buffer {
  const tables = { key: records, lease: [{ key: utf8('12345678'), value: utf8('x') }], meta };
  const image = new BoltImage(Object.entries(tables).map(([name, all]) => ({ name, records: () => all })));
  return Buffer.concat(Array.from(image.chunks(), (chunk) => Buffer.from(chunk)));
}

function walked(bytes: Buffer): Promise<Walked> {
  return walkPages(BoltFile.open(bytes)!.layout);
}

const compacted = (finished: number, scheduled = finished): readonly BoltRecord[] => [
  { key: metaKeys.finishedCompaction, value: revisionKey(finished) },
  { key: metaKeys.scheduledCompaction, value: revisionKey(scheduled) },
];

describe('the bbolt integrity check finds no corruption in an intact database', () => {
  it.each<{ readonly what: string; readonly bytes: Buffer; readonly keys: number | null }>([
    { what: 'without keys', bytes: database([]), keys: 0 },
    { what: 'with one small page', bytes: database([put(2)]), keys: 1 },
    { what: 'with two levels of branch pages', bytes: database(puts(2, 60_000)), keys: 59_999 },
    { what: 'with transactions', bytes: database([put(2), put(2, 1), put(3), put(3, 1)]), keys: 4 },
    { what: 'whose only key was deleted', bytes: database([put(2), deletion(3)]), keys: 0 },
    { what: 'that was compacted', bytes: database([put(4), put(7), put(10), put(11)], compacted(9)), keys: 4 },
    { what: 'with a compaction in progress', bytes: database([put(4), put(10)], compacted(3, 9)), keys: null },
    {
      what: 'whose revision was bumped',
      bytes: database([put(2), { key: revisionKey(1_000), value: new Uint8Array(0) }, put(1_001)], compacted(0, 1_000)),
      keys: null,
    },
  ])('$what', async ({ bytes, keys }) => {
    expect(await walked(bytes)).toEqual({ damage: null, keys });
  });
});

const pageBytes = 4_096;
/** Behind the two meta pages and the free list. */
const firstLeaf = 3;
const pageOf = (bytes: Buffer, page: number): Buffer => bytes.subarray(page * pageBytes, (page + 1) * pageBytes);

/** Has `page` in a free list, which takes the place of the empty one. */
function free(bytes: Buffer, page: number): void {
  pageOf(bytes, 2).writeUInt16LE(1, 10);
  pageOf(bytes, 2).writeBigUInt64LE(BigInt(page), 16);
}

describe('the bbolt integrity check reports corruption', () => {
  it.each<{ readonly what: string; readonly spoil: (bytes: Buffer) => unknown; readonly damage: RegExp }>([
    { what: 'a leaf was lost', spoil: (bytes) => pageOf(bytes, 20).fill(0), damage: /^page 20 is empty$/ },
    {
      what: 'the first page was lost',
      spoil: (bytes) => pageOf(bytes, 0).fill(0),
      damage: /^one of its two meta pages/,
    },
    {
      what: 'a page has overwritten another page',
      spoil: (bytes) => pageOf(bytes, 20).copy(pageOf(bytes, 21)),
      damage: /^page 21 has the wrong page id$/,
    },
    { what: 'a page in use is on the freelist', spoil: (bytes) => free(bytes, 20), damage: /^page 20 is used twice$/ },
    {
      what: 'the freelist contains a page that does not exist',
      spoil: (bytes) => free(bytes, 9_999),
      damage: /^page 9999 does not exist$/,
    },
    {
      what: 'a page claims an overflow page that it does not own',
      spoil: (bytes) => pageOf(bytes, 20).writeUInt32LE(1, 12),
      damage: /^page 21 is used twice$/,
    },
    {
      what: 'a page claims gigabytes of overflow pages',
      spoil: (bytes) => pageOf(bytes, 20).writeUInt32LE(2 ** 31, 12),
      damage: /^page 20 is too long$/,
    },
    {
      what: 'a record ends outside its page',
      spoil: (bytes) => pageOf(bytes, 20).writeUInt32LE(5_000, 16 + 12),
      damage: /^page 20 has a record that extends past the end of the page$/,
    },
    {
      what: 'the record count of a page is too low',
      spoil: (bytes) => pageOf(bytes, 20).writeUInt16LE(1, 10),
      damage: /^revisions are missing between \d+ and \d+$/,
    },
    {
      what: 'a key has changed',
      spoil: (bytes) => pageOf(bytes, firstLeaf).writeUInt8(9, keyAt(bytes, firstLeaf, 1) + 7),
      damage: /^revisions are missing between \d+ and \d+$/,
    },
    {
      what: 'the end of a value was lost',
      spoil: (bytes) => pageOf(bytes, 20).fill(0, keyAt(bytes, 20, 1) + 17, keyAt(bytes, 20, 1) + 40),
      damage: /^the record of revision \d+ is corrupt$/,
    },
  ])('when $what', async ({ spoil, damage }) => {
    const bytes = database(puts(2, 2_000));
    spoil(bytes);
    expect(await walked(bytes)).toEqual({ damage: expect.stringMatching(damage) as string, keys: null });
  });

  it.each([
    { what: 'a write', records: [...puts(2, 50), ...puts(52, 99)], after: 50 },
    { what: 'the first write', records: puts(3, 99), after: 1 },
    { what: 'a part of a transaction', records: [put(2), put(2, 2)], after: 2 },
  ])('when $what is missing', async ({ records, after }) => {
    expect((await walked(database(records))).damage).toMatch(new RegExp(`^revisions are missing between ${after} and`));
  });
});

function keyAt(bytes: Buffer, page: number, record: number): number {
  const element = 16 * (record + 1);
  return element + pageOf(bytes, page).readUInt32LE(element + 4);
}

it('the bbolt integrity check reports a cycle, and terminates, when a branch page refers to itself', async () => {
  const bytes = database(puts(2, 2_000));
  const { pages } = BoltFile.open(bytes)!.layout;
  for (let page = firstLeaf; page < pages; page++) {
    const isBranch = pageOf(bytes, page).readUInt16LE(8) === 1;
    if (isBranch) pageOf(bytes, page).writeBigUInt64LE(BigInt(page), 16 + 8); // its first child is itself
  }
  expect((await walked(bytes)).damage).toMatch(/is part of a cycle$/);
});
