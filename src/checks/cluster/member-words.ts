/** Says how members are, and by whose word, in sentences for somebody who does not know this tool. */
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { formatCount } from '../../base/figures.ts';
import {
  isAwake,
  isDisplaced,
  isOutOfReach,
  isWaiting,
  mayWorkApart,
  type MemberState,
  memberState,
  quorumStateOf,
  viewsOf,
} from '../state/member-state.ts';
import { namesOf } from './remedies.ts';

/** `a, b and c`. Those that never started have no name. */
export function whoWords(members: readonly MemberEvidence[]): string {
  const isNamed = ({ name, peerUrls }: MemberEvidence): boolean => !peerUrls.includes(name);
  const unnamed = members.filter((member) => !isNamed(member));
  const s = unnamed.length === 1 ? '' : 's';
  const rest = { name: `the member${s} with the peer URL${s} ${namesOf(unnamed)}` };
  return namesOf([...members.filter(isNamed), ...(unnamed.length === 0 ? [] : [rest])]);
}

/** The words of a sentence about several members, as they are for one or for many. */
export function wordsFor(members: readonly unknown[]): typeof many {
  return members.length === 1 ? one : many;
}

const many = { are: 'are', were: 'were', they: 'they', them: 'them', their: 'their', do: 'do', s: '' };
const one: typeof many = { are: 'is', were: 'was', they: 'it', them: 'it', their: 'its', do: 'does', s: 's' };

/** One sentence about members that are in the same state, which is not `up`. */
export function stateWords(
  state: Exclude<MemberState, 'up'>,
  members: readonly MemberEvidence[],
  evidence: ClusterEvidence,
): string {
  const { are, were, they, them, their, do: does, s } = wordsFor(members);
  const isLearner = members.every((member) => member.isLearner);
  const names = isLearner ? `${whoWords(members)}, ${s === '' ? 'learners' : 'a learner'},` : whoWords(members);
  switch (state) {
    case 'down':
      return `${names} ${are} down${mayWorkApart(evidence) ? ' or out of reach' : ''}: ${they} ${does} not answer${reasonWords(members)}, and ${silenceWords(members, evidence)}`;
    case 'hangs':
      if (members.every(isAwake))
        return `${names} run${s} and take${s} no part: ${they} answer${s} no client, and ${silenceWords(members, evidence)}`;
      return `${names} hang${s}: ${they} take${s} connections and ${does} not answer, and ${silenceWords(members, evidence)}`;
    case 'unstarted':
      return `${names} ${were} added and never started`;
    case 'unreached':
      if (members.every((member) => isWaiting(member, evidence)))
        return `${names} run${s} and answer${s} no client, as etcd does after its start until there is a leader`;
      return members.every(({ takesConnections }) => takesConnections === true)
        ? `${names} take${s} connections and answer${s} no client, though ${hearingWords(members, evidence)}: ${their} file descriptors may be used up, or the network to ${them} is very slow`
        : `${names} ${does} not answer this machine${reasonWords(members)}, and work${s}: ${hearingWords(members, evidence)}`;
    case 'unknown':
      return `${names} ${does} not answer${reasonWords(members)}, and no other member tells whether ${they} run${s}`;
  }
}

/** ` (connection refused)`, if it is the same for all. */
function reasonWords(members: readonly MemberEvidence[]): string {
  const reasons = new Set(members.map(({ status }) => status.missing));
  return reasons.size === 1 ? ` (${[...reasons].join('')})` : '';
}

/** Who finds them silent: `a, the leader, hears nothing from it`. */
function silenceWords(members: readonly MemberEvidence[], evidence: ClusterEvidence): string {
  const { them } = wordsFor(members);
  const deaf = witnesses(members, evidence, ({ heard }) => heard === false);
  if (deaf.length > 0) return `${witnessWords(deaf, evidence)} hear${wordsFor(deaf).s} nothing from ${them}`;
  const apart = witnesses(members, evidence, ({ connected }) => !connected);
  return apart.length > 0
    ? `${witnessWords(apart, evidence)} cannot connect to ${them}`
    : `the others do not hear ${them}`;
}

/** `a, the leader, hears it` */
function hearingWords(members: readonly MemberEvidence[], evidence: ClusterEvidence): string {
  const { them } = wordsFor(members);
  const hearing = witnesses(members, evidence, ({ heard }) => heard === true);
  if (hearing.length > 0) return `${witnessWords(hearing, evidence)} hear${wordsFor(hearing).s} ${them}`;
  const joined = witnesses(members, evidence, ({ connected }) => connected);
  return joined.length > 0
    ? `${witnessWords(joined, evidence)} ${wordsFor(joined).are} connected to ${them}`
    : `other members reach ${them}`;
}

/** The members that say this of all `members`. */
function witnesses(
  members: readonly MemberEvidence[],
  evidence: ClusterEvidence,
  says: (view: ReturnType<typeof viewsOf>[number]) => boolean,
): readonly MemberEvidence[] {
  const views = members.map((member) => viewsOf(member, evidence.members).filter(says));
  return evidence.members.filter((member) => views.every((each) => each.some(({ by }) => by === member)));
}

/** `a, the leader,` or `a and b` */
function witnessWords(members: readonly MemberEvidence[], evidence: ClusterEvidence): string {
  const { leader } = quorumStateOf(evidence);
  return members.length === 1 && members[0] === leader ? `${leader.name}, the leader,` : whoWords(members);
}

/** Voters that were added and never started. */
export function unstartedVoters(evidence: ClusterEvidence): readonly MemberEvidence[] {
  return quorumStateOf(evidence).voters.filter(
    (member) => memberState(member, evidence) === 'unstarted' && !isDisplaced(member, evidence),
  );
}

/** Of members that run, and to which no other one can connect. */
export function outOfReachWords(members: readonly MemberEvidence[], evidence: ClusterEvidence): string {
  const groups = [true, false].map((cutOff) => members.filter((member) => isCutOff(member, evidence) === cutOff));
  return groups
    .flatMap((group) => {
      const [first] = group;
      if (first === undefined) return [];
      const { are, they, them, their, s } = wordsFor(group);
      const urls = namesOf(group.map(({ peerUrls }) => ({ name: peerUrls[0] ?? '' })));
      const state = isCutOff(first, evidence) ? `${are} cut off: ${they} know${s} no leader, and` : `run${s}, but`;
      const at = `${their} peer URL${s === '' ? 's' : ''} ${urls} in the member list`;
      return `${whoWords(group)} ${state} the others cannot connect to ${them} at ${at}`;
    })
    .join('; ');
}

/** It answers, and knows no leader though others do. */
function isCutOff(member: MemberEvidence, evidence: ClusterEvidence): boolean {
  return statusOf(member)?.leaderId === null && quorumStateOf(evidence).leader !== null;
}

/** Of members that do not follow the leader of the others. */
export function apartWords(
  apart: readonly MemberEvidence[],
  leader: MemberEvidence,
  evidence: ClusterEvidence,
): string {
  const words = apart.map((member) => {
    const other = evidence.members.find(({ id }) => id === statusOf(member)?.leaderId);
    return other === undefined
      ? `${member.name} is cut off: it knows no leader, and ${linkWords(member, leader, evidence)}`
      : `${member.name} follows ${other.name}, and the others follow ${leader.name}`;
  });
  return words.join('; ');
}

/** A broken link between two members cuts one of them off, though a third one reaches both. */
function linkWords(member: MemberEvidence, leader: MemberEvidence, evidence: ClusterEvidence): string {
  const views = viewsOf(member, evidence.members);
  const seers = (connected: boolean): string =>
    witnessWords(
      views.filter((view) => view.connected === connected).map(({ by }) => by),
      evidence,
    );
  const isPartial = new Set(views.map(({ connected }) => connected)).size === 2;
  return isPartial
    ? `${seers(false)} cannot connect to it, though ${seers(true)} can`
    : `the others follow ${leader.name}`;
}

/** What the next loss means for writes. */
export function marginWords(evidence: ClusterEvidence): string {
  const { voters, voting, unknown, majority, lossesLeft } = quorumStateOf(evidence);
  if (lossesLeft < 0) {
    if (mayWorkApart(evidence))
      return `nothing can be written on this side: ${voting.length} of ${voters.length} voters ${wordsFor(voting).are} in reach, and ${majority} must be`;
    return `nothing can be written: ${voting.length} of ${voters.length} voters run${wordsFor(voting).s}, and ${majority} must`;
  }
  if (voting.length - majority > lossesLeft) return hubWords(evidence);
  if (voting.length === voters.length) return survivalWords(voters.length);
  if (lossesLeft > 0) return `writes survive ${lossWords(lossesLeft)}`;
  const { they, are } = wordsFor(unknown);
  if (voting.length + unknown.length === majority) return 'one more loss stops all writes';
  return voting.length < majority
    ? 'how many losses writes survive is not known'
    : `if ${they} ${are} down, one more loss stops all writes`;
}

/** For a majority in which members only meet at one that others can connect to. */
function hubWords(evidence: ClusterEvidence): string {
  const { voting } = quorumStateOf(evidence);
  const apart = voting.filter((member) => isOutOfReach(member, evidence));
  const hubs = voting.filter((member) => !apart.includes(member));
  return `when ${whoWords(hubs)} stop${wordsFor(hubs).s}, ${whoWords(apart)} cannot reach each other, and writes stop`;
}

/** `2 voters survive no loss, as 1 does`: an even number survives no more than one voter less. */
export function survivalWords(voters: number): string {
  const seen = `${voters} ${voters === 1 ? 'voter survives' : 'voters survive'} ${lossWords(Math.ceil(voters / 2) - 1)}`;
  return voters % 2 === 0 ? `${seen}, as ${voters - 1} ${voters === 2 ? 'does' : 'do'}` : seen;
}

function lossWords(losses: number): string {
  return losses === 0 ? 'no loss' : losses === 1 ? '1 loss' : `${losses} losses`;
}

/** `30 hours`, `6 days` */
export function hourWords(hours: number): string {
  return hours < 48 ? formatCount(Math.round(hours), 'hour') : formatCount(Math.round(hours / 24), 'day');
}
