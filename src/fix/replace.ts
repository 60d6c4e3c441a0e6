/** Replaces members by empty ones, which get the data from the others. */
import { formatList } from '../base/figures.ts';
import type { ClusterEvidence, MemberEvidence } from '../collect/cluster-evidence.ts';
import { memberState } from '../checks/state/member-state.ts';
import { clusterList } from '../checks/repairs/initial-cluster.ts';
import { planReplacement } from '../checks/repairs/replacement.ts';
import { demandMajority, type Procedure } from './procedure.ts';
import { findTargets, isRemoved } from './replace-targets.ts';
import { demandReplaceable } from './replaceable.ts';

/** For `wanted` and `peerUrls` see findTargets. */
export function replaceProcedure(
  evidence: ClusterEvidence,
  wanted: readonly string[],
  peerUrls: readonly string[],
): Procedure {
  demandMajority(evidence);
  const targets = findTargets(evidence, wanted, peerUrls);
  demandReplaceable(
    evidence,
    evidence.members.filter(({ id }) => targets.some((target) => target.id === id)),
  );
  const again = targets.map((target) => clusterList([target], target)).join(' ');
  return {
    words: planWords(evidence, targets),
    steps: planReplacement(evidence, targets),
    notes: [
      'Until all have caught up, the cluster bears the loss of one member less.',
      `To go on after an interrupt: bench fix replace ${again} --endpoints ...`,
    ],
  };
}

function planWords(evidence: ClusterEvidence, targets: readonly MemberEvidence[]): string {
  const names = formatList(targets.map(({ name }) => name));
  const isOne = targets.length === 1;
  const areAdded = targets.every((target) => !isRemoved(target) && memberState(target, evidence) === 'unstarted');
  if (areAdded) return `${names} ${isOne ? 'is' : 'are'} added already, and ${isOne ? 'has' : 'have'} not started.`;
  return isOne
    ? `${names} gets the data of the others. What only its own disk has is not in the cluster any more.`
    : `${names} get the data of the others. What only their own disks have is not in the cluster any more.`;
}
