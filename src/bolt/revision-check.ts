/**
 * Checks the records of the table `key`. Each has the revision of its own write. A compaction removes some up to its revision,
 * and above that one none is missing: each write has the next revision, and its changes are numbered from 0. So a hole there is
 * a lost page, even if all pages that are left fit together.
 */
import { utf8Text } from '../base/bytes.ts';
import { Damage } from './damage.ts';
import { metaKeys } from './etcd-tables.ts';

const tombstoneBytes = 18;
const plainBytes = 17;
const twoTo32 = 0x1_0000_0000;

export class RevisionCheck {
  /** Records up to here may be missing: a compaction has begun. */
  readonly #compacted: number;
  /** Up to here each key has one record at most: a compaction has ended. */
  readonly #finished: number;
  #keys = 0;
  /** The record before; 0 before the first one of the table, and below 0 if it is in another leaf. */
  #main = 0;
  #sub = 0;

  /** `meta` has the records of that table. */
  constructor(meta: ReadonlyMap<string, Buffer>) {
    const revisionOf = (name: Uint8Array): number => {
      const key = meta.get(utf8Text(name));
      return key === undefined ? 0 : mainAt(key, 0);
    };
    this.#finished = revisionOf(metaKeys.finishedCompaction);
    this.#compacted = Math.max(this.#finished, revisionOf(metaKeys.scheduledCompaction));
  }

  /** How many keys there are at the newest revision; null in the middle of a compaction. */
  get keys(): number | null {
    return this.#compacted === this.#finished ? this.#keys : null;
  }

  /** Begins a leaf. What the leaf before it ends with was compared with the first key here. */
  begin(isFirst: boolean): void {
    this.#main = isFirst ? 0 : -1;
  }

  /** Ends a leaf. `next` is the first key of the next one, if there is one. */
  end(next: Buffer): void {
    if (next.length > 0) this.#follow(next, 0, next.length);
  }

  /** A record, as `checkLeaf` finds it. */
  readonly add = (bytes: Buffer, key: number, value: number, end: number): void => {
    const isTombstone = value - key === tombstoneBytes;
    this.#follow(bytes, key, value);
    // A restore with --bump-revision adds a record without a value.
    if (value === end) return;
    const version = versionIn(bytes, value, end, isTombstone ? 0 : this.#main);
    if (version < 0) throw new Damage(`the record of revision ${this.#main} is corrupt`);
    const isOld = this.#main <= this.#finished;
    if (isTombstone) this.#keys -= isOld ? 0 : 1;
    else if (isOld || version === 1) this.#keys++;
  };

  #follow(bytes: Buffer, key: number, end: number): void {
    const length = end - key;
    if ((length !== plainBytes && length !== tombstoneBytes) || bytes[key + 8] !== 0x5f) {
      throw new Damage('a key record has no revision');
    }
    const main = mainAt(bytes, key);
    const sub = bytes.readUInt32BE(key + 13); // a request has fewer than 2^32 changes
    if (main > this.#compacted && this.#main >= 0) {
      const last = Math.max(this.#main, this.#compacted, 1); // the first write has revision 2
      const isNext = main === last ? sub === this.#sub + 1 : main === last + 1 && sub === 0;
      if (!isNext) throw new Damage(`revisions are missing between ${last} and ${main}`);
    }
    this.#main = main;
    this.#sub = sub;
  }
}

function mainAt(bytes: Buffer, at: number): number {
  return bytes.readUInt32BE(at) * twoTo32 + bytes.readUInt32BE(at + 4);
}

/**
 * The version in an encoded mvccpb.KeyValue; 0 if it has none, as a deletion. Below 0 if it is none with a key and the revision
 * `main`. Decoding all of it would take ten times as long.
 */
function versionIn(bytes: Buffer, from: number, end: number, main: number): number {
  let [at, keyBytes, revision, version] = [from, 0, 0, 0];
  while (at < end) {
    const tag = bytes[at++]!;
    let number = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = bytes[at++]!;
      number += (byte & 0x7f) * factor;
      if (byte < 0x80) break;
      if (at >= end) return -1;
    }
    if (tag === 0x0a) keyBytes = number;
    else if (tag === 0x18) revision = number;
    else if (tag === 0x20) version = number;
    if ((tag & 7) === 2) at += number;
    else if ((tag & 7) !== 0 || tag < 8) return -1;
  }
  return at === end && keyBytes > 0 && revision === main ? version : -1;
}
