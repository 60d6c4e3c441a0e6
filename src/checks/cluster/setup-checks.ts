/** Checks of the cluster's setup: its members and their versions. */
import { formatCount } from '../../base/figures.ts';
import { allOf, check, type Problem } from '../check.ts';
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { describeDistribution } from '../repairs/by-distribution.ts';
import { printSteps } from '../repairs/print-steps.ts';
import { planJoin } from './disaster-remedies.ts';
import { isDisplaced, memberState, quorumStateOf } from '../state/member-state.ts';
import { stateWords, survivalWords, unstartedVoters, whoWords, wordsFor } from './member-words.ts';
import { asked, type ClusterCheck } from './needs.ts';
import { troubles, ways } from '../../troubles/table.gen.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { isHidden, isLocalUrl } from './peer-address.ts';
import { mayReplace, namesOf } from './remedies.ts';

export const membership: ClusterCheck = {
  ...clusterRules.membership,
  judge: (evidence) => {
    const { members } = evidence;
    const voters = members.filter((member) => !member.isLearner).length;
    const problems = [
      ...members.flatMap((member) => memberProblem(member, evidence) ?? []),
      ...(voters % 2 === 0 && voters > 2 && unstartedVoters(evidence).length === 0 && !isChanging(evidence)
        ? [{ trouble: 'even-voters' as const, seen: survivalWords(voters), remedy: troubles['even-voters'].remedy }]
        : []),
      ...versionProblem(evidence),
      ...addressProblem(evidence),
    ];
    const silent = members.filter((member) => statusOf(member) === null);
    const unknown = silent.length === 0 ? '' : `; the version of ${namesOf(silent)} is not known`;
    const troubled = members.filter((member) => memberProblem(member, evidence) !== null);
    return { ...allOf(problems, `${formatCount(voters, 'voter')}${unknown}`), members: troubled };
  },
};

/** Who replaces a member may add the new one first, and remove the old one when all is well. */
const changeSecondsMax = 600;
/** Members of a new cluster start together. */
const togetherSecondsMax = 5;

/** Whether one member has started a short time ago, and later than all others. */
function isChanging({ members }: ClusterEvidence): boolean {
  const uptimes = members.flatMap(({ metrics }) => metrics.value?.uptimeSeconds ?? []).sort((a, b) => a - b);
  const [newest = Infinity, next = 0] = uptimes;
  return newest < changeSecondsMax && next - newest > togetherSecondsMax;
}

/** A learner, or a member that never started. */
function memberProblem(member: MemberEvidence, evidence: ClusterEvidence): Problem | null {
  if (memberState(member, evidence) === 'unstarted' && !isDisplaced(member, evidence))
    return unstartedProblem(member, evidence);
  return member.isLearner && statusOf(member) !== null ? learnerProblem(member, evidence) : null;
}

function unstartedProblem(member: MemberEvidence, evidence: ClusterEvidence): Problem {
  const { isLearner } = member;
  const canRemove = mayReplace(evidence, member);
  const hidden = member.peerUrls.every(isLocalUrl) ? [] : evidence.members.filter(isHidden);
  if (hidden.length > 0) {
    const urls = hidden.flatMap(({ peerUrls }) => peerUrls).join(' and ');
    return {
      trouble: 'never-started',
      seen: stateWords('unstarted', [member], evidence),
      remedy: `It cannot join: the member list has ${urls} for ${namesOf(hidden)}, which leads it to its own machine. Add it again when that is mended.`,
    };
  }
  return {
    trouble: 'never-started',
    seen: isLearner
      ? `${whoWords([member])} is a learner and never started; etcd takes no other learner until it is promoted or removed`
      : `${stateWords('unstarted', [member], evidence)}, and counts as a voter all the same`,
    remedy: `Start it${canRemove ? ', or remove it if nobody needs it' : ''}. Its own name is not known yet: NAME stands for it.`,
    commands: [
      ...(describeDistribution(evidence) === null
        ? printSteps(evidence, planJoin(evidence, member, 'NAME').slice(-1))
        : []),
      ...(canRemove ? ['# or:', ...printSteps(evidence, [{ do: 'remove', member }])] : []),
    ],
  };
}

/** etcd promotes a learner that has this share of the leader's log. */
const readyShare = 0.9;

function learnerProblem(member: MemberEvidence, evidence: ClusterEvidence): Problem {
  const { leader } = quorumStateOf(evidence);
  const ownIndex = statusOf(member)?.appliedIndex ?? 0;
  const leaderIndex = (leader === null ? null : statusOf(leader))?.appliedIndex ?? Infinity;
  const isReady = ownIndex >= readyShare * leaderIndex;
  return {
    trouble: 'learner-left',
    seen: `${member.name} is a learner: it does not vote, and refuses most requests`,
    remedy: `${isReady ? 'It has caught up: promote it' : 'Promote it once it has caught up'}. Until then give clients the endpoint of a voter.`,
    commands: isReady ? printSteps(evidence, [{ do: 'promote', member }]) : [],
  };
}

function versionProblem({ members }: ClusterEvidence): readonly Problem[] {
  const versions = [...new Set(members.flatMap((member) => statusOf(member)?.version ?? []))];
  const seen = `versions ${versions.sort().join(' and ')} run beside each other`;
  const isRisky = versions.some((version) => /^3\.([6-9]|\d\d)\./.test(version)) && versions.some(isBeforeBridge);
  return versions.length > 1
    ? [{ trouble: 'upgrade-left', seen, remedy: isRisky ? ways.bridge : troubles['upgrade-left'].remedy }]
    : [];
}

/** What nobody finds out before the upgrade. */
export function upgradeNotes({ members }: ClusterEvidence): readonly string[] {
  const isConcerned = members.some((member) => isBeforeBridge(statusOf(member)?.version ?? ''));
  return isConcerned ? ['before an upgrade to etcd 3.6, all members need 3.5.26 or a later 3.5'] : [];
}

/** Of 3.5, before the release from which the way to 3.6 is safe. */
function isBeforeBridge(version: string): boolean {
  return /^3\.5\.(1?\d|2[0-5])$/.test(version);
}

/** Clients that ask for the endpoints, as many do by themselves, connect to what members advertise. */
function addressProblem({ members }: ClusterEvidence): readonly Problem[] {
  const isNowhere = (url: string): boolean => /^https?:\/\/(0\.0\.0\.0|\[::\])(:|\/|$)/.test(url);
  const lost = members.filter(({ clientUrls }) => clientUrls.length > 0 && clientUrls.every(isNowhere));
  if (lost.length === 0) return [];
  const { their, them, s } = wordsFor(lost);
  const urls = [...new Set(lost.flatMap(({ clientUrls }) => clientUrls))].join(' and ');
  return [
    {
      trouble: 'no-client-address',
      seen: `${namesOf(lost)} advertise${s} ${urls} to clients, who look for ${them} on their own machine then`,
      remedy: `Restart ${them}${s === '' ? ', one after the other,' : ''} with ${their} own address in --advertise-client-urls.`,
    },
  ];
}

/** A downgrade that is switched on. etcd switches it off by itself once all members run the older release. */
export const downgrade: ClusterCheck = check({
  ...clusterRules.downgrade,
  needs: ({ downgrade: seen }) => asked(seen),
  judge: ({ to }, evidence) => {
    if (to === null) return { status: 'pass', evidence: 'none is switched on' };
    const isOlder = (member: MemberEvidence): boolean => statusOf(member)?.version.startsWith(`${to}.`) === true;
    const done = evidence.members.filter(isOlder);
    const left = evidence.members.filter((member) => !isOlder(member));
    // etcd 3.5 ends at its start with "invalid downgrade; server version is not allowed to join when downgrade is enabled".
    const isTrap = left.some((member) => statusOf(member)?.version.startsWith('3.5.') === true);
    const progress = done.length === 0 ? `no member runs ${to}` : `only ${whoWords(done)} run${wordsFor(done).s} ${to}`;
    const danger = isTrap ? '. A member of 3.5 that is restarted now does not start again' : '';
    return {
      status: isTrap ? 'fail' : 'warn',
      effect: isTrap ? 'thin-margin' : 'later',
      evidence: `a downgrade to ${to} is switched on, and ${progress}${danger}`,
      remedy:
        done.length > 0
          ? 'Finish it, one member after the other.'
          : `If nobody is at it, switch it off${isTrap ? ' before you restart anything. It takes etcdctl of 3.6 or later, and etcd 3.5 answers "request timed out" though it has done it: run this check again' : ''}.`,
      commands: done.length === 0 ? printSteps(evidence, [{ do: 'cancel-downgrade' }]) : [],
    };
  },
});
