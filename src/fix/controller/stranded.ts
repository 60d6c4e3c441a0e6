/** If the source of an unfinished restore is lost, the data that it has staged is the last copy. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, isContinuedBy, lossOf } from './copies.ts';
import { lossWord, type Plan } from './plan.ts';
import { bestOf, type Source } from './sources.ts';
import type { State } from './state.ts';

/** The copies that no member may have continued from, the best first. */
export function strandedSources({ hosts, quorums }: State): readonly Source[] {
  const copies = [...hosts, ...quorums].flatMap(({ data }) => (data?.isComplete ? data : []));
  const note = text.restore.unknownLoss({ corrupt: [] });
  const sources = hosts
    .flatMap(({ name, staged }) => staged.map((each) => ({ ...each, name })))
    .filter(({ data }) => !copies.some((copy) => isContinuedBy(data, copy)))
    .map((each) => ({ name: text.restore.staged(each), data: each.data, isFile: false, isForeign: false, note }));
  const best = bestOf(sources)?.data;
  return sources.toSorted((a, b) => Number(b.data === best) - Number(a.data === best));
}

/** Where a restore of the staged data is the better repair, any other plan needs a confirmation. */
export function withStranded(plan: Plan, state: State): Plan {
  const { stagedId } = state.hosts.find((host) => host.stagedId !== null) ?? {};
  if (plan.kind === 'restore' && plan.source === null) return plan;
  const noted = stagedId ? { ...plan, notes: [...plan.notes, text.keptStaged({ stagedId })] } : plan;
  const source = strandedSources(state).find(({ data }) =>
    plan.kind === 'restore' ? lossOf(data, plan.source!) !== null : state.quorums.length === 0,
  );
  if (source === undefined) return noted;
  const word = lossWord([], [fingerprintOf(source.data)]);
  const risk = { word, reason: text.stranded(source), remedy: text.lossRemedy.outage({ ...plan, word }) };
  return { ...noted, risks: [risk, ...plan.risks] };
}
