/**
 * Members that get their first snapshot. Such a member runs, takes connections, and answers no client until it has the
 * snapshot. It counts as a voter from the start.
 */
import { formatCount } from '../../base/figures.ts';
import type { ClusterEvidence, MemberEvidence, SnapshotsEvidence } from '../../collect/cluster-evidence.ts';
import { found, type Seen, unseen } from '../../collect/seen.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { sum } from '../../base/sum.ts';
import { check } from '../check.ts';
import { memberState, quorumStateOf, runs } from '../state/member-state.ts';
import { whoWords, wordsFor } from './member-words.ts';
import { asked, type ClusterCheck, withLeader } from './needs.ts';

/** Once may be a leader that changed, or a member that was restarted. */
const failuresMin = 2;

/**
 * Snapshots that others have sent to a member that does not answer; null if there are none, or if one has arrived. What failed
 * while nobody could connect to it is no sign of life.
 */
function firstSnapshot({ id, status }: MemberEvidence, { members }: ClusterEvidence): SnapshotsEvidence | null {
  if (status.value !== null) return null;
  const views = members.flatMap(({ metrics }) => metrics.value?.peers.find((peer) => peer.id === id) ?? []);
  const sent = views.flatMap(({ snapshots }) => snapshots ?? []);
  const all = {
    inFlight: sum(sent, ({ inFlight }) => inFlight),
    arrived: sum(sent, ({ arrived }) => arrived),
    failed: sum(sent, ({ failed }) => failed),
    failedLately: sum(sent, ({ failed, failedLately = failed }) => failedLately),
  };
  const isWaiting =
    all.inFlight > 0 || (all.failed > 0 && all.arrived === 0 && views.some(({ connected }) => connected));
  return isWaiting ? all : null;
}

/** Attempts that failed before this check say nothing: the leader makes some before the new member has started. */
function isFailing(member: MemberEvidence, evidence: ClusterEvidence): boolean {
  const { failed = 0, failedLately = 0 } = firstSnapshot(member, evidence) ?? {};
  return failed >= failuresMin && failedLately > 0;
}

export function waitsForSnapshot(member: MemberEvidence, evidence: ClusterEvidence): boolean {
  return firstSnapshot(member, evidence) !== null;
}

/** The cluster without those that wait, if all others run: what they cannot do yet is no trouble of its own. */
export function withoutWaiting(evidence: ClusterEvidence): ClusterEvidence {
  const settled = evidence.members.filter((member) => !waitsForSnapshot(member, evidence));
  return settled.every((member) => memberState(member, evidence) === 'up')
    ? { ...evidence, members: settled }
    : evidence;
}

export const firstSnapshots: ClusterCheck = check({
  ...clusterRules['first-snapshot'],
  needs: (evidence): Seen<readonly MemberEvidence[]> => {
    const waiting = evidence.members.filter((member) => waitsForSnapshot(member, evidence));
    if (waiting.length > 0) return found(waiting);
    // Only the leader sends them.
    return withLeader(evidence, ({ metrics }) => {
      const { missing } = asked(metrics);
      return missing === null ? found(waiting) : unseen(missing);
    });
  },
  judge: (waiting, evidence) => {
    if (waiting.length === 0) return { status: 'pass', evidence: 'none waits for a snapshot' };
    const failing = waiting.filter((member) => isFailing(member, evidence));
    const loading = waiting.filter((member) => !failing.includes(member));
    const { seen, effect } = marginWithout(waiting, evidence);
    const parts = [...failing.map((member) => failingWords(member, evidence)), ...loadingWords(loading)];
    return {
      status: failing.length > 0 || effect === 'no-writes' ? 'fail' : 'warn',
      effect,
      members: waiting,
      evidence: `${parts.join('; ')}. Until then ${wordsFor(waiting).they} answer${wordsFor(waiting).s} no client${seen}`,
      ...(failing.length > 0 && {
        trouble: 'snapshot-not-sent',
        remedy: clusterRules['first-snapshot'].remedies.failing,
      }),
    };
  },
});

function loadingWords(members: readonly MemberEvidence[]): readonly string[] {
  if (members.length === 0) return [];
  const { their, s } = wordsFor(members);
  return [`${whoWords(members)} load${s} ${their} first snapshot`];
}

function failingWords(member: MemberEvidence, evidence: ClusterEvidence): string {
  const { failed } = firstSnapshot(member, evidence)!;
  const { leader } = quorumStateOf(evidence);
  return `the snapshot that ${whoWords([member])} needs never arrives: ${leader?.name ?? 'the leader'} failed to send it ${formatCount(failed, 'time')}`;
}

/** What the next loss means while `waiting` acknowledge nothing. Learners do not count. */
function marginWithout(
  waiting: readonly MemberEvidence[],
  evidence: ClusterEvidence,
): { readonly seen: string; readonly effect: 'no-writes' | 'thin-margin' | 'later' } {
  const { voters, majority } = quorumStateOf(evidence);
  const able = voters.filter((voter) => !waiting.includes(voter) && runs(voter, evidence));
  if (waiting.every(({ isLearner }) => isLearner) || able.length > majority) return { seen: '', effect: 'later' };
  return able.length === majority
    ? { seen: ', and one more loss may stop writes', effect: 'thin-margin' }
    : { seen: ', and nothing can be written', effect: 'no-writes' };
}
