/** If the source of an unfinished restore is lost, the data that it has staged is the last copy. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, isContinuedBy, lossOf } from './copies.ts';
import { lossWord, type Plan } from './plan.ts';
import type { Source } from './sources.ts';
import type { Copy, State } from './state.ts';

function copiesIn({ hosts, quorums }: State): readonly Copy[] {
  return [...hosts, ...quorums].flatMap(({ data }) => (data?.isComplete ? data : []));
}

/** Null if any member may have continued from it, and for the copy of a snapshot file, which may be old or from another cluster. */
export function strandedSource(state: State): Source | null {
  const { staged: data, stagedId, name } = state.hosts.find(({ staged }) => staged !== null) ?? {};
  if (!data?.isFromMember) return null;
  if (copiesIn(state).some((copy) => isContinuedBy(data, copy))) return null;
  const note = text.restore.unknownLoss({ corrupt: [] });
  return {
    name: text.restore.staged({ name: name!, stagedId: stagedId! }),
    data,
    isFile: false,
    isForeign: false,
    note,
  };
}

/** Where a restore of the staged data is the better repair, any other plan needs a confirmation. */
export function withStranded(plan: Plan, state: State): Plan {
  const { stagedId } = state.hosts.find((host) => host.stagedId !== null) ?? {};
  if (!stagedId || (plan.kind === 'restore' && plan.id === stagedId)) return plan;
  const noted = { ...plan, notes: [...plan.notes, text.keptStaged({ stagedId })] };
  const source = plan.kind === 'restore' || state.quorums.length === 0 ? strandedSource(state) : null;
  if (source === null) return noted;
  if (plan.kind === 'restore' && (plan.source === null || lossOf(source.data, plan.source) === null)) return noted;
  const word = lossWord([], [fingerprintOf(source.data)]);
  const risk = { word, reason: text.stranded(source), remedy: text.lossRemedy.outage({ ...plan, word }) };
  return { ...noted, risks: [risk, ...plan.risks] };
}
