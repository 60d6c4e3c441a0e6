/** The check that every server that answers belongs to the cluster, and the way back for one that does not. */
import { formatCount, formatNumber } from '../../base/figures.ts';
import { type ClusterEvidence, type OutsiderEvidence } from '../../collect/cluster-evidence.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import type { Check } from '../check.ts';
import { describeDistribution } from '../repairs/by-distribution.ts';
import { printSteps } from '../repairs/print-steps.ts';
import type { PrintedStep } from '../repairs/repair.ts';
import { planReplacement } from '../repairs/replacement.ts';
import { itsData } from '../setting-words.ts';
import { planJoin, planReturn } from './disaster-remedies.ts';
import { memberState, highestRevision } from '../state/member-state.ts';
import { mayReplace } from './remedies.ts';

export const outsiders: Check<ClusterEvidence> = {
  ...clusterRules.outsiders,
  judge: (evidence) => {
    const all = evidence.outsiders;
    if (all.length === 0) return { status: 'pass', evidence: 'nobody else answers' };
    return {
      status: 'fail',
      effect: 'wrong-data',
      trouble: troubleOf[all[0]!.kind],
      members: evidence.members.filter(({ id }) => all.some(({ listedAs }) => listedAs === id)),
      evidence: all.map((outsider) => outsiderWords(outsider, evidence)).join('; '),
      remedy: [...new Set(all.map((outsider) => remedyFor(outsider, evidence)))].join(' '),
      commands: all.flatMap((outsider) => printSteps(evidence, stepsBack(outsider, evidence))),
    };
  },
};

const troubleOf = {
  'other-cluster': 'other-cluster',
  'same-ids': 'other-cluster',
  'own-list': 'forced',
  removed: 'removed',
} as const;

function outsiderWords({ kind, endpoint, name, listedAs, memberId, ownList }: OutsiderEvidence, of: ClusterEvidence) {
  const who = name === '' ? endpoint : `the server ${name}`;
  const twin = of.members.find(({ id }) => id === memberId)?.name ?? 'a member';
  switch (kind) {
    case 'other-cluster':
      if (listedAs !== null) return `${who} runs a cluster of its own, though the others have it in their member list`;
      return ownList.length === 1
        ? `${who} runs a cluster of its own`
        : `${who} belongs to another cluster, with the members ${ownList.join(', ')}`;
    case 'same-ids':
      return `${endpoint} and ${twin} are two clusters with the same ids: each was started alone, with default settings`;
    case 'own-list':
      return `${who} runs a cluster of its own, as after a start with --force-new-cluster: its member list has only ${ownList.join(', ')}`;
    case 'removed':
      return `${who} was removed from the cluster, and still runs and answers`;
  }
}

function remedyFor(outsider: OutsiderEvidence, evidence: ClusterEvidence): string {
  const { kind, listedAs, status } = outsider;
  if (kind === 'removed') return `Stop it, and move away ${itsData}. Nobody must read from it.`;
  if (kind === 'other-cluster' && listedAs === null) return 'Ask about one cluster at a time.';
  if (isNewer(outsider, evidence)) {
    const revisions = `${formatNumber(status?.revision ?? 0)}, against ${formatNumber(highestRevision(evidence))}`;
    return `It has the higher revision (${revisions}), so it may hold the newest writes. Find out which side clients write to, and copy all data directories, before you stop either.`;
  }
  if (ownWrites(outsider) > 0)
    return `It has taken ${formatCount(ownWrites(outsider), 'write')} that the cluster lacks, and a new start as a member drops them. Stop it, so that it takes no more, and copy ${itsData}. When you know which of these keys you need, "bench fix replace" lets it join.`;
  if (kind === 'same-ids') {
    return `Decide which one to keep. To make one cluster of both, stop the other, move away ${itsData}, and add it with "member add".`;
  }
  if (describeDistribution(evidence) !== null)
    return `Stop it, and copy ${itsData}: what clients wrote to it is only there. Then let it join.`;
  return `Stop it, move away ${itsData}, and let it join with --initial-cluster-state=existing. What clients wrote to it is only in those data.`;
}

function isNewer({ status }: OutsiderEvidence, evidence: ClusterEvidence): boolean {
  return status !== null && status.revision > highestRevision(evidence);
}

/** A new cluster begins at revision 1. That the others have a higher one says nothing about what it has taken since. */
function ownWrites({ kind, status }: OutsiderEvidence): number {
  return kind === 'other-cluster' && status !== null ? status.revision - 1 : 0;
}

/** The steps that make it the member again that the list has. */
function stepsBack(outsider: OutsiderEvidence, evidence: ClusterEvidence): readonly PrintedStep[] {
  const { kind, listedAs, name } = outsider;
  const listed = evidence.members.find(({ id }) => id === listedAs);
  if (listed === undefined || isNewer(outsider, evidence) || ownWrites(outsider) > 0) return [];
  if (kind === 'own-list') return planReturn(evidence, outsider);
  if (kind !== 'other-cluster') return [];
  if (memberState(listed, evidence) === 'unstarted') return planJoin(evidence, listed, name === '' ? 'NAME' : name);
  return mayReplace(evidence, listed) ? planReplacement(evidence, [listed]) : [];
}
