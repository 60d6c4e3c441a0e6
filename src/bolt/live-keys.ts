/** The keys that a database has at its newest revision. Table `key` holds their history too, in the order of the writes. */
import { emptyBytes } from '../base/bytes.ts';
import { FieldReader, tagOf, WireType } from '../base/protobuf.ts';
import type { BoltFile } from './bolt-file.ts';
import { RevisionKey } from './etcd-tables.ts';

/**
 * The encoded mvccpb.KeyValue of each key that exists, in the order of revisions. Reads the table twice, and keeps only keys in
 * memory.
 */
export function* liveRecords(
  database: BoltFile,
  isWanted: (key: Uint8Array) => boolean = () => true,
): Generator<Uint8Array> {
  const places = new Set(newestPlaces(database, isWanted));
  let place = 0;
  for (const { value: record } of database.records('key')) {
    if (places.size === 0) return;
    if (places.delete(place++)) yield record;
  }
}

/** Where the newest record of each key is, counted from the start of the table. */
function newestPlaces(database: BoltFile, isWanted: (key: Uint8Array) => boolean): Iterable<number> {
  const byKey = new Map<string, number>();
  const revision = new RevisionKey();
  let place = -1;
  for (const record of database.records('key')) {
    place++;
    const key = keyIn(record.value);
    // A restore with --bump-revision adds a record without a key.
    if (key.length === 0 || !revision.read(record.key) || !isWanted(key)) continue;
    const text = Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
    if (revision.isTombstone) byKey.delete(text);
    else byKey.set(text, place);
  }
  return byKey.values();
}

/** The key is the first field. */
function keyIn(record: Uint8Array): Uint8Array {
  const reader = new FieldReader(record);
  if (reader.tag() !== tagOf(1, WireType.bytes)) return emptyBytes;
  const start = reader.passBytes();
  return reader.failed ? emptyBytes : record.subarray(start, reader.pos);
}
