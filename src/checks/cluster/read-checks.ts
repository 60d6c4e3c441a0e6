/** Checks of what clients get when they read: whether each member answers them, and how much they ask for at once. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatBytes } from '../../base/figures.ts';
import { endpointOf, isLocal } from '../../collect/ask-servers.ts';
import {
  bulkBytes,
  bulkBytesMin,
  type ClusterEvidence,
  type MemberEvidence,
  type ReadEvidence,
  statusOf,
} from '../../collect/cluster-evidence.ts';
import { unseen } from '../../collect/seen.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { filled } from '../../troubles/tell.ts';
import { isDenial } from '../../troubles/find-trouble.ts';
import { sum } from '../../base/sum.ts';
import { allOf, check, type Problem } from '../check.ts';
import { quorumStateOf, viewsOf } from '../state/member-state.ts';
import { whoWords, wordsFor } from './member-words.ts';
import { type ClusterCheck, services, told, withLeader } from './needs.ts';
import { isNamed } from './remedies.ts';

type Trouble = Exclude<ReadEvidence['outcome'], 'answered'>;

export const reads: ClusterCheck = check({
  ...clusterRules.reads,
  needs: (evidence) =>
    withLeader(evidence, () =>
      told(evidence, (member) => {
        const status = statusOf(member);
        if (status === null) return unseen('it does not answer');
        return status.leaderId === null ? unseen('it knows no leader') : (member.reads ?? unseen('nobody tried'));
      }),
    ),
  judge: (all, evidence) => {
    const judged = all.map(([member]) => member);
    const inState = (trouble: Trouble): readonly MemberEvidence[] =>
      judged.filter((member) => troubleOf(member) === trouble);
    const late = inState('late');
    const refused = inState('token-refused');
    const denied = deniedAlone(judged.filter((member) => isAskedAsUser(member, evidence)));
    const failed = inState('failed');
    const troubled = [...late, ...refused, ...denied, ...failed];
    const problems = [
      ...(late.length === 0 ? [] : [lateTrouble(late, evidence)]),
      ...(refused.length === 0 ? [] : [tokenTrouble(refused, judged)]),
      ...(denied.length === 0 ? [] : [deniedTrouble(denied)]),
      ...failed.map(failedTrouble),
    ];
    if (troubled.length === 0) return { status: 'pass', evidence: calmWords(judged) };
    const effect = judged.length === troubled.length ? 'no-writes' : 'thin-margin';
    return { ...allOf(problems, ''), status: 'fail', effect, members: troubled };
  },
});

function calmWords(members: readonly MemberEvidence[]): string {
  const slowest = Math.max(
    ...members.flatMap(({ reads: seen }) => [seen?.value?.linearizable?.ms ?? 0, seen?.value?.serializable.ms ?? 0]),
  );
  return `the slowest took ${formatDurationMs(slowest)}`;
}

/** The trouble of its linearizable read, or else of the serializable one. */
function troubleOf({ reads: seen }: MemberEvidence): Trouble | null {
  const outcomes = [seen?.value?.linearizable?.outcome, seen?.value?.serializable.outcome];
  return outcomes.find((outcome): outcome is Trouble => outcome !== undefined && outcome !== 'answered') ?? null;
}

function lateTrouble(members: readonly MemberEvidence[], evidence: ClusterEvidence): Problem {
  const { their, them } = wordsFor(members);
  const isAll = members.every(({ reads: seen }) => seen?.value?.serializable.outcome === 'late');
  const ms = Math.min(...members.map(({ reads: seen }) => readOf(seen?.value ?? null)?.ms ?? 0));
  const kind = isAll ? 'reads' : 'linearizable reads (the default)';
  const rest = isAll ? `${their} status` : `${their} status and serializable reads`;
  const seen = `${kind} hang at ${whoWords(members)}: no answer within ${Math.round(ms / 1e3)} s, though ${rest} work${isAll ? 's' : ''}`;
  const { leader } = quorumStateOf(evidence);
  const isUnheard = (member: MemberEvidence): boolean =>
    viewsOf(member, evidence.members).some(({ by, heard }) => by === leader && heard === false);
  if (members.every(isUnheard))
    return {
      trouble: 'member-apart',
      seen: `${seen}; the leader hears nothing from ${them}`,
      remedy: clusterRules.reads.remedies.unheard,
    };
  return { trouble: 'stuck-reads', seen, remedy: filled(clusterRules.reads.remedies.late, { whom: inTurn(members) }) };
}

function inTurn(members: readonly MemberEvidence[]): string {
  return members.length === 1 ? 'it' : 'them, one after the other';
}

function readOf(seen: { readonly linearizable: ReadEvidence | null; readonly serializable: ReadEvidence } | null) {
  return seen?.linearizable?.outcome === 'late' ? seen.linearizable : (seen?.serializable ?? null);
}

function tokenTrouble(members: readonly MemberEvidence[], all: readonly MemberEvidence[]): Problem {
  const { s } = wordsFor(members);
  const others = all.length > members.length ? ', which the others take' : '';
  return {
    trouble: 'unequal-users',
    seen: `${whoWords(members)} refuse${s} the token of a user who has just logged in${others}: clients with a password get "invalid auth token" there`,
    // Keys that differ are as common, where each machine or container makes its own, and no restart helps.
    remedy: filled(clusterRules.reads.remedies.token, { whom: inTurn(members) }),
  };
}

/**
 * A password goes to no local URL that was not named. Such a member sees another user: the one in the client certificate, or
 * none.
 */
function isAskedAsUser(member: MemberEvidence, evidence: ClusterEvidence): boolean {
  const endpoint = member.endpoint === null ? null : endpointOf(member.endpoint);
  return endpoint === null || !isLocal(endpoint) || isNamed(evidence, member);
}

/** Members that deny the user what others allow. All have the same users and roles. */
function deniedAlone(members: readonly MemberEvidence[]): readonly MemberEvidence[] {
  const whyOf = ({ reads: seen }: MemberEvidence): string | null | undefined => seen?.value?.serializable.why;
  const isAllowed = members.some((member) => whyOf(member) === null);
  return isAllowed ? members.filter((member) => isDenial(whyOf(member))) : [];
}

function deniedTrouble(members: readonly MemberEvidence[]): Problem {
  const { they, s } = wordsFor(members);
  return {
    trouble: 'unequal-users',
    seen: `${whoWords(members)} refuse${s} the user with "permission denied", and the others let the same user read`,
    remedy: `Restart ${inTurn(members)}: ${they} read${s} the users again. etcd 3.5.5 forgets them when it was added with a snapshot: update it.`,
  };
}

function failedTrouble(member: MemberEvidence): Problem {
  const seen = member.reads?.value;
  const why = [seen?.linearizable, seen?.serializable].find((read) => read?.outcome === 'failed')?.why ?? 'an error';
  return {
    seen: `${member.name} answers reads with "${why}"`,
    remedy: `Look into the log of ${member.name} for this error.`,
  };
}

export const bulkReads: ClusterCheck = check({
  ...clusterRules['bulk-reads'],
  needs: services,
  judge: (all) => {
    const busy = all.flatMap(([{ name }, { sinceStart, lately, seconds }]) => {
      const perSec = bulkBytes(sinceStart) / Math.max(60, seconds);
      if (perSec >= bulkBytesMin) return [`${name} has sent ${formatBytes(perSec)} a second since its start`];
      // Once may be a client that has just started.
      const isSteady = lately.length > 1 && lately.every((counts) => bulkBytes(counts) >= bulkBytesMin);
      const bytes = sum(lately, bulkBytes);
      return isSteady ? [`${name} has sent ${formatBytes(bytes)} in the few seconds of this check`] : [];
    });
    return busy.length === 0
      ? { status: 'pass', evidence: 'no member sends much but to watches and backups' }
      : { status: 'warn', evidence: `clients read very much at once, again and again: ${busy.join('; ')}` };
  },
});
