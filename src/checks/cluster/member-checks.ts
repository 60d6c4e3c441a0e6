/** Checks of each member: whether it runs, and whether the others can connect to it. */
import { formatCount, formatList } from '../../base/figures.ts';
import { comment, shellLine, withFlag } from '../../base/shell-line.ts';
import { withheld } from '../../collect/server-calls.ts';
import type { ClusterEvidence, MemberEvidence } from '../../collect/cluster-evidence.ts';
import { found, unseen } from '../../collect/seen.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { troubleIn } from '../../troubles/find-trouble.ts';
import { filled } from '../../troubles/tell.ts';
import { type TroubleId, troubles } from '../../troubles/table.gen.ts';
import { check } from '../check.ts';
import { refusedMembers } from './certificate-checks.ts';
import { compareData } from '../state/data-comparison.ts';
import {
  isAwake,
  isDisplaced,
  isOutOfReach,
  isWaiting,
  mayWorkApart,
  type MemberState,
  memberState,
  otherTls,
  quorumStateOf,
  runs,
  viewsOf,
} from '../state/member-state.ts';
import { outOfReachWords, stateWords, wordsFor } from './member-words.ts';
import { alone, type ClusterCheck, told } from './needs.ts';
import { isLocalUrl, newUrlsOf } from './peer-address.ts';
import { onMachine } from '../repairs/plain.ts';
import { printSteps } from '../repairs/print-steps.ts';
import type { PrintedStep } from '../repairs/repair.ts';
import { planReplacement } from '../repairs/replacement.ts';
import { guidedFix, mayReplace, namesOf, replacementCommands } from './remedies.ts';

export const membersRun: ClusterCheck = {
  ...clusterRules.members,
  judge: (evidence) => {
    const groups = troubledGroups(evidence);
    const { strangers } = evidence;
    const seen = [
      ...groups.map(({ state, members }) => stateWords(state, members, evidence)),
      ...(strangers.length === 0 ? [] : [strangerWords(evidence)]),
    ];
    if (seen.length === 0) return { status: 'pass', evidence: calmWords(evidence) };
    // What helps one with a bad certificate, the check of certificates says.
    const refused = new Set(refusedMembers(evidence).map(({ name }) => name));
    const helped = groups
      .map(({ state, members }) => ({ state, members: members.filter(({ name }) => !refused.has(name)) }))
      .filter(({ members }) => members.length > 0);
    const remedies = [
      ...helped.map((group) => remedyFor(group, evidence)),
      ...(strangers.length === 0 ? [] : [strangerRemedy(evidence)]),
    ];
    const isMild = (group: Group): boolean =>
      group.members.every(({ isLearner }) => isLearner) || (group.state === 'unreached' && !isFull(group));
    const isDoubt = groups.every(({ state }) => state === 'unknown') && !isInside(evidence);
    const works = strangers.length === 0 && groups.every(isMild);
    return {
      status: works || (isDoubt && strangers.length === 0) ? 'warn' : 'fail',
      trouble: groups[0] && troubleOf(groups[0], evidence),
      effect: works ? 'later' : 'thin-margin',
      members: groups.flatMap(({ members }) => members),
      evidence: seen.join('; '),
      remedy: remedies.join(' ') || null,
      commands: [
        ...helped.flatMap((group) => (group.state === 'down' ? stepsToReplace(group, evidence) : [])),
        ...(strangers.length === 0 ? [] : stepsToReturn(evidence)),
      ],
    };
  },
};

/** Undefined if nothing tells why they do not answer. */
function troubleOf(group: Group, evidence: ClusterEvidence): TroubleId | undefined {
  if (group.state === 'down') return mayWorkApart(evidence) ? undefined : 'member-down';
  if (group.state === 'hangs') return group.members.every(isAwake) ? 'member-apart' : 'member-hangs';
  if (group.members.every((member) => isWaiting(member, evidence))) return 'no-majority';
  if (group.members.every(hasUnknownName)) return 'unknown-name';
  return isFull(group) ? 'no-client-served' : undefined;
}

function hasUnknownName({ status }: MemberEvidence): boolean {
  return troubleIn(status.missing ?? '')?.id === 'unknown-name';
}

/** Members that take connections, and answer nobody but their peers. */
function isFull({ state, members }: Group): boolean {
  return state === 'unreached' && members.every(({ takesConnections }) => takesConnections === true);
}

/** Endpoints that were named, and that no member has. */
function strangerWords({ members, strangers }: ClusterEvidence): string {
  const urls = namesOf(strangers.map(({ endpoint }) => ({ name: endpoint })));
  const [first, ...others] = new Set(strangers.map(({ why }) => why));
  const reason = others.length === 0 ? ` (${first})` : '';
  const [only, second] = members;
  const alone = second === undefined ? `${only!.name} is the only member of its cluster, and ` : '';
  return strangers.length === 1
    ? `${alone}${urls} does not answer${reason} and is no member's URL`
    : `${alone}${urls} do not answer${reason} and are no members' URLs`;
}

function strangerRemedy({ members: [only, second] }: ClusterEvidence): string {
  if (only === undefined || second !== undefined) {
    return clusterRules.members.remedies.stranger;
  }
  return filled(clusterRules.members.remedies.strangersOfOne, { name: only.name });
}

/** For members that ended because another one was started with `--force-new-cluster`, and that have the newest writes. */
function stepsToReturn(evidence: ClusterEvidence): readonly string[] {
  const { members, strangers, command } = evidence;
  const [only, second] = members;
  if (only === undefined || second !== undefined) return [];
  const urls = strangers.map(({ endpoint }) => endpoint);
  return [
    '# only if the others were members, and one of them has the highest revision:',
    ...printSteps(evidence, [
      onMachine([only], 'stop etcd, and do not start it with these data again, or the others end'),
    ]),
    comment(`at ${formatList(urls.map((url) => shellLine([url])))}: start etcd without --force-new-cluster`),
    comment(`as soon as they serve, replace ${shellLine([only.name])}`),
    ...guidedFix(evidence, ['replace', only.name], withFlag(command, '--endpoints', urls.join(','))),
  ];
}

interface Group {
  readonly state: Exclude<MemberState, 'up' | 'unstarted'>;
  readonly members: readonly MemberEvidence[];
}

/**
 * The members that need help, by state, and voters apart from learners. Those that never started are part of the check of
 * the membership.
 */
function troubledGroups(evidence: ClusterEvidence): readonly Group[] {
  const { differing } = compareData(evidence); // the check of the data tells more about those that are silent
  const left = evidence.members.filter(
    (member) => !isDisplaced(member, evidence) && !isOutOfReach(member, evidence) && !differing.includes(member),
  );
  const inState = (state: MemberState): readonly MemberEvidence[] =>
    left.filter((member) => memberState(member, evidence) === state);
  return (['down', 'hangs', 'unknown', 'unreached'] as const)
    .flatMap((state) => {
      const members = inState(state).filter((member) => state !== 'unreached' || isMissed(member, evidence));
      const [voters, learners] = [false, true].map((isLearner) =>
        members.filter((each) => each.isLearner === isLearner),
      );
      return [voters!, learners!].map((group) => ({ state, members: group }));
    })
    .filter(({ members }) => members.length > 0);
}

/**
 * Whether clients miss a member that does not answer this machine, and that works. A tunnel or NAT keeps only this machine
 * away, and a URL that several members have leads to one of them.
 */
function isMissed({ id, clientUrls, takesConnections, status }: MemberEvidence, evidence: ClusterEvidence): boolean {
  if (status.missing === withheld) return false;
  const isShared = evidence.members.some(
    (other) => other.id !== id && other.clientUrls.some((url) => clientUrls.includes(url)),
  );
  return !isShared && (takesConnections === true || isInside(evidence));
}

/** Whether this machine reaches members at the URLs that they advertise. */
export function isInside({ members }: ClusterEvidence): boolean {
  return members.some(
    ({ status, endpoint, clientUrls }) => status.value !== null && endpoint !== null && clientUrls.includes(endpoint),
  );
}

function calmWords(evidence: ClusterEvidence): string {
  const unreached = evidence.members.filter((member) => memberState(member, evidence) === 'unreached');
  const seen = formatCount(evidence.members.length, 'member');
  return unreached.length === 0 ? seen : `${seen}; ${stateWords('unreached', unreached, evidence)}`;
}

function remedyFor({ state, members }: Group, evidence: ClusterEvidence): string {
  const { their } = wordsFor(members);
  if (['down', 'unknown'].includes(state) && mayWorkApart(evidence)) {
    return clusterRules.members.remedies.apart;
  }
  switch (state) {
    case 'down':
      return quorumStateOf(evidence).lossesLeft < 0
        ? filled(clusterRules.members.remedies.downWithoutMajority, { their })
        : filled(clusterRules.members.remedies.down, { their });
    case 'hangs':
      return troubles[members.every(isAwake) ? 'member-apart' : 'member-hangs'].remedy;
    case 'unknown':
      return (
        'Look whether etcd runs there, or name an endpoint at which this machine reaches it.' +
        (members.some((member) => viewsOf(member, evidence.members).length > 0)
          ? ''
          : ' The /metrics pages of the others would tell too, and could not be read.')
      );
    case 'unreached':
      if (members.every((member) => isWaiting(member, evidence))) {
        return `${namesOf(members)} answer${wordsFor(members).s} as soon as a majority runs.`;
      }
      return isFull({ state, members }) ? troubles['no-client-served'].remedy : clusterRules.members.remedies.firewall;
  }
}

/** For members whose data are lost. Whether they are, only their logs tell. */
function stepsToReplace({ members }: Group, evidence: ClusterEvidence): readonly string[] {
  if (!members.every((member) => mayReplace(evidence, member))) return [];
  const condition =
    members.length === 1 ? 'if its data or its machine are lost' : 'for those whose data or machine are lost';
  return [`# only ${condition}:`, ...replacementCommands(evidence, ...members)];
}

export const peerConnections: ClusterCheck = check({
  ...clusterRules['peer-connections'],
  needs: (evidence) => {
    if (evidence.members.length === 1) return alone;
    const running = { members: evidence.members.filter((member) => runs(member, evidence)) };
    const isSeen = (member: MemberEvidence): boolean => viewsOf(member, evidence.members).length > 0;
    return told(running, (member) => (isSeen(member) ? found(member) : unseen('no other member tells')));
  },
  judge: (_, evidence) => {
    const { leader, lossesLeft } = quorumStateOf(evidence);
    const away = evidence.members.filter((member) => isOutOfReach(member, evidence));
    if (away.length === 0) return { status: 'pass', evidence: 'all that run can be reached by others' };
    const refused = new Set(refusedMembers(evidence).map(({ name }) => name));
    const helped = away.filter(({ name }) => !refused.has(name));
    return {
      status: leader !== null && lossesLeft > 0 ? 'warn' : 'fail',
      effect: leader === null ? 'no-writes' : lossesLeft === 0 ? 'thin-margin' : 'later',
      members: away,
      trouble: away.every(hasUnknownName) ? 'unknown-name' : undefined,
      evidence: [outOfReachWords(away, evidence), ...away.flatMap(protocolWords)].join('; '),
      remedy:
        leader === null
          ? clusterRules['peer-connections'].remedies.withoutMajority
          : [...new Set(away.map(connectRemedy))].join(' '),
      commands: leader === null ? [] : helped.flatMap((member) => connectCommands(member, evidence)),
    };
  },
});

function protocolWords(member: MemberEvidence): readonly string[] {
  if (hasUnknownName(member)) return [`DNS does not know the host of ${member.name} on this machine`];
  const hasTls = otherTls(member);
  if (hasTls === null) return [];
  const [own, listed] = hasTls ? ['speaks TLS', 'http'] : ['speaks no TLS', 'https'];
  return [`the peer port of ${member.name} ${own}, and the member list has ${listed} for it`];
}

/** It has told this machine its time there, so its address in the list is right. */
function isAtPeerUrl({ clockAheadMs, peerUrls }: MemberEvidence): boolean {
  return clockAheadMs.value !== null && !peerUrls.some(isLocalUrl);
}

function connectRemedy(member: MemberEvidence): string {
  const { remedy, remedies } = clusterRules['peer-connections'];
  const hasTls = otherTls(member);
  if (hasTls === null && isAtPeerUrl(member)) return remedies.blocked;
  return hasTls === null ? remedy : remedies[hasTls ? 'hasTls' : 'hasNoTls'];
}

function connectCommands(member: MemberEvidence, evidence: ClusterEvidence): readonly string[] {
  const isMoved = otherTls(member) === null;
  if (isMoved && isAtPeerUrl(member)) return [];
  if (isMoved && member.isLearner) return movedLearnerCommands(member, evidence);
  return printSteps(
    evidence,
    isMoved ? [{ do: 'update', member, peerUrls: newUrlsOf(member) }] : tlsSteps(member, evidence),
  );
}

/** For a member that speaks TLS, and is listed without. */
function tlsSteps(member: MemberEvidence, evidence: ClusterEvidence): readonly PrintedStep[] {
  if (otherTls(member) === false) return [];
  const others = evidence.members.filter((other) => other !== member && runs(other, evidence));
  const words = 'stop etcd, and start it with --peer-cert-file=CERT --peer-key-file=KEY --peer-trusted-ca-file=CA';
  const peerUrls = member.peerUrls.map((url) => url.replace(/^http:/, 'https:'));
  return [...others.map((other) => onMachine([other], words)), { do: 'update', member, peerUrls }];
}

/** Before 3.5.31 and 3.6.12, `member update` makes a voter of a learner. It has no data that others lack. */
function movedLearnerCommands(member: MemberEvidence, evidence: ClusterEvidence): readonly string[] {
  const moved = { ...member, peerUrls: newUrlsOf(member) };
  const members = evidence.members.map((each) => (each === member ? moved : each));
  return printSteps({ ...evidence, members }, planReplacement({ ...evidence, members }, [moved]));
}
