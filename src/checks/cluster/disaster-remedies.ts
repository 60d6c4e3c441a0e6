/**
 * The way back when no quorum is left, or when there are two clusters where one should be. Every data directory is copied or
 * moved away before anything is emptied, because here nobody can see who holds the newest writes.
 */
import { shellLine } from '../../base/shell-line.ts';
import {
  type ClusterEvidence,
  type MemberEvidence,
  type OutsiderEvidence,
  statusOf,
} from '../../bench/evidence/cluster-evidence.ts';
import { clusterList, startWords } from '../repairs/initial-cluster.ts';
import { ownWays, runnerWords } from '../repairs/own-ways.ts';
import { byHand, namedMember, onMachine } from '../repairs/plain.ts';
import type { HandStep, PrintedStep } from '../repairs/repair.ts';
import { planReplacement } from '../repairs/replacement.ts';
import { whoRuns } from '../repairs/who-runs-it.ts';
import { itsData } from '../setting-words.ts';
import { memberState, highestRevision } from './member-state.ts';
import { isHidden, showSteps } from './peer-address.ts';

/**
 * For a majority whose data directories are lost: the most advanced member that is left becomes a cluster of its own, and the
 * others join it one by one, empty. Writes that only the lost members had are gone. While one of their directories can still
 * be read, its member has to be started instead. Empty if no voter answers.
 */
export function planForcedStart(evidence: ClusterEvidence): readonly PrintedStep[] {
  const voters = evidence.members.filter(({ isLearner }) => !isLearner);
  const applied = (member: MemberEvidence): number => statusOf(member)?.appliedIndex ?? -1;
  const [survivor, ...others] = [...voters].sort((a, b) => applied(b) - applied(a));
  if (survivor === undefined || survivor.endpoint === null || survivor.status.value === null) return [];
  return ownWays(
    whoRuns(evidence),
    (distribution) => {
      const steps = distribution.revive(evidence, survivor);
      const hasFiles = distribution.stop.length > 0; // that somebody can look at on the machine
      const compared = others.filter((other) => hasFiles && mayHaveData(other, evidence));
      return (
        steps && [
          ...(distribution.force === undefined ? [] : [keepNewest]),
          ...compared.map((other) => compareStep(other, survivor, 'take these steps with this one in the place of')),
          ...steps,
        ]
      );
    },
    () => forcedStart(evidence, survivor, others),
  );
}

/** A follower learns that a write is committed after the client does, and a forced start drops what it does not know to be. */
const keepNewest = byHand('the steps below can drop the newest acknowledged writes', [
  '# to keep them, stop etcd, give all data directories that are left to bench fix restore, and take its steps instead',
]);

function forcedStart(
  evidence: ClusterEvidence,
  survivor: MemberEvidence,
  others: readonly MemberEvidence[],
): readonly PrintedStep[] {
  const learners = evidence.members.filter(({ isLearner }) => isLearner);
  return [
    keepNewest,
    onMachine(evidence.members, `stop etcd, and copy ${itsData}`),
    ...others.flatMap((other) => (mayHaveData(other, evidence) ? [compareStep(other, survivor)] : [])),
    onMachine([survivor], 'start etcd with --force-new-cluster'),
    onMachine([survivor], 'as soon as it serves, start etcd again without --force-new-cluster'),
    ...(others.length === 0 && isHidden(survivor) ? showSteps(survivor) : []), // others have found it
    ...(others.length === 0
      ? []
      : [byHand('before a member is added', ['# have its machine ready: until it has started, writes can stop'])]),
    ...others.flatMap((other): PrintedStep[] => [
      { do: 'add', member: namedMember(other), isLearner: false },
      onMachine([other], `move away ${itsData}, and ${joinWords}`),
    ]),
    // Up to 3.5.24 and 3.6.5 a forced start leaves learners in the list.
    ...learners.map(({ name }) =>
      byHand(`learner ${shellLine([name])}`, [
        '# if member list still has it, remove it, and then add it with --learner',
      ]),
    ),
  ];
}

/** It does not say how far it is, and nothing says that its data are lost: it hangs, or waits for a leader. */
function mayHaveData(member: MemberEvidence, evidence: ClusterEvidence): boolean {
  return member.status.value === null && ['hangs', 'unreached', 'unknown'].includes(memberState(member, evidence));
}

function compareStep(
  member: MemberEvidence,
  survivor: MemberEvidence,
  instead = 'start etcd here with --force-new-cluster, and not on',
): HandStep {
  const revision = statusOf(survivor)?.revision ?? 0;
  return onMachine(
    [member],
    `bench check --backup DIR/member/snap/db tells the revision of its data. If that is above ${revision}, ` +
      `${instead} ${shellLine([survivor.name])}, and check again for the rest`,
  );
}

/** Only etcd's own list is right: it can have members that nobody expects there. It prints ETCD_INITIAL_CLUSTER. */
const joinWords = 'start etcd with --initial-cluster-state=existing and the --initial-cluster that member add printed';

/**
 * Prints how all members get the data of one snapshot, which may not say itself who they are. It changes nothing. Without those
 * that never started: the restored cluster would wait for them, and may have no majority.
 */
export function restoreCommand({ members }: ClusterEvidence, snapshot = 'SNAPSHOT'): string {
  const voters = members.filter(({ isLearner, clientUrls }) => !isLearner && clientUrls.length > 0);
  return shellLine(['bench', 'fix', 'restore', snapshot, `--initial-cluster=${clusterList(voters)}`]);
}

/**
 * For a member that was added and has never taken part, also if it runs as a cluster of its own. It has acknowledged nothing
 * in this cluster, so nothing of it can be lost. `name` is its own `--name`, which the list does not have yet.
 */
export function planJoin(evidence: ClusterEvidence, member: MemberEvidence, name: string): readonly PrintedStep[] {
  const named = { name, peerUrls: member.peerUrls };
  const members = evidence.members.map((each) => (each === member ? named : each));
  return ownWays(
    whoRuns(evidence),
    (distribution) => distribution.replace(evidence, { ...member, name }),
    () => [onMachine([named], `stop etcd, and move away ${itsData}`), onMachine([named], startWords(members))],
  );
}

/**
 * For a member that `--force-new-cluster` made a cluster of its own, while the others have the newest writes. Empty if it has
 * newer ones itself, or if that is not known: then somebody has to decide which writes to keep.
 */
export function planReturn(evidence: ClusterEvidence, outsider: OutsiderEvidence): readonly PrintedStep[] {
  const listed = evidence.members.find(({ id }) => id === outsider.listedAs);
  if (listed === undefined || outsider.status === null || outsider.status.revision > highestRevision(evidence))
    return [];
  const isPlain = runnerWords(evidence) === null;
  return [
    ...(isPlain ? [onMachine([listed], 'stop etcd, and take --force-new-cluster out of its settings')] : []),
    ...planReplacement(evidence, [listed]),
  ];
}
