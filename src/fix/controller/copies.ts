/**
 * Whether one copy of the data has writes that another lacks. IDs, terms and revisions cannot tell: members that start on empty
 * disks get their old IDs again, and soon pass the old revision. So the keys themselves are compared.
 */
import { sum } from '../../base/sum.ts';
import { writesIn } from '../../checks/directories/logs.ts';
import { revisionBump } from '../restore-commands.ts';
import type { Copy, HostState, KeyState } from './state.ts';

export interface Loss {
  /** The keys that are missing or have another value. 0 if the lost writes are deletions, or survive only in a WAL. */
  readonly keys: number;
}

/** What is lost if `survivor` takes the place of `copy`; null if nothing. `isRemoved` if a repair has removed the copy's member. */
export function lossOf(copy: Copy, survivor: Copy, isRemoved = false): Loss | null {
  const isReplica = sharesRaftLog(copy, survivor, isRemoved);
  return lossOfKeys(copy, survivor, isReplica) ?? (hasNewerWal(copy, survivor, isReplica) ? { keys: 0 } : null);
}

/** What is lost if `survivor` takes the place of the data on a host. */
export function lossOn({ data, journal }: Pick<HostState, 'data' | 'journal'>, survivor: Copy): Loss | null {
  return data && lossOf(data, survivor, journal?.details?.steps.includes('remove'));
}

/**
 * Equal IDs do not prove it. A cluster that has formed anew lists the absent member as one that has never served, and
 * `--force-new-cluster` keeps only one member.
 */
function sharesRaftLog(copy: Copy, survivor: Copy, isRemoved: boolean): boolean {
  const served = survivor.members.flatMap(({ id, clientUrls }) => (clientUrls?.length ? id : []));
  const own = survivor.members.find(({ id }) => id === copy.memberId);
  if (own !== undefined) return served.includes(own.id);
  return isRemoved && copy.members.filter(({ id }) => served.includes(id)).length > 1;
}

function lossOfKeys(copy: Copy, survivor: Copy, isReplica: boolean): Loss | null {
  const continues = isContinuedBy(copy, survivor);
  // Raft loses no committed write, so a key that is missing has been deleted since.
  if (continues && isReplica && restoresOf(copy) === restoresOf(survivor)) return null;
  const shared = lastSharedRevision(copy, survivor);
  let keys = 0;
  for (const [name, own] of copy.keys) {
    const other = survivor.keys.get(name);
    // Otherwise, the survivor is known to have had a key only if it still has a later write of this copy.
    const isLost = continues
      ? own.modRevision > shared && !own.hasLease && other?.createRevision !== own.createRevision
      : other?.valueHash !== own.valueHash;
    if (isLost) keys++;
  }
  const hasDeletions = !continues && (shared > 0 || lastWriteOf(copy) > survivor.revision);
  return keys > 0 || hasDeletions ? { keys } : null;
}

/** Whether `later` can be the result of further writes to `copy`. */
function isContinuedBy(copy: Copy, later: Copy): boolean {
  // The leader of a later term has every entry that was committed, and has replaced the others.
  const isSettled = isSameCluster(copy, later) && later.term > copy.term;
  const revision = Math.min(lastWriteOf(copy), isSettled ? copy.committedRevision : Infinity);
  if (lastWriteOf(later) < revision && !(isUnwritten(later) && lastPutOf(later) >= lastPutOf(copy))) return false;
  let hasCommonKey = false;
  for (const [name, key] of later.keys) {
    const own = copy.keys.get(name);
    if (own?.createRevision === key.createRevision) hasCommonKey = true;
    if (key.createRevision > revision || (own && own.modRevision > revision)) continue;
    if (!copy.isComplete && (own === undefined || own.modRevision < key.modRevision)) continue;
    if (own === undefined || !canBecome(own, key, revision)) return false;
  }
  return hasCommonKey || [...copy.keys.values()].every(({ hasLease }) => hasLease);
}

/** Each update after `revision` takes a revision of its own. */
function canBecome(key: KeyState, later: KeyState, revision: number): boolean {
  const updates = later.version - key.version;
  const isUpdated = later.createRevision === key.createRevision && updates > 0;
  return isEqual(key, later) || (isUpdated && updates <= later.modRevision - revision);
}

function isEqual(key: KeyState, other: KeyState | undefined): boolean {
  return key.modRevision === other?.modRevision && key.valueHash === other.valueHash;
}

/** 0 if they have no write in common. */
function lastSharedRevision(copy: Copy, other: Copy): number {
  let last = 0;
  for (const [name, key] of copy.keys) if (isEqual(key, other.keys.get(name))) last = Math.max(last, key.modRevision);
  return last;
}

/** Next to a corrupt database, the WAL still shows which writes were committed. Only a replica is known to have any of them. */
function hasNewerWal(copy: Copy, survivor: Copy, isReplica: boolean): boolean {
  const log = copy.directory?.log.value;
  if (!log || copy.isComplete) return false;
  return writesIn(log, { from: isReplica ? survivor.index + 1 : 0, to: log.commitIndex }) > 0;
}

/** A snapshot has no cluster ID, but member IDs are as distinctive. */
export function isSameCluster(one: Copy, other: Copy): boolean {
  if (one.clusterId !== null && other.clusterId !== null) return one.clusterId === other.clusterId;
  return one.members.some(({ id }) => other.members.some((member) => member.id === id));
}

export function sharesHistory(one: Copy, other: Copy): boolean {
  return lastSharedRevision(one, other) > 0 || isContinuedBy(one, other) || isContinuedBy(other, one);
}

/** At least one billion higher, and a round number, so that the revision shows whether a client has written since. */
export function revisionAfterRestore(highest: number): number {
  return (Math.ceil(highest / revisionBump) + 1) * revisionBump;
}

function isUnwritten({ revision }: Copy): boolean {
  return revision % revisionBump === 0;
}

/** Rises with every restore. */
function restoresOf({ revision }: Copy): number {
  return Math.floor(revision / revisionBump);
}

function lastWriteOf(copy: Copy): number {
  return isUnwritten(copy) ? lastPutOf(copy) : copy.revision;
}

function lastPutOf({ keys }: Copy): number {
  return [...keys.values()].reduce((last, { modRevision }) => Math.max(last, modRevision), 1);
}

/** Changes with every write, but not with a restart or an election. */
export function fingerprintOf({ clusterId, revision, keys }: Copy): string {
  return [clusterId, revision, sum([...keys], ([name, { valueHash }]) => (name + valueHash) % 2 ** 28)].join(':');
}
