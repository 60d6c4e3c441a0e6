/**
 * Recovery key by key, for when some keys are unknown. A replay would then diverge at the first transaction that compares one of them,
 * and so shift all later revisions.
 */
import type { KeyValue } from '../api/gen/mvccpb/kv.ts';
import { copyBytes } from '../base/bytes.ts';
import { type Base, findHoles, joinSpans } from './checkpoints.ts';
import { type Doubt, ensureLease, isAuthRequest, type Recovered, type Remains, tablesAt } from './recovered.ts';
import { Flag, keyText } from './records.ts';
import { ScratchState } from './scratch-state.ts';
import { digestOf, operationsIn, type Write } from './wal-index.ts';

export async function mergeByKey(base: Base | null, remains: Remains): Promise<Recovered> {
  const { wal, records } = remains;
  const judge = new KeyJudge(base, remains);
  const doubts = new Map<string, Doubt>();
  const kept: number[] = [];
  for (let record = 0; record < records.count; record++) {
    if (!judge.mayExist(record) || judge.pendingWrite(records.key(record))?.digest) continue;
    const doubt = judge.doubtAbout(record);
    if (doubt !== null) doubts.set(records.key(record), doubt);
    kept.push(record);
  }
  const { tables: before, isAuthKnown } = tablesAt(base, wal.lastIndex, kept, remains);
  const reachesWal = (base?.index ?? 0) >= wal.firstIndex - 1;
  const state = new ScratchState(before, records, [], 1);
  const added = new Map<string, KeyValue>();
  let revision = judge.highestRevision;
  await wal.replay((index, field, data) => {
    if (isAuthRequest(field) && reachesWal && index > (base?.index ?? 0)) state.apply(data);
    for (const { request } of operationsIn(data)) {
      const key = keyText(request.key);
      if (
        !('value' in request) ||
        request.ignore_value ||
        wal.lastWrites.get(key)?.index !== index ||
        !judge.pendingWrite(key)?.digest
      )
        continue;
      const bytes = { key: copyBytes(request.key), value: copyBytes(request.value) };
      added.delete(key);
      added.set(key, {
        ...bytes,
        lease: request.lease,
        version: 1,
        create_revision: ++revision,
        mod_revision: revision,
      });
      doubts.set(key, judge.mayBeDeleted(key, request.lease, index) ? 'deleted' : 'unconfirmed');
    }
  });
  const { tables } = state.finish();
  for (const { lease } of added.values()) ensureLease(tables.get('lease')!, lease);
  const hasAuth = isAuthKnown && (base !== null || wal.isFromBootstrap);
  return { kept, added: [...added.values()], doubts, missing: judge.missing, revision, tables, isAuthKnown: hasAuth };
}

class KeyJudge {
  readonly missing: Recovered['missing'];
  /** The highest that the file or a transaction mentions. */
  readonly highestRevision: number;
  readonly #base: Base | null;
  readonly #remains: Remains;
  readonly #revoked: ReadonlySet<bigint>;
  readonly #isInGap: Uint8Array;
  /** Every write after this revision is in the file or in the WAL. */
  readonly #knownAfter: number;
  /** The file has the result of every entry up to this one. */
  readonly #storedIndex: number;
  readonly #rangeDeletions: readonly Write[];

  constructor(base: Base | null, remains: Remains) {
    const { wal, records } = remains;
    const last = records.count === 0 ? 1 : records.main(records.count - 1);
    const holes = findHoles(remains, base?.compacted ?? 0);
    this.#base = base;
    this.#remains = remains;
    this.highestRevision = [...wal.lastWrites.values()].reduce(
      (most, { expects }) => Math.max(most, expects ?? 0),
      Math.max(last, base?.compacted ?? 0),
    );
    this.#revoked = new Set(
      wal.between(0, Infinity).flatMap(({ lease }) => (lease && lease.TTL === undefined ? lease.ID : [])),
    );
    this.#isInGap = new Uint8Array(records.count);
    for (const [from, to] of base?.gaps ?? [[0, last]])
      this.#isInGap.fill(1, records.from({ main: from, sub: 0 }), records.from({ main: to + 1, sub: 0 }));
    let [walRevision, storedIndex] = [Infinity, 0];
    for (let record = 0; record < records.count; record++) {
      const index = this.#entryOf(record);
      if (index === null) continue;
      walRevision = Math.min(walRevision, records.main(record));
      if (records.main(record) < (holes[0]?.[0] ?? Infinity)) storedIndex = index - 1;
    }
    const reachesWal =
      walRevision < Infinity || (base !== null && base.revision !== null && base.index >= wal.firstIndex - 1);
    this.#knownAfter = reachesWal
      ? Math.min(walRevision - 1, holes.findLast(([from]) => from < walRevision)?.[1] ?? 0)
      : Infinity;
    this.#storedIndex = storedIndex;
    this.#rangeDeletions = [
      ...new Map(wal.rangeDeletions.map((each) => [JSON.stringify([each.key, each.rangeEnd]), each])).values(),
    ];
    const tail = reachesWal ? [] : [[last + 1, Math.max(last + 1, this.highestRevision)] as const];
    this.missing = joinSpans([...(base?.gaps ?? []), ...holes, ...tail]);
  }

  mayExist(record: number): boolean {
    const { records, isCompacted } = this.#remains;
    if (!records.isPut(record) || records.isSuperseded(record) || isCompacted[record] === 1) return false;
    return this.#hasSurvived(record) || this.#isInGap[record] === 1;
  }

  /** The last write to the key in the WAL, unless the file has its result or shows that it failed. */
  pendingWrite(key: string): Write | null {
    const { wal, records } = this.#remains;
    const [write, record] = [wal.lastWrites.get(key), records.ofKey(key)];
    if (write === undefined || record === -1) return write ?? null;
    if (write.index <= this.#storedIndex && this.#hasSurvived(record) && !this.#remains.suspects.has(record))
      return null;
    return records.isPut(record) && write.digest === digestOf(records.keyValue(record)) ? null : write;
  }

  doubtAbout(record: number): Doubt | null {
    const { records, suspects } = this.#remains;
    const [key, index, hasSurvived] = [records.key(record), this.#entryOf(record), this.#hasSurvived(record)];
    const since = Math.max(index ?? 0, hasSurvived ? this.#storedIndex : 0);
    if (this.pendingWrite(key) !== null || this.mayBeDeleted(key, records.keyValue(record).lease, since))
      return 'deleted';
    // The WAL has its write, and so would have its deletion.
    if (index !== null) return null;
    if (!hasSurvived) return 'deleted';
    // If old pages are damaged in several places, so may their overflow pages be.
    const isExposed = records.has(record, Flag.overflows) && this.missing.length > 1;
    return suspects.has(record) || isExposed ? 'corrupt' : records.main(record) <= this.#knownAfter ? 'outdated' : null;
  }

  mayBeDeleted(key: string, lease: bigint, afterIndex: number): boolean {
    const covers = ({ index, key: from, rangeEnd }: Write): boolean =>
      index > afterIndex && key >= from && (rangeEnd === '\0' || key < rangeEnd);
    return this.#revoked.has(lease) || this.#rangeDeletions.some(covers);
  }

  /** Whether no compaction has removed it. Without a checkpoint, any hole may be the work of one. */
  #hasSurvived(record: number): boolean {
    const main = this.#remains.records.main(record);
    return this.#base === null
      ? main > this.#knownAfter
      : main > this.#base.compacted || this.#base.isKept[record] === 1;
  }

  /** Null unless exactly one entry has this put. */
  #entryOf(record: number): number | null {
    const { wal, records } = this.#remains;
    if (!records.isPut(record) || !wal.lastWrites.has(records.key(record))) return null;
    const indexes = wal.puts.get(digestOf(records.keyValue(record)));
    return indexes?.length === 1 ? indexes[0]! : null;
  }
}
