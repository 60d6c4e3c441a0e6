/**
 * Gives unused space back, one member after the other, with the leader last, so that the leadership changes only once. It hands
 * over before: the leases that clients keep alive would end while it stands still, and their keys would be deleted.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { quorumStateOf } from '../state/member-state.ts';
import { byDistribution } from './by-distribution.ts';
import { isVendor } from './distribution.ts';
import { vendorGuides } from './distributions/vendors.ts';
import { byHand, on, onMachine, until } from './plain.ts';
import { answering } from './print-steps.ts';
import type { RepairStep } from './repair.ts';

/** Less is not worth a pause. */
const unusedShareMin = 0.1;
const unusedBytesMin = 10 * 1024 * 1024;

export function planDefragmentation(evidence: ClusterEvidence): readonly RepairStep[] {
  return defragmentSteps(evidence, answering(evidence).filter(hasUnusedSpace));
}

export function unusedBytes(member: MemberEvidence): number {
  const status = statusOf(member);
  return status === null ? 0 : status.dbSizeBytes - status.dbSizeInUseBytes;
}

/** Enough for a pause. */
export function hasUnusedSpace(member: MemberEvidence): boolean {
  const size = statusOf(member)?.dbSizeBytes ?? 0;
  return unusedBytes(member) >= Math.max(unusedBytesMin, unusedShareMin * size);
}

export function defragmentSteps(evidence: ClusterEvidence, members: readonly MemberEvidence[]): readonly RepairStep[] {
  const { leader } = quorumStateOf(evidence);
  const heir = answering(evidence).find((member) => member !== leader && !member.isLearner);
  const ordered = defragOrder(evidence, members);
  if (ordered.length === 0) return [];
  const plain = ordered.flatMap((member): RepairStep[] => [
    ...(member === leader && heir !== undefined
      ? [{ do: 'move-leader', from: leader, to: heir, isForDefragmentation: true } as const]
      : []),
    { do: 'defragment', member },
  ]);
  return byDistribution(evidence, (distribution) => {
    if (distribution.id === 'openshift') return [operatorNote, ...plain];
    const command = isVendor(distribution) ? vendorGuides[distribution.id].defragment : undefined;
    if (command === undefined) return plain;
    const where = `${on(...ordered.map(({ name }) => name))}, one at a time`;
    return [{ ...byHand(where, [command], until(ordered.at(-1)!, 'has-room')), defragments: ordered }];
  });
}

const operatorNote = byHand('in OpenShift', [
  '# the etcd operator defragments automatically, except on a single node: continue only if it does not',
]);

/** Learners refuse to be defragmented while they run. */
export function learnerSteps(members: readonly MemberEvidence[]): readonly RepairStep[] {
  const learners = members.filter(({ isLearner }) => isLearner);
  return learners.map((learner) => {
    const isOld = /^3\.[0-4]\./.test(statusOf(learner)?.version ?? '');
    const run = `run ${isOld ? 'etcdctl' : 'etcdutl'} defrag --data-dir=DIR, and start it again`;
    const instead = isOld ? '' : '. Without etcdutl, remove it, and add it again with --learner and without data';
    return onMachine([learner], `stop etcd, ${run}${instead}`, until(learner, 'has-room'));
  });
}

/** Without learners. */
export function defragOrder(evidence: ClusterEvidence, members: readonly MemberEvidence[]): readonly MemberEvidence[] {
  const { leader } = quorumStateOf(evidence);
  const voters = members.filter(({ isLearner }) => !isLearner);
  return [...voters.filter((member) => member !== leader), ...voters.filter((member) => member === leader)];
}

/** Also by hand. */
export function defragmented(steps: readonly RepairStep[]): readonly MemberEvidence[] {
  const members = steps.flatMap((step) => {
    if (step.do === 'by-hand') return step.defragments ?? [];
    return step.do === 'defragment' ? [step.member] : [];
  });
  return [...new Set(members)];
}

/** A defragmentation copies the used part. 200 MB took 4 s on a busy virtual disk. */
const defragBytesPerMs = (50 * 1024 * 1024) / 1e3;

/** How long a member stands still while it is defragmented, in whole seconds. */
export function defragMsOf(member: MemberEvidence): number {
  const ms = Math.max(1e3, (statusOf(member)?.dbSizeInUseBytes ?? 0) / defragBytesPerMs);
  return Math.ceil(ms / 1e3) * 1e3;
}

/** `infra2 about 3 s, infra1 about 4 s`, in the order of the steps. */
export function defragPauses(steps: readonly RepairStep[]): string {
  return defragmented(steps)
    .map((member) => `${member.name} about ${formatDurationMs(defragMsOf(member))}`)
    .join(', ');
}

/** What must not happen meanwhile, and what clients may lose. */
export function defragDangers(evidence: ClusterEvidence, steps: readonly RepairStep[]): readonly string[] {
  const members = defragmented(steps);
  // https://groups.google.com/a/kubernetes.io/g/dev/c/sEVopPxKPDo: 3.5.6 is the first release of 3.5 without it.
  const isInDanger = members.some((member) => /^3\.5\.[0-5]$/.test(statusOf(member)?.version ?? ''));
  // With others, the leader hands over first, and clients go on.
  const isAlone = quorumStateOf(evidence).alive.length === 1;
  return [
    ...(isAlone ? ['Keys with a lease that is shorter than the pause are deleted.'] : []),
    ...(isInDanger ? ['Stop no member meanwhile: up to etcd 3.5.5, its data could differ afterwards.'] : []),
  ];
}
