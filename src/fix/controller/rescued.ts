/** What a plan means for the snapshots that were rescued from deleted files. */
import { lossOf } from './copies.ts';
import { quorumFor } from './invariants.ts';
import type { Plan } from './plan.ts';
import type { Copy, State } from './state.ts';

/**
 * The rescued snapshots whose writes are neither proven to survive nor on a host, about whose data the plan asks anyway. A replacement
 * settles only those that it discards, because one that the quorum has continued may still become the last copy.
 */
export function rescuedUnder(
  plan: Plan,
  state: State,
  snapshot: Copy | null,
): Readonly<Record<'settled' | 'unproven', readonly Copy[]>> {
  if (plan.kind === 'abandon') return { settled: [], unproven: [] };
  const staged = state.hosts.flatMap((host) => host.staged).find(({ directory }) => directory.endsWith(plan.id));
  const survivor =
    plan.kind === 'restore' ? (plan.source ?? snapshot ?? staged?.data ?? null) : quorumFor(plan, state)!.data;
  const isIn = (copies: readonly (Copy | null)[], data: Copy): boolean =>
    copies.some((copy) => copy?.isComplete && lossOf(data, copy) === null);
  const unproven = state.rescued.filter((data) => !isIn([survivor, ...state.hosts.map((host) => host.data)], data));
  if (plan.kind === 'restore') return { unproven, settled: state.rescued };
  const leaving = state.hosts.flatMap(({ host, data }) => (plan.hosts.includes(host) ? data : []));
  const isDiscarded = (data: Copy): boolean =>
    unproven.includes(data) || (isIn(leaving, data) && !isIn([survivor], data));
  return { unproven, settled: state.rescued.filter(isDiscarded) };
}
