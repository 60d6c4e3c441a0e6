/** The confirmations for writes that are only in data that a repair has moved aside. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, lastWriteOf, lossOf } from './copies.ts';
import { quorumFor } from './invariants.ts';
import { describeLosses, type Losing } from './losses.ts';
import { type Invocation, lossWord, type Plan, type Risk } from './plan.ts';
import type { Source } from './sources.ts';
import type { Copy, HostState, State } from './state.ts';

/** The agreement to the repair that has displaced the data does not carry over to another repair. */
export function withDisplaced(plan: Plan, state: State): Plan {
  const survivor = survivorOf(plan, state);
  if (survivor === null) return plan;
  const losing = state.hosts.flatMap((host) => {
    const data = host.displaced.find((each) => lossOf(each, survivor.data));
    return data && plan.hosts.includes(host.host) ? { ...host, data, ...lossOf(data, survivor.data)! } : [];
  });
  if (losing.length === 0) return plan;
  const word = wordFor(losing, survivor.identity);
  const reason = text.displaced(describeLosses(losing, survivor.name));
  return { ...plan, risks: [{ word, reason, remedy: text.lossRemedy.displaced({ ...plan, word }) }, ...plan.risks] };
}

/** The data that is in service after the plan. A serving cluster changes before the confirmation, so only its ID identifies it. */
export function survivorOf(plan: Plan, state: State): { data: Copy; name: string; identity: string } | null {
  if (plan.kind === 'abandon') return null;
  const data = plan.kind === 'replace' ? quorumFor(plan, state)!.data : plan.source;
  if (data === null) return null;
  return {
    data,
    name: text[plan.kind].survivor,
    identity: plan.kind === 'replace' ? plan.clusterId : fingerprintOf(data),
  };
}

/** The copies that an undo can return to may have diverged, and the newest may be corrupt. */
export function risksOfChoice({ flags }: Invocation, source: Source, old: readonly HostState[]): readonly Risk[] {
  // The revision of a corrupt copy is only a lower bound.
  const mayBeAhead = (copy: Copy): boolean => !copy.isComplete || lastWriteOf(copy) > lastWriteOf(source.data);
  const isLost = (copy: Copy | null): boolean => {
    const loss = copy && lossOf(copy, source.data);
    return !!loss && (mayBeAhead(copy) || loss.isCertain);
  };
  const losing = old.flatMap((host) => {
    const data = [host.data, ...host.displaced].find(isLost);
    return data ? { ...host, data, ...lossOf(data, source.data)! } : [];
  });
  if (losing.length === 0) return [];
  const word = wordFor(losing, fingerprintOf(source.data));
  const { worst, reason } = describeLosses(losing, source.name);
  const remedy = worst.data.isComplete
    ? text.undo.divergedRemedy({ member: worst, flags, word })
    : text.undo.corruptRemedy({ ...worst, id: worst.kept?.data === worst.data ? worst.kept.id : null, word });
  return [{ word, reason: text.undo.diverged({ reason }), remedy }];
}

export function wordFor(losing: readonly Losing[], survivor: string): string {
  return lossWord([], [survivor, ...losing.map(({ data, keys }) => [fingerprintOf(data), keys])]);
}
