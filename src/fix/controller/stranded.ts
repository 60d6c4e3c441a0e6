/** If the source of an unfinished restore is lost, the data that it has staged is the last copy. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, lossOf } from './copies.ts';
import { lossWord, type Plan, type Risk } from './plan.ts';
import type { Source } from './sources.ts';
import type { Copy, HostState, State } from './state.ts';

type Holder = HostState & { readonly staged: Copy; readonly stagedId: string };

/** A host whose staged data may have writes that no member has. */
function holderIn({ hosts, quorums }: State): Holder | null {
  const host = hosts.find(({ staged }) => staged !== null);
  if (!host?.staged || !host.stagedId) return null;
  const { staged, stagedId } = host;
  const copies = [...hosts, ...quorums].flatMap(({ data }) => data ?? []);
  return copies.some((copy) => copy.isComplete && lossOf(staged, copy) === null) ? null : { ...host, staged, stagedId };
}

/** Null for the copy of a snapshot file, which may be old or from another cluster. */
export function strandedSource(state: State): Source | null {
  const holder = holderIn(state);
  if (!holder?.journal?.details?.restore?.origin.startsWith('member')) return null;
  const [name, note] = [text.restore.staged(holder), text.restore.unknownLoss({ corrupt: [] })];
  return { name, data: holder.staged, isFile: false, isForeign: false, note };
}

/** Keeps that data on disk. Where a restore of it is the better repair, the plan also needs a confirmation. */
export function withStranded(plan: Plan, state: State): Plan {
  const holder = holderIn(state);
  if (holder === null) return plan;
  if (plan.kind === 'restore' && (plan.source === null || lossOf(holder.staged, plan.source) === null)) return plan;
  const source = plan.kind === 'restore' || state.quorums.length === 0 ? strandedSource(state) : null;
  const word = lossWord([], [fingerprintOf(holder.staged)]);
  const risks: readonly Risk[] = source
    ? [{ word, reason: text.stranded(source), remedy: text.lossRemedy.outage({ ...plan, word }) }]
    : [];
  return {
    ...plan,
    keepsStaged: true,
    risks: [...risks, ...plan.risks],
    notes: [...plan.notes, text.keptStaged(holder)],
  };
}
