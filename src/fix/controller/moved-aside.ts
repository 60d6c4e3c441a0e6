/** The confirmations for writes that are only in data that a repair has moved aside. */
import { maxOf } from '../../base/extremes.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, isSameCluster, lastWriteOf, lossOf } from './copies.ts';
import { quorumFor } from './invariants.ts';
import { describeLosses, type Losing } from './losses.ts';
import { type Invocation, lossWord, type Plan, type Risk } from './plan.ts';
import type { Source } from './sources.ts';
import type { Copy, HostState, State } from './state.ts';

/** The agreement to the repair that has displaced the data does not carry over to another repair. */
export function withDisplaced(plan: Plan, state: State): Plan {
  const survivor = plan.kind === 'replace' ? quorumFor(plan, state)!.data : plan.kind === 'restore' && plan.source;
  if (!survivor) return plan;
  const losing = state.hosts.flatMap((host) => {
    const data = host.displaced.find((each) => lossOf(each, survivor));
    return data && plan.hosts.includes(host.host) ? { ...host, data, ...lossOf(data, survivor)! } : [];
  });
  if (losing.length === 0) return plan;
  // A serving cluster changes between the refusal and the confirmation.
  const word = wordFor(losing, plan.kind === 'replace' ? plan.clusterId : fingerprintOf(survivor));
  const reason = text.displaced(describeLosses(losing, text[plan.kind === 'replace' ? 'replace' : 'restore'].survivor));
  return { ...plan, risks: [{ word, reason, remedy: text.lossRemedy.displaced({ ...plan, word }) }, ...plan.risks] };
}

/** Whether the members have lost their data, or have gone back to before the last repair. What it moved aside may then be the newest. */
export function hasLostRevision(hosts: readonly HostState[]): boolean {
  const recorded = hosts.flatMap(({ unusedId, lastMembers, lastRestore }) =>
    unusedId === null ? ((lastMembers ?? lastRestore)?.revision ?? []) : [],
  );
  return intactRevisionOn(hosts) < maxOf(recorded, 2);
}

function intactRevisionOn(hosts: readonly HostState[]): number {
  return maxOf(
    hosts.flatMap(({ data }) => (data?.isComplete ? data.revision : [])),
    0,
  );
}

/** A finished repair may have discarded that data on purpose, so only the user can tell whether it is the better source. */
export function withRetired(plan: Plan, { hosts }: State): Plan {
  const source = plan.kind === 'restore' && plan.source;
  if (!source) return plan;
  const isAhead = (copy: Copy): boolean =>
    lastWriteOf(copy) > Math.max(lastWriteOf(source), intactRevisionOn(hosts)) ||
    (!copy.isComplete && isSameCluster(copy, source) && copy.index > source.index);
  const losing = hosts.flatMap((host) =>
    host.retired.flatMap(({ id, data }) => {
      const loss = isAhead(data) && lossOf(data, source);
      return loss ? { ...host, id, data, ...loss } : [];
    }),
  );
  if (losing.length === 0) return plan;
  const [word, newest] = [wordFor(losing, fingerprintOf(source)), losing.toSorted(byNewest)[0]!];
  const risk = { word, reason: text.retired(newest), remedy: text.lossRemedy.retired({ word }) };
  return { ...plan, risks: [risk, ...plan.risks] };
}

function byNewest({ data: a }: Losing, { data: b }: Losing): number {
  return lastWriteOf(b) - lastWriteOf(a);
}

/** The copies that an undo can return to may have diverged. */
export function risksOfChoice({ flags }: Invocation, source: Source, old: readonly HostState[]): readonly Risk[] {
  const isAhead = (copy: Copy): boolean => lastWriteOf(copy) > lastWriteOf(source.data);
  const isLost = (copy: Copy | null): boolean => {
    const loss = copy?.isComplete && lossOf(copy, source.data);
    return !!loss && (isAhead(copy) || loss.isCertain);
  };
  const losing = old.flatMap((host) => {
    const data = [host.data, ...host.displaced].find(isLost);
    return data ? { ...host, data, ...lossOf(data, source.data)! } : [];
  });
  if (losing.length === 0) return [];
  const word = wordFor(losing, fingerprintOf(source.data));
  const { worst, reason } = describeLosses(losing, source.name);
  return [
    { word, reason: text.undo.diverged({ reason }), remedy: text.undo.divergedRemedy({ member: worst, flags, word }) },
  ];
}

function wordFor(losing: readonly Losing[], survivor: string): string {
  return lossWord([], [survivor, ...losing.map(({ data, keys }) => [fingerprintOf(data), keys])]);
}
