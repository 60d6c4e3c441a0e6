/** The last copy of some writes may be what an unfinished restore has staged, or what a repair has rescued from deleted files. */
import { shellLine } from '../../base/shell-line.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, isContinuedBy, lossOf } from './copies.ts';
import { lossWord, type Plan } from './plan.ts';
import { rescuedUnder } from './rescued.ts';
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
  const onHosts = hosts.flatMap(({ name, staged }) =>
    staged.map(({ directory, origin, data }) => ({
      ...sourceOf(data, text.restore.staged({ directory, name })),
      ...{ path: directory, isFile: false, wasInService: !origin.startsWith('undo') },
    })),
  );
  const sources = [...onHosts, ...rescued.map(rescuedSource)]
    .filter(({ path }, i, all) => all.findIndex((each) => each.path === path) === i)
    .filter(({ data }) => !isContinued(data));
  const best = bestOf(sources)?.data;
  return sources.toSorted((a, b) => Number(b.data === best) - Number(a.data === best));
}

export function withoutStranded(state: State): State {
  return { ...state, rescued: [], hosts: state.hosts.map((host) => ({ ...host, staged: [] })) };
}

function sourceOf(data: Copy, name: string): Omit<Source, 'isFile'> {
  return { data, name, isForeign: false, note: text.restore.unknownLoss({ corrupt: [] }) };
}

function rescuedSource(data: Copy): Stranded {
  const path = data.file;
  return { ...sourceOf(data, text.restore.rescued({ path })), path, isFile: true, wasInService: true };
}

/** The arguments of `bench fix restore`. */
export function wordsFor({ path, isFile }: Stranded): string {
  return shellLine(isFile ? [path] : ['--from', path]);
}

/** Where a restore of such a copy may be the better repair, any other plan needs a confirmation. `snapshot` is that of a restore. */
export function withStranded(plan: Plan, state: State, snapshot: Copy | null = null): Plan {
  const { stagedId } = state.hosts.find((host) => host.stagedId !== null) ?? {};
  const isResumed = plan.kind === 'restore' && plan.source === null;
  const notes = stagedId && !isResumed ? [...plan.notes, text.keptStaged({ stagedId })] : plan.notes;
  const { settled, unproven } = rescuedUnder(plan, state, snapshot);
  const noted = { ...plan, notes, settles: settled.map(({ file }) => file) };
  const stranded = strandedSources(state).filter(({ data, isFile, wasInService }) => {
    if (plan.kind === 'abandon') return wasInService && state.quorums.length === 0;
    if (isFile) return unproven.includes(data);
    return plan.kind === 'restore' && plan.source !== null && lossOf(data, plan.source) !== null;
  });
  const doubtful = unproven.filter((each) => stranded.every(({ data }) => data !== each));
  const sources = [...stranded, ...doubtful.map(rescuedSource)];
  if (sources.length === 0) return noted;
  const fingerprints = sources.map(({ data }) => fingerprintOf(data));
  // Without that, the word for one repair would give up a rescued snapshot for any other data.
  const survivor = plan.kind === 'restore' ? plan.origin : plan.kind;
  const word = lossWord([], unproven.length > 0 ? [survivor, ...fingerprints] : fingerprints);
  const remedy = stranded[0]
    ? text.lossRemedy.stranded({ ...plan, source: wordsFor(stranded[0]), word })
    : text.lossRemedy.rescued({ word });
  return { ...noted, risks: [{ word, reason: text.stranded({ sources }), remedy }, ...plan.risks] };
}
