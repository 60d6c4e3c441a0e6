/** The last copy of some writes may be what an unfinished restore has staged, or what a repair has rescued from deleted files. */
import { shellLine } from '../../base/shell-line.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, isContinuedBy, lossOf } from './copies.ts';
import { lossWord, type Plan } from './plan.ts';
import { bestOf, type Source } from './sources.ts';
import type { Copy, State } from './state.ts';

interface Stranded extends Source {
  /** Relative to the data directories, unless `isFile`. */
  readonly path: string;
  /** False for what an undo has staged, so a restart of the members returns to the state before that undo. */
  readonly wasInService: boolean;
}

/** The copies that no member may have continued from, the best first. */
export function strandedSources({ hosts, quorums, rescued }: State): readonly Stranded[] {
  const copies = [...hosts, ...quorums].flatMap(({ data }) => (data?.isComplete ? data : []));
  const isContinued = (data: Copy): boolean =>
    copies.some((copy) => isContinuedBy(data, copy) && !lossOf(data, copy)?.isCertain);
  const note = text.restore.unknownLoss({ corrupt: [] });
  const onHosts = hosts.flatMap(({ name, staged }) =>
    staged.map(({ directory, origin, data }) => ({
      data,
      path: directory,
      name: text.restore.staged({ directory, name }),
      isFile: false,
      wasInService: !origin.startsWith('undo'),
    })),
  );
  // A finished restore has either used the snapshot, or asked about it.
  const isSettled = (id: string): boolean =>
    hosts.some(
      ({ lastRestore: last, unusedId, journal }) =>
        last && last.id >= id && !unusedId && journal?.details?.id !== last.id,
    );
  const files = rescued.flatMap(({ id, data }) =>
    isSettled(id)
      ? []
      : { data, path: data.file, name: text.restore.rescued({ path: data.file }), isFile: true, wasInService: true },
  );
  const sources = [...onHosts, ...files]
    .filter(({ path }, i, all) => all.findIndex((each) => each.path === path) === i)
    .flatMap((each) => (isContinued(each.data) ? [] : { ...each, isForeign: false, note }));
  const best = bestOf(sources)?.data;
  return sources.toSorted((a, b) => Number(b.data === best) - Number(a.data === best));
}

/** The arguments of `bench fix restore`. */
export function wordsFor({ path, isFile }: Stranded): string {
  return shellLine(isFile ? [path] : ['--from', path]);
}

/** Where a restore of such a copy may be the better repair, any other plan needs a confirmation. */
export function withStranded(plan: Plan, state: State): Plan {
  const { stagedId } = state.hosts.find((host) => host.stagedId !== null) ?? {};
  if (plan.kind === 'restore' && plan.source === null) return plan;
  const noted = stagedId ? { ...plan, notes: [...plan.notes, text.keptStaged({ stagedId })] } : plan;
  const sources = strandedSources(state).filter(({ data, isFile, wasInService }) => {
    if (plan.kind === 'restore') return lossOf(data, plan.source!) !== null;
    return plan.kind === 'replace' ? isFile : wasInService && state.quorums.length === 0;
  });
  if (sources.length === 0) return noted;
  const word = lossWord(
    [],
    sources.map(({ data }) => fingerprintOf(data)),
  );
  const remedy = text.lossRemedy.stranded({ ...plan, source: wordsFor(sources[0]!), word });
  return { ...noted, risks: [{ word, reason: text.stranded({ sources }), remedy }, ...plan.risks] };
}
