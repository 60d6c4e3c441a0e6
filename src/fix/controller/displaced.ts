/** Until the data of an unfinished restore serves, the data that it has moved aside is still that of the cluster. */
import type { Journal } from '../../collect/repair-journal.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, isUnwritten, lossOf } from './copies.ts';
import { describeLosses, type Losing } from './losses.ts';
import { lossWord, type Plan } from './plan.ts';
import type { Copy, HostState, State } from './state.ts';

export function hasUnusedRestore(host: HostState): boolean {
  return isUnfinished(host.journal, host.installedId) && !isInUse(host);
}

export function isUnfinished(journal: Journal | null, restoreId: string | null): boolean {
  return restoreId === journal?.details?.id || restoreId === journal?.details?.supersedes;
}

function isInUse({ quorum, data }: HostState): boolean {
  return quorum !== null || (!!data?.isComplete && !isUnwritten(data));
}

export function displacedOn({ kept, journal }: HostState, hosts: readonly HostState[]): Copy | null {
  if (kept === null || !isUnfinished(journal, kept.id)) return null;
  return hosts.some((host) => host.installedId === kept.id && isInUse(host)) ? null : kept.data;
}

/** The hosts whose displaced data has writes that `survivor` lacks. */
export function displacedLosses(survivor: Copy, hosts: readonly HostState[]): readonly Losing[] {
  return hosts.flatMap((host) => {
    const data = displacedOn(host, hosts);
    // An install that was cut short leaves it as the data of the host, which the plan compares anyway.
    const isSeen = data && host.data && fingerprintOf(data) === fingerprintOf(host.data);
    const loss = data && !isSeen && lossOf(data, survivor);
    return loss ? { ...host, data, ...loss } : [];
  });
}

/** The agreement to the unfinished restore does not carry over to another. */
export function withDisplaced(plan: Plan, { hosts }: State): Plan {
  if (plan.kind !== 'restore' || plan.source === null) return plan;
  const losing = displacedLosses(plan.source, hosts);
  if (losing.length === 0) return plan;
  const word = lossWord([], [plan.source, ...losing.map(({ data }) => data)].map(fingerprintOf));
  const reason = text.displaced(describeLosses(losing, text.restore.survivor));
  return { ...plan, risks: [{ word, reason, remedy: text.lossRemedy.displaced({ ...plan, word }) }, ...plan.risks] };
}
