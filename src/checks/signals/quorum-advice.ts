/**
 * Adapts the remedy from a member's log to the state of its cluster. A log cannot show that state: the first member of a kubeadm
 * cluster, started on an empty directory, logs that it is the only voter.
 */
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import type { MemberLog } from '../../logs/story.ts';
import { type TroubleId, ways } from '../../troubles/table.gen.ts';
import { text } from '../../troubles/text/quorum.gen.ts';
import type { TimedCause } from '../answer.ts';
import { managedRemedy } from '../log/own-way.ts';
import { quorumStateOf } from '../state/member-state.ts';

const { first, ...advice } = text.advice;

/** The problems that can end in a replacement or a restore, each with what to try first. */
const firstSteps: Partial<Readonly<Record<TroubleId, string>>> = {
  'broken-data': first.path,
  'damaged-database': first.path,
  'damaged-log': first.path,
  'damaged-snapshot': first.path,
  'different-data': first.compare,
  'disk-failed': ways['repair-volume'],
  'known-already': first.path,
  'lost-data': first.path,
  'missing-database': first.path,
  'other-release': first.previousVersion,
  'removed-data': first.removed,
  'restarted-empty': first.path,
  'short-log': first.path,
  'snapshot-without-database': first.path,
  'unequal-files': first.newerFile,
  'unreadable-entry': `${first.upgraded} ${ways['raft-snapshot']}`,
  'unreadable-members': first.patchVersion,
};

export function remedyInCluster(
  { trouble, remedy }: Pick<TimedCause, 'trouble' | 'remedy'>,
  log: MemberLog,
  evidence: ClusterEvidence,
): string | null {
  const step = firstSteps[trouble];
  const { voters, voting, leader, majority, lossesLeft } = quorumStateOf(evidence);
  if (step === undefined || voters.every(({ name }) => name === log.name)) return remedy;
  // Members that restarted empty together have a quorum, but not the data.
  if (trouble === 'restarted-empty' && (!isOnlyVoter(log) || voting.some(({ name }) => name === log.name)))
    return remedy;
  if (lossesLeft < 0) return advice.withoutQuorum({ step });
  // Saved files may show only the leader, or only which members are healthy.
  const others = voting.filter(({ name }) => name !== log.name);
  if (others.length < majority && !others.some((member) => member === leader)) return remedy;
  const replace = log.runner === undefined ? ways.replace : managedRemedy(log.runner, ways.replace);
  return advice.withQuorum({ step, replace: trouble === 'other-release' ? null : replace });
}

function isOnlyVoter({ entries }: MemberLog): boolean {
  return entries.findLast(({ kind, facts }) => kind === 'voters' && facts.why)?.facts.why?.includes(' ') === false;
}
