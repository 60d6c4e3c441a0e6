/** Compares the logs of two members, by Raft's rule: where both have an entry of the same term, they are equal up to it. */
import { sum } from '../../base/sum.ts';
import type { LogEvidence, Span } from '../../collect/directories.ts';

export function lastOf({ terms }: LogEvidence): { readonly term: number; readonly index: number } {
  const { term, to } = terms.at(-1)!;
  return { term, index: to };
}

/** For sorting, the newest first: as Raft elects. */
export function newestFirst(a: LogEvidence, b: LogEvidence): number {
  return lastOf(b).term - lastOf(a).term || lastOf(b).index - lastOf(a).index;
}

export function firstIndexOf({ terms }: Pick<LogEvidence, 'terms'>): number {
  return terms[0]!.from;
}

/** The last entry that both have; null if none is in what is left of both. */
export function commonIndex(a: LogEvidence, b: LogEvidence): number | null {
  const shared = a.terms.flatMap((own) => {
    const other = b.terms.find(({ term }) => term === own.term);
    const to = Math.min(own.to, other?.to ?? -1);
    return other !== undefined && to >= Math.max(own.from, other.from) ? [to] : [];
  });
  return shared.at(-1) ?? null;
}

export function writesIn({ writes }: Pick<LogEvidence, 'writes'>, { from, to }: Span): number {
  return sum(writes, (span) => Math.max(0, Math.min(span.to, to) - Math.max(span.from, from) + 1));
}

export function writesAfter(log: Pick<LogEvidence, 'writes'>, index: number): number {
  return writesIn(log, { from: index + 1, to: Infinity });
}

export function lastWriteUpTo({ writes }: LogEvidence, index: number): number | null {
  const span = writes.findLast(({ from }) => from <= index);
  return span === undefined ? null : Math.min(span.to, index);
}

/** Whether `other` has committed what the newest log does not have. Raft never lets that happen: a restore or a forced start does. */
export function hasOwnHistory(other: LogEvidence, newest: LogEvidence): boolean {
  const from = Math.max(firstIndexOf(other), firstIndexOf(newest));
  const common = commonIndex(other, newest);
  if (common === null) return other.commitIndex >= from;
  // A forced start puts its own entries in the place of others, in their term. The first entry may be a snapshot.
  const both = { from: from + 1, to: common };
  return other.commitIndex > common || writesIn(other, both) !== writesIn(newest, both);
}
