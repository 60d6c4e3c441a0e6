/** Which leases existed at a Raft entry. That decides which puts succeed in a replay. The WAL also has the requests that etcd rejected. */
import { Lease } from '../api/gen/leasepb/lease.ts';
import { storedId } from '../node/state/leases.ts';
import { type Base, type Database, findHoles } from './checkpoints.ts';
import type { Table } from './pages.ts';
import { keyText } from './records.ts';
import type { WalIndex } from './wal-index.ts';

/** `bucket` is that of `base`, so it may be older or newer than `index`, or stale; null if it is corrupt. `live` are records. */
export function leasesAt(
  index: number,
  bucket: Table | null,
  base: Base | null,
  live: readonly number[],
  { wal, intactAt, ...database }: Database & { readonly wal: WalIndex; readonly intactAt: Pick<Base, 'index'> | null },
): Table {
  const leases: Table = new Map([...(bucket ?? [])].filter(([key]) => key.length === 8));
  const attached = new Set(live.map((record) => database.records.keyValue(record).lease));
  // A lease that has keys exists, whatever was requested.
  const drop = (id: bigint): void => void (attached.has(id) || leases.delete(keyText(storedId(id))));
  const requestsIn = (after: number, upTo: number) => wal.between(after, upTo).flatMap(({ lease }) => lease ?? []);

  const later = requestsIn(index, bucket === null ? Infinity : (base?.index ?? 0));
  const used = base && bucket && later.length > 0 ? usedLeases(base, live, database) : null;
  for (const { ID, TTL } of later.reverse()) {
    if (TTL !== undefined) drop(ID);
    // A client also revokes a lease that has expired, often after a put with it has failed.
    else if (used?.has(ID) ?? true) ensureLease(leases, ID);
  }
  // An intact bucket has the results of the earlier requests.
  const storedIndex = bucket && intactAt && base?.index === intactAt.index ? base.index : 0;
  for (const { ID, TTL } of requestsIn(storedIndex, index)) {
    if (TTL === undefined) drop(ID);
    else ensureLease(leases, ID, TTL);
  }
  for (const id of attached) ensureLease(leases, id);
  return leases;
}

/** Those of the puts after the last live record. Null if some of these may be lost. */
function usedLeases(base: Base, live: readonly number[], database: Database): ReadonlySet<bigint> | null {
  const { records } = database;
  if (base.revision === null || findHoles(database, base.compacted).length > 0) return null;
  const used = new Set<bigint>();
  for (let record = (live.at(-1) ?? -1) + 1; record < records.count; record++)
    if (records.isPut(record)) used.add(records.keyValue(record).lease);
  return used;
}

/** For a lease whose record is lost. Without one, its keys would never expire. */
const defaultTtlSeconds = 3_600;

export function ensureLease(leases: Table, ID: bigint, TTL = defaultTtlSeconds): void {
  if (ID === 0n) return;
  const key = keyText(storedId(ID));
  if (!leases.has(key)) leases.set(key, Lease.encode({ ID, TTL, RemainingTTL: 0 }).finish());
}
