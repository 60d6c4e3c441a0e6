/** If the source of an unfinished restore is lost, the data that it has staged is the last copy. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, isContinuedBy, lossOf } from './copies.ts';
import { lossWord, type Plan } from './plan.ts';
import { bestOf, type Source } from './sources.ts';
import type { Copy, State } from './state.ts';

type Stranded = Source & { readonly directory: string };

/** The copies that no member may have continued from, the best first. */
export function strandedSources({ hosts, quorums }: State): readonly Stranded[] {
  const copies = [...hosts, ...quorums].flatMap(({ data }) => (data?.isComplete ? data : []));
  const isContinued = (data: Copy): boolean =>
    copies.some((copy) => isContinuedBy(data, copy) && !lossOf(data, copy)?.isCertain);
  const note = text.restore.unknownLoss({ corrupt: [] });
  const sources = hosts
    .flatMap(({ name, staged }) => staged.map((each) => ({ ...each, name: text.restore.staged({ ...each, name }) })))
    .filter(({ directory }, i, all) => all.findIndex((each) => each.directory === directory) === i)
    .flatMap((each) => (isContinued(each.data) ? [] : { ...each, isFile: false, isForeign: false, note }));
  const best = bestOf(sources)?.data;
  return sources.toSorted((a, b) => Number(b.data === best) - Number(a.data === best));
}

/** Where a restore of the staged data may be the better repair, any other plan needs a confirmation. */
export function withStranded(plan: Plan, state: State): Plan {
  const { stagedId } = state.hosts.find((host) => host.stagedId !== null) ?? {};
  if (plan.kind === 'restore' && plan.source === null) return plan;
  const noted = stagedId ? { ...plan, notes: [...plan.notes, text.keptStaged({ stagedId })] } : plan;
  const sources = strandedSources(state).filter(({ data }) =>
    plan.kind === 'restore' ? lossOf(data, plan.source!) !== null : state.quorums.length === 0,
  );
  if (sources.length === 0) return noted;
  const word = lossWord(
    [],
    sources.map(({ data }) => fingerprintOf(data)),
  );
  const remedy = text.lossRemedy.stranded({ ...plan, directory: sources[0]!.directory, word });
  return { ...noted, risks: [{ word, reason: text.stranded({ sources }), remedy }, ...plan.risks] };
}
