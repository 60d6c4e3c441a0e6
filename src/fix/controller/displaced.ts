/** Until clients write to the data of an unfinished restore, the data that it has moved aside is still that of the cluster. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, isUnwritten, lossOf } from './copies.ts';
import { describeLosses, type Losing } from './losses.ts';
import { lossWord, type Plan } from './plan.ts';
import { type Copy, type HostState, isSuperseded, type State } from './state.ts';

export function hasUnusedRestore(host: HostState): boolean {
  const { quorum, data, installedId, journal } = host;
  const isUnfinished = installedId === journal?.details?.id || isSuperseded(host);
  return isUnfinished && quorum === null && (!data?.isComplete || isUnwritten(data));
}

/** The hosts whose displaced data has writes that `survivor` lacks. */
export function displacedLosses(survivor: Copy, hosts: readonly HostState[]): readonly Losing[] {
  return hosts.filter(hasUnusedRestore).flatMap((host) => {
    const { kept, installedId } = host;
    const isInUse = hosts.some((other) => other.installedId === installedId && !hasUnusedRestore(other));
    const loss = kept?.id === installedId && !isInUse && lossOf(kept.data, survivor);
    return loss ? { ...host, data: kept.data, ...loss } : [];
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
