/** Which members hold other data than others, as far as hashes and revisions tell. */
import { type MemberEvidence, statusOf } from './cluster-evidence.ts';

export function hasEqualData(a: MemberEvidence, b: MemberEvidence): boolean {
  return areComparable(a, b) && a.hash.value?.hash === b.hash.value?.hash && !hasOtherData(a, b);
}

export function hasOtherData(a: MemberEvidence, b: MemberEvidence): boolean {
  if (areComparable(a, b) && a.hash.value?.hash !== b.hash.value?.hash) return true;
  return [lacksRevisions, readsBehind, isFarAhead].some((differs) => differs(a, b) || differs(b, a));
}

/**
 * A linearizable read on `a` lacks revisions that `b` had reported before. Unlike a comparison of applied indexes, this also works
 * if a restore has begun a new Raft log under the old IDs.
 */
export function readsBehind(a: MemberEvidence, b: MemberEvidence): boolean {
  return (a.reads?.value?.linearizable?.revision ?? Infinity) < (b.status.value?.revision ?? 0);
}

function areComparable({ hash: { value: a } }: MemberEvidence, { hash: { value: b } }: MemberEvidence): boolean {
  return a !== null && b !== null && a.revision === b.revision && a.compactRevision === b.compactRevision;
}

/**
 * `a` has applied the same entries as `b` and is at an older revision: it has lost or skipped writes. This shows where no
 * hash can be compared, because the others have compacted the revision at which `a` stands. An entry adds one revision at
 * most, so `a` may only be behind by the entries that it had not applied yet. etcd reads both figures one after the other,
 * so the older status of the one that is behind is compared with the newer one of the other, and its revision the other way.
 */
function lacksRevisions(a: MemberEvidence, b: MemberEvidence): boolean {
  if (a.status.value === null || a.later === null || b.status.value === null || b.later === null) return false;
  const applied = a.status.value.appliedIndex;
  if (applied === 0) return false; // releases before 3.4 do not tell it
  // The check's own request for the alarms is an entry too, and would hide a single lost write.
  const keepsUp = applied >= b.status.value.appliedIndex && a.later.appliedIndex >= b.later.appliedIndex;
  const entriesBehind = keepsUp ? 0 : Math.max(0, b.later.appliedIndex - applied);
  return b.status.value.revision - a.later.revision > entriesBehind;
}

/** `a` has dropped history that `b` is still to write, so the two have not the same. */
function isFarAhead({ hash }: MemberEvidence, b: MemberEvidence): boolean {
  const revision = statusOf(b)?.revision ?? null;
  return hash.value !== null && revision !== null && hash.value.compactRevision > revision;
}
