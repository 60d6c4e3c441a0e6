/** What the two methods of recovery share: their input, their result, and the buckets that have no revisions. */
import { Lease } from '../api/gen/leasepb/lease.ts';
import type { KeyValue } from '../api/gen/mvccpb/kv.ts';
import { storedId } from '../node/state/leases.ts';
import { RequestField } from '../node/state/request-fields.ts';
import type { Base, Database, Span } from './checkpoints.ts';
import { isIntact, type Table } from './pages.ts';
import { keyText } from './records.ts';
import { ScratchState, type Tables } from './scratch-state.ts';
import type { WalIndex } from './wal-index.ts';

export interface Remains extends Database {
  readonly wal: WalIndex;
  /** The records whose value may be corrupt. */
  readonly suspects: ReadonlySet<number>;
}

/**
 * - `outdated`: a lost write may have changed or deleted the key.
 * - `corrupt`: its value may be corrupt.
 * - `unconfirmed`: its value is from a request in the WAL that may have failed.
 * - `deleted`: it survives only in a free page or in the WAL, or the WAL has a request to delete it.
 */
export type Doubt = 'outdated' | 'corrupt' | 'unconfirmed' | 'deleted';

export interface Recovered {
  /** The records of the database that are the newest of their keys, in order. */
  readonly kept: readonly number[];
  /** The later ones, from the WAL, in order. */
  readonly added: readonly KeyValue[];
  /** By key, in latin1. All other keys are certain. */
  readonly doubts: ReadonlyMap<string, Doubt>;
  readonly missing: readonly Span[];
  readonly revision: number;
  readonly tables: Tables;
  /** False if users or roles may have been lost. */
  readonly isAuthKnown: boolean;
}

export const authTables = ['auth', 'authRoles', 'authUsers'] as const;

/** `leaseIndex` is the entry as of which the leases are wanted. A corrupt bucket is empty. */
export function tablesAt(
  base: Base | null,
  leaseIndex: number,
  live: readonly number[],
  remains: Remains,
): Pick<Recovered, 'tables' | 'isAuthKnown'> {
  const read = (name: string): Table | null => (base === null ? new Map() : remains.pages.table(base.root, name));
  const loadable = (name: string): Table | null => {
    const table = read(name);
    return table && isIntact(() => new ScratchState(new Map([[name, table]]), remains.records, [], 1)) ? table : null;
  };
  const tables = new Map(
    [...authTables, 'alarm', 'lease'].map((name): [string, Table] => [
      name,
      loadable(name) ?? new Map<string, Uint8Array>(),
    ]),
  );
  rewindLeases(tables.get('lease')!, leaseIndex, live, remains);
  return { tables, isAuthKnown: authTables.every((name) => loadable(name) !== null) };
}

/** For a lease whose record is lost. Without one, its keys would never expire. */
const defaultTtlSeconds = 3_600;

export function ensureLease(leases: Table, ID: bigint, TTL = defaultTtlSeconds): void {
  if (ID === 0n) return;
  const key = keyText(storedId(ID));
  if (!leases.has(key)) leases.set(key, Lease.encode({ ID, TTL, RemainingTTL: 0 }).finish());
}

/** The bucket may be older or newer than `index`, or stale. A lease that is revoked later must have existed. */
function rewindLeases(leases: Table, index: number, live: readonly number[], { wal, records }: Remains): void {
  for (const [key] of leases) if (key.length !== 8) leases.delete(key);
  for (const { lease } of wal.between(index, Infinity)) if (lease) ensureLease(leases, lease.ID, lease.TTL);
  // The WAL also has the revocations that etcd denied. A lease that still has keys has survived them.
  const attached = new Set(live.map((record) => records.keyValue(record).lease));
  for (const { lease } of wal.between(0, index)) {
    if (lease?.TTL !== undefined) ensureLease(leases, lease.ID, lease.TTL);
    else if (lease && !attached.has(lease.ID)) leases.delete(keyText(storedId(lease.ID)));
  }
  for (const id of attached) ensureLease(leases, id);
}

export function isAuthRequest(field: number): boolean {
  return field >= RequestField.authEnable;
}
