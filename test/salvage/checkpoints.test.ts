/** Tests when an incomplete B+tree proves that a record survived the last compaction. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { PutRequest } from '../../src/api/gen/etcdserverpb/kv.ts';
import { KeyValue } from '../../src/api/gen/mvccpb/kv.ts';
import { BoltImage } from '../../src/bolt/bolt-image.ts';
import { metaKeys } from '../../src/bolt/etcd-tables.ts';
import { revisionKey } from '../../src/bolt/restored-database.ts';
import { RequestField } from '../../src/node/state/request-fields.ts';
import { salvage } from '../../src/salvage/salvage.ts';
import { EntryType } from '../../src/wal/raftpb.ts';
import { Batch, WalEncoder } from '../../src/wal/wal-encoder.ts';
import { segmentFileName } from '../../src/wal/wal-format.ts';
import { fieldOf } from '../tools/kubernetes-objects.ts';

const pageBytes = 4_096;
const [compacted, lostLeaf, topPage] = [9, 5, 8];
const putAt = (revision: number) => ({ key: Buffer.from(`k${revision}`), value: Buffer.alloc(1_900, revision) });

/** Pages 3 to 7 are leaves with two revisions each, from 2 to 11. The leaf with 6 and 7 is lost, so either may have changed any older key. */
function database(finished: number): Buffer {
  const records = Array.from({ length: 10 }, (_, i) => ({
    key: revisionKey(i + 2),
    value: KeyValue.encode(KeyValue.fromPartial({ ...putAt(i + 2), mod_revision: i + 2, version: 1 })).finish(),
  }));
  const meta = [
    { key: metaKeys.consistentIndex, value: Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 2) },
    { key: metaKeys.finishedCompaction, value: revisionKey(finished) },
    { key: metaKeys.scheduledCompaction, value: revisionKey(compacted) },
  ];
  const image = new BoltImage([
    { name: 'key', records: () => records },
    { name: 'meta', records: () => meta },
  ]);
  return Buffer.concat([...image.chunks()]).fill(0, lostLeaf * pageBytes, (lostLeaf + 1) * pageBytes);
}

function withLeafAsTop(leaf: number): Buffer {
  const file = database(compacted);
  file.copy(file, topPage * pageBytes + 8, leaf * pageBytes + 8, (leaf + 1) * pageBytes); // after the page number
  return file;
}

function withoutFirstChild(): Buffer {
  const [file, top] = [database(compacted), topPage * pageBytes];
  const count = file.readUInt16LE(top + 10);
  file.copyWithin(top + 16, top + 32, top + pageBytes).writeUInt16LE(count - 1, top + 10);
  return file;
}

/** Has only the put of revision 11. */
function walDirectory(): string {
  const [batch, folder] = [new Batch(), mkdtempSync(join(tmpdir(), 'qb-salvage-'))];
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const wal = new WalEncoder(batch, Infinity, {
    metadata: { memberId: 1n, clusterId: 2n },
    hardState: { term: 0, vote: 0n, commit: 0 },
    crc: 0,
    position: 0,
    lastIndex: 1,
  });
  wal.begin();
  const data = fieldOf(RequestField.put, PutRequest.encode(PutRequest.fromPartial(putAt(11))).finish());
  wal.entry({ term: 2, index: 2, type: EntryType.normal, data });
  writeFileSync(join(folder, segmentFileName({ sequence: 1, firstIndex: 2 })), batch.bytes.subarray(0, batch.length));
  return folder;
}

it.each<[name: string, file: Buffer, key: string, doubt: string | null]>([
  ['as certain, given a finished compaction', database(compacted), 'k4', null],
  ['as possibly outdated, given an unfinished compaction', database(1), 'k4', 'outdated'],
  ['as possibly outdated, given a stale root page that is the first leaf', withLeafAsTop(3), 'k2', 'outdated'],
  ['as possibly outdated, given a stale root page that is a later leaf', withLeafAsTop(4), 'k4', 'outdated'],
  ['as possibly outdated, given a stale root page that is a later branch', withoutFirstChild(), 'k4', 'outdated'],
  ['as certain, given a stale root page with no revision gap up to the compaction', withLeafAsTop(6), 'k8', null],
])('salvage of a database with a lost leaf page recovers an older key %s', async (_, file, key, doubt) => {
  const { keys, doubts } = await salvage(file, file.length, walDirectory());
  expect([keys.includes(key), doubts.get(key) ?? null]).toEqual([true, doubt]);
});
