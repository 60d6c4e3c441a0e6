/** What a cluster does for its clients now. It follows from the state of the members alone, whatever the cause. */
import { troubleIn } from '../troubles/find-trouble.ts';
import type { ClusterEvidence, MemberEvidence } from './cluster-evidence.ts';
import { isDisplaced, mayWorkApart, memberState, quorumStateOf } from './member-state.ts';

export interface Availability {
  /**
   * `no-quorum-here`: the members that do not respond could have a quorum of their own. `stalled`: there is a leader, but no
   * request through Raft completed. `NOSPACE` and `CORRUPT`: this alarm rejects them.
   */
  readonly writes:
    'work' | 'no-quorum' | 'no-quorum-here' | 'no-leader' | 'stalled' | 'NOSPACE' | 'CORRUPT' | 'unknown';
  /** The names of the voters that follow the leader, and complete reads. */
  readonly serving: readonly string[];
  /** The voters that were not asked, or that only their peers reach. */
  readonly unverified: readonly string[];
  /** Without those that serve another cluster. One that never started has its peer URL as its name. */
  readonly notServing: readonly string[];
  /** How many more voters may fail before quorum is lost. Null if that is unknown, or there is no leader. */
  readonly failuresTolerated: number | null;
}

export function availabilityOf(cluster: ClusterEvidence): Availability {
  const { voters, voting, unknown, leader, majority, lossesLeft } = quorumStateOf(cluster);
  const working = leader === null || lossesLeft < 0 ? [] : voting.filter((member) => !failsReads(member));
  const serving = working.filter((member) => memberState(member, cluster) === 'up');
  const unverified = voters.filter(
    (member) =>
      (leader !== null && unknown.includes(member) && member.status.code === 'tunnel') ||
      (working.includes(member) && !serving.includes(member) && member.takesConnections !== true),
  );
  const isCounted = serving.length > 0 && cluster.isPartial !== true && unknown.length === 0;
  const namesOf = (members: readonly MemberEvidence[]): readonly string[] => members.map(({ name }) => name);
  return {
    writes: writesOf(cluster, serving.length > 0),
    serving: namesOf(serving),
    unverified: namesOf(unverified),
    notServing: namesOf(
      voters.filter((member) => ![...serving, ...unverified].includes(member) && !isDisplaced(member, cluster)),
    ),
    failuresTolerated: isCounted ? Math.max(0, Math.min(lossesLeft, working.length - majority)) : null,
  };
}

function failsReads({ reads }: MemberEvidence): boolean {
  const outcome = reads?.value?.linearizable?.outcome;
  return outcome === 'late' || outcome === 'failed';
}

function writesOf(cluster: ClusterEvidence, isServed: boolean): Availability['writes'] {
  const { leader, alive, majority, lossesLeft } = quorumStateOf(cluster);
  // Without any status, only a timeout shows a fault of the cluster. Another error may be about this client.
  if (cluster.members.every(({ status }) => status.value === null))
    return cluster.members.some(({ status }) => troubleIn(status.missing!)?.id === 'no-answer') ? 'stalled' : 'unknown';
  if (lossesLeft < 0 || (leader === null && alive.length < majority))
    return mayWorkApart(cluster) ? 'no-quorum-here' : 'no-quorum';
  if (leader === null) return 'no-leader';
  // The request for the alarms is committed like a write.
  const isStalled = cluster.alarms.code === 'timeout' || (!isServed && cluster.members.some(failsReads));
  return alarmOf(cluster) ?? (isStalled ? 'stalled' : isServed ? 'work' : 'unknown');
}

export function alarmOf({ alarms }: ClusterEvidence): 'CORRUPT' | 'NOSPACE' | undefined {
  return (['CORRUPT', 'NOSPACE'] as const).find((alarm) => alarms.value?.some(({ name }) => name === alarm));
}
