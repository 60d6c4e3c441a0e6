/** Chooses the steps for whoever runs a cluster. If the possible distributions differ in them, it lists the steps of each candidate, none of them executable. */
import { shellLine } from '../../base/shell-line.ts';
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import { type Distribution, isKubernetes, isVendor } from './distribution.ts';
import type { HandStep, RepairStep } from './repair.ts';
import { whoRuns } from './who-runs-it.ts';

export function byDistribution(
  evidence: Pick<ClusterEvidence, 'members' | 'keyMarks'>,
  stepsFor: (distribution: Distribution) => readonly RepairStep[],
): readonly RepairStep[] {
  const candidates = whoRuns(evidence);
  const alike = new Map<string, Distribution[]>();
  for (const candidate of candidates) {
    const steps = JSON.stringify(stepsFor(candidate));
    alike.set(steps, [...(alike.get(steps) ?? []), candidate]);
  }
  if (alike.size === 1) return stepsFor(candidates[0]!);
  return [...alike.values()].flatMap((same) => stepsFor(same[0]!).map((step) => alternative(same, step)));
}

/** A command that could be pasted, or that `bench fix` runs, might be wrong for the other candidates. */
function alternative(distributions: readonly Distribution[], step: RepairStep): HandStep {
  const names = distributions.map(({ name }) => name).join(' or ');
  const hand = step.do === 'by-hand' ? step : { where: 'where etcdctl works', lines: linesOf(step), until: null };
  const defragments = step.do === 'defragment' ? [step.member] : step.do === 'by-hand' ? step.defragments : undefined;
  const where = `if it is ${names}, ${hand.where}`;
  return { do: 'by-hand', where, lines: hand.lines, until: hand.until, ...(defragments && { defragments }) };
}

function linesOf(step: Exclude<RepairStep, HandStep>): readonly string[] {
  const etcdctl = (...words: readonly string[]): string => shellLine(['etcdctl', ...words]);
  switch (step.do) {
    case 'remove': {
      const check = step.needsCopy ? ['# continue only if the copy step has printed Copy verified'] : [];
      return [...check, etcdctl('member', 'remove', step.member.id)];
    }
    case 'add': {
      const kind = step.isLearner ? ['--learner'] : [];
      return [etcdctl('member', 'add', step.member.name, ...kind, `--peer-urls=${step.member.peerUrls.join()}`)];
    }
    case 'save':
      return [
        etcdctl(`--endpoints=${step.member.endpoint ?? 'URL'}`, 'snapshot', 'save', 'FILE'),
        '# continue only if bench check --backup FILE reports an intact snapshot',
      ];
    case 'defragment':
      return [etcdctl(`--endpoints=${step.member.endpoint ?? 'URL'}`, '--command-timeout=10m', 'defrag')];
    case 'move-leader':
      return [etcdctl(`--endpoints=${step.from.endpoint ?? 'URL'}`, 'move-leader', step.to.id)];
    case 'disarm':
      return [etcdctl('alarm', 'disarm')];
    case 'compact':
      return [etcdctl('compact', '--physical', String(step.revision))];
  }
}

/** Who runs etcd, and where its flags are set. Null for a standalone etcd. */
export function describeDistribution(evidence: Pick<ClusterEvidence, 'members' | 'keyMarks'>): string | null {
  const candidates = whoRuns(evidence);
  const known = candidates.find(isKubernetes);
  if (known === undefined) return null;
  if (candidates.length > 1)
    return 'this etcd belongs to a Kubernetes distribution that bench cannot identify: follow only the steps for yours';
  const untested = isVendor(known) ? ', and bench has no tested procedure for it' : '';
  return `${known.name} runs this etcd (configuration: ${known.settings})${untested}`;
}
