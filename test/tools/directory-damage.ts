/** Data directories of a killed etcd, held in memory, and seeded ways to damage them. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Random } from '../../src/base/random.ts';
import { BoltFile } from '../../src/bolt/bolt-file.ts';
import { PageFlag } from '../../src/bolt/format.ts';
import { readHardState, viewEntry } from '../../src/wal/raftpb.ts';
import { frameBytes, paddingOf, readFrame, RecordFields, RecordType, sectorBytes } from '../../src/wal/wal-format.ts';

export interface Image {
  readonly db: Buffer;
  readonly wal: Buffer;
  readonly snaps: ReadonlyMap<string, Buffer>;
  /** The WAL from a hole on, if no later record marks it as committed. A power loss leaves the same of unacknowledged writes. */
  readonly tornTail?: Buffer;
}

interface Extent {
  readonly from: number;
  readonly to: number;
}

const pageBytes = 4_096;
const spareBytes = 65_536;
const dbFile = 'member/snap/db';
const walFile = 'member/wal/0000000000000000-0000000000000000.wal';

/** Without most of the preallocated space, which would make each copy 80 MB. */
export function readImage(directory: string): Image {
  const wal = Buffer.concat([readFileSync(join(directory, walFile)), Buffer.alloc(spareBytes)]);
  const names = readdirSync(join(directory, 'member/snap')).filter((name) => name.endsWith('.snap'));
  return {
    db: readDatabase(directory),
    wal: Buffer.from(wal.subarray(0, recordsIn(wal).at(-1)!.to + spareBytes)),
    snaps: new Map(names.map((name) => [name, readFileSync(join(directory, 'member/snap', name))])),
  };
}

export function readDatabase(directory: string): Buffer {
  const db = readFileSync(join(directory, dbFile));
  return Buffer.from(db.subarray(0, BoltFile.open(db)!.bytesMin + 32 * pageBytes));
}

export function writeImage(directory: string, { db, wal, snaps }: Image): void {
  rmSync(directory, { recursive: true, force: true });
  for (const name of ['snap', 'wal']) mkdirSync(join(directory, 'member', name), { recursive: true, mode: 0o700 });
  writeFileSync(join(directory, dbFile), db);
  writeFileSync(join(directory, walFile), wal);
  for (const [name, bytes] of snaps) writeFileSync(join(directory, 'member/snap', name), bytes);
}

export function contains({ db, wal, tornTail }: Image, value: Buffer): boolean {
  return tornTail?.includes(value) !== true && (db.includes(value) || wal.includes(value));
}

/** Zeroes `bytes` from the start of the last sector of `record`. */
function zeroWal(wal: Buffer, record: Extent, bytes: number): Partial<Image> {
  const hole = Math.floor((record.to - frameBytes) / sectorBytes) * sectorBytes;
  const affected = recordsIn(wal).filter(({ to }) => to > hole);
  const fields = new RecordFields();
  let [firstLost, committed] = [Infinity, 0];
  for (const { from } of affected) {
    const length = readFrame(wal, from);
    fields.parse(wal, from + frameBytes, from + frameBytes + length, length);
    const { type, dataFrom, dataTo } = fields;
    if (type === RecordType.entry) firstLost = Math.min(firstLost, viewEntry(wal, dataFrom, dataTo)!.index);
    if (type === RecordType.state && from >= hole + bytes) committed = readHardState(wal, dataFrom, dataTo)!.commit;
  }
  const tornTail = Buffer.from(wal.subarray(affected[0]!.from));
  wal.subarray(hole, hole + bytes).fill(0);
  return committed < firstLost ? { tornTail } : {};
}

function recordsIn(wal: Buffer): readonly Extent[] {
  const records: Extent[] = [];
  for (let from = 0; readFrame(wal, from) > 0; from = records.at(-1)!.to) {
    const length = readFrame(wal, from);
    records.push({ from, to: from + frameBytes + length + paddingOf(length) });
  }
  return records;
}

const pageOf = (db: Buffer, page: number): Buffer => db.subarray(page * pageBytes, (page + 1) * pageBytes);
const dataPages = (db: Buffer): number[] => [...Array(BoltFile.open(db)!.layout.pages).keys()].slice(2);
const newerMeta = (db: Buffer): number => Number(BoltFile.open(db)!.layout.transaction % 2n);
const pick = <T>(random: Random, all: readonly T[]): T => all[random.below(all.length)]!;

/** The pages from the root of the `key` bucket to its last leaf. */
function newestPath(db: Buffer): readonly number[] {
  const buckets = pageOf(db, BoltFile.open(db)!.layout.rootPage);
  const path: number[] = [];
  for (let element = 16; path.length === 0; element += 16) {
    const name = element + buckets.readUInt32LE(element + 4);
    if (buckets.toString('latin1', name, name + 3) === 'key') path.push(buckets.readUInt32LE(name + 3));
  }
  for (let page = pageOf(db, path[0]!); page.readUInt16LE(8) === PageFlag.branch; page = pageOf(db, path.at(-1)!))
    path.push(page.readUInt32LE(16 * page.readUInt16LE(10) + 8));
  return path;
}

function revertPages(db: Buffer, earlier: Buffer, pages: readonly number[]): void {
  for (const page of pages) pageOf(earlier, page).copy(pageOf(db, page).fill(0));
}

/** As if the write of `page` was lost, and the page had been `source` before. */
function replacePage(db: Buffer, page: number, source: Buffer): void {
  source.copy(pageOf(db, page));
  pageOf(db, page).writeUInt32LE(page);
}

/** Changes the buffers of `image` in place, or returns replacements. `history` has earlier states of the database, oldest first. */
type Damage = (image: Image, random: Random, history: readonly Buffer[]) => Partial<Image> | undefined;

export const damages = {
  'stale root': ({ db }, random) => {
    const leaves = dataPages(db)
      .map((page) => pageOf(db, page))
      .filter((page) => page.readUInt16LE(8) === PageFlag.leaf && page.readUInt32LE(12) === 0);
    return void replacePage(db, newestPath(db)[0]!, pick(random, leaves));
  },
  'stale last leaf': ({ db }, random, history) => {
    const earlier = pick(random, history.slice(-4));
    return void replacePage(db, newestPath(db).at(-1)!, pageOf(earlier, newestPath(earlier).at(-1)!));
  },
  'lost page writes': ({ db }, random, history) => {
    const lost = dataPages(db).filter(() => random.below(3) === 0);
    return void revertPages(db, pick(random, history.slice(-6)), lost);
  },
  'unfinished commit': ({ db }, _random, history) => void revertPages(db, history[0]!, [newerMeta(db)]),
  'zeroed newer meta': ({ db }) => void pageOf(db, newerMeta(db)).fill(0),
  'zeroed older meta': ({ db }) => void pageOf(db, 1 - newerMeta(db)).fill(0),
  'zeroed page': ({ db }, random) => void pageOf(db, pick(random, dataPages(db))).fill(0),
  'truncated database': ({ db }, random) => ({ db: db.subarray(0, pick(random, dataPages(db)) * pageBytes) }),
  'older database': (_image, random, history) => ({ db: pick(random, history) }),
  'torn WAL': ({ wal }) =>
    zeroWal(
      wal,
      recordsIn(wal).findLast(({ from, to }) => to - from > sectorBytes)!,
      wal.length,
    ),
  'zeroed WAL sector': ({ wal }, random) => zeroWal(wal, pick(random, recordsIn(wal).slice(-60)), sectorBytes),
  'flipped WAL bit': ({ wal }, random) => void (wal[random.below(recordsIn(wal).at(-1)!.to)]! ^= 1 << random.below(8)),
  'missing .snap files': () => ({ snaps: new Map() }),
} satisfies Record<string, Damage>;

export type DamageName = keyof typeof damages;

export function damaged(name: DamageName, image: Image, random: Random, history: readonly Buffer[]): Image {
  const copy = { ...image, db: Buffer.from(image.db), wal: Buffer.from(image.wal) };
  return { ...copy, ...damages[name](copy, random, history) };
}
