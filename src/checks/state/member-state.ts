/**
 * How each member is, from what it says itself and what the others see of it: a pure function of the evidence. No single
 * witness is enough. A member may be out of reach for this machine and work, or answer here and be cut off from the others.
 */
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { errorIn } from '../../troubles/find-trouble.ts';

/**
 * `up`: it answers. `unreached`: it does not answer this machine, and other members reach it. `hangs`: it takes connections,
 * and neither this machine nor another member hears it. `down`: nobody hears it. `unstarted`: it was added and never
 * started. `unknown`: it does not answer, and no other member tells whether it runs.
 */
export type MemberState = 'up' | 'unreached' | 'hangs' | 'down' | 'unstarted' | 'unknown';

export function memberState(member: MemberEvidence, { members }: Pick<ClusterEvidence, 'members'>): MemberState {
  if (member.status.value !== null) return 'up';
  if (member.clientUrls.length === 0) return 'unstarted';
  const views = viewsOf(member, members);
  if (views.some(({ heard }) => heard === true)) return 'unreached';
  const isSilent = views.some(({ heard, connected }) => heard === false || !connected);
  if (isSilent) return member.takesConnections === true ? 'hangs' : 'down';
  if (views.length > 0 && member.takesConnections === true && isMissingVote(member, members)) return 'hangs';
  // Followers do not hear each other, but lose the connection within moments when a process ends. One that stands still keeps it,
  // and so does one beyond a broken network: with that one there would be a leader.
  const isConnected = views.length > 0 && member.takesConnections !== true && leaderOf(members) !== null;
  return isConnected ? 'unreached' : 'unknown';
}

/**
 * Whether those that answer would have a leader if this member ran, because it would complete their majority. Without a
 * majority it may only wait for one: see `isWaiting`.
 */
function isMissingVote(member: MemberEvidence, members: readonly MemberEvidence[]): boolean {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const able = voters.filter((voter) => voter === member || voter.status.value !== null);
  return leaderOf(members) === null && able.length > voters.length / 2;
}

/** It runs, and after its start it answers no client until there is a leader. */
export function isWaiting(member: MemberEvidence, { members }: Pick<ClusterEvidence, 'members'>): boolean {
  const isRunning = memberState(member, { members }) === 'unreached';
  return isRunning && member.takesConnections === true && leaderOf(members) === null;
}

/** Its peer port answers, so it does not stand still. With users on, a member that is cut off answers no client that has a token. */
export function isAwake({ clockAheadMs, certificates }: MemberEvidence): boolean {
  return clockAheadMs.value !== null || certificates.some(({ port }) => port === 'peer');
}

/** Whether another server answers in its place, such as itself after it was started as a new cluster. */
export function isDisplaced(
  { id, status }: MemberEvidence,
  { outsiders }: Pick<ClusterEvidence, 'outsiders'>,
): boolean {
  return status.value === null && outsiders.some(({ listedAs }) => listedAs === id);
}

/** What other members see of this one. Followers do not hear each other, so their silence says nothing. */
export function viewsOf(
  member: MemberEvidence,
  members: readonly MemberEvidence[],
): readonly { readonly by: MemberEvidence; readonly heard: boolean | null; readonly connected: boolean }[] {
  return members.flatMap((by) => {
    const peer = by.metrics.value?.peers.find(({ id }) => id === member.id);
    if (by === member || peer === undefined) return [];
    const leaderId = statusOf(by)?.leaderId ?? null;
    const wouldHear = leaderId === by.id || leaderId === member.id;
    return [{ by, connected: peer.connected, heard: peer.heard === false && !wouldHear ? null : peer.heard }];
  });
}

/**
 * True if it runs, and no other member can connect to the peer URL that the list has for it. It may work all the same,
 * because it connects to the others.
 */
export function isOutOfReach(member: MemberEvidence, evidence: Pick<ClusterEvidence, 'members'>): boolean {
  const { members } = evidence;
  const hasLeader = leaderOf(members) !== null;
  // A member that is cut off reaches nobody, which says nothing about the others.
  const views = viewsOf(member, members).filter(({ by }) => !hasLeader || statusOf(by)?.leaderId !== null);
  return runs(member, evidence) && views.length > 0 && views.every(({ connected }) => !connected);
}

/** `true` if its peer port speaks TLS and its URL in the list is http, `false` the other way round, else null. */
export function otherTls({ peerPortHasTls = null, peerUrls: [url = ''] }: MemberEvidence): boolean | null {
  return peerPortHasTls === url.startsWith('https:') ? null : peerPortHasTls;
}

/** It answers, or another member hears it. */
export function runs(member: MemberEvidence, evidence: Pick<ClusterEvidence, 'members'>): boolean {
  return ['up', 'unreached'].includes(memberState(member, evidence));
}

/** The members, the leader and the quorum, which most checks need. */
export interface QuorumState {
  readonly voters: readonly MemberEvidence[];
  /** The voters that run. */
  readonly alive: readonly MemberEvidence[];
  /** The voters that run and are not cut off: with a leader, those that follow it. */
  readonly voting: readonly MemberEvidence[];
  /** The voters of which nobody can say whether they run. */
  readonly unknown: readonly MemberEvidence[];
  /** The quorum: how many voters a write needs. */
  readonly majority: number;
  readonly leader: MemberEvidence | null;
  /** How many more voters may fail, whichever they are, before there is no majority; -1 if there is none now. */
  readonly lossesLeft: number;
}

export function quorumStateOf(evidence: Pick<ClusterEvidence, 'members'>): QuorumState {
  const voters = evidence.members.filter((member) => !member.isLearner);
  const majority = Math.floor(voters.length / 2) + 1;
  const leader = leaderOf(evidence.members);
  const alive = voters.filter((member) => runs(member, evidence));
  const unknown = voters.filter((member) => memberState(member, evidence) === 'unknown');
  const voting = alive.filter((member) => {
    const status = statusOf(member);
    return leader === null || status === null || status.leaderId === leader.id;
  });
  // Two members that are out of reach can only meet at one that is not.
  const hubs = voting.filter((member) => !isOutOfReach(member, evidence));
  const surely = hubs.length === 0 ? voting.length - majority : Math.min(voting.length - majority, hubs.length - 1);
  const lossesLeft = voting.length + unknown.length < majority ? -1 : Math.max(0, surely);
  return { voters, alive, voting, unknown, majority, leader, lossesLeft };
}

/**
 * Whether voters that nobody here reaches may work, beyond a broken network: they would be a majority with a leader of its own. A
 * machine that takes or refuses connections is in reach.
 */
export function mayWorkApart(evidence: Pick<ClusterEvidence, 'members'>): boolean {
  const { voters, leader, majority } = quorumStateOf(evidence);
  const far = voters.filter(
    (voter) =>
      ['down', 'unknown'].includes(memberState(voter, evidence)) &&
      voter.takesConnections !== true &&
      errorIn(voter.status.missing ?? '')?.id !== 'no-listener',
  );
  return leader === null && far.length >= majority;
}

/** Without it every command hangs that changes something: compact, alarm disarm, member remove. */
export function hasMajority(evidence: Pick<ClusterEvidence, 'members'>): boolean {
  const { leader, alive, majority } = quorumStateOf(evidence);
  return leader !== null && alive.length >= majority;
}

/** The voters that do not run, if writes stop as soon as one more ends. */
export function missedMembers(evidence: ClusterEvidence): readonly MemberEvidence[] {
  const { voters, alive, majority } = quorumStateOf(evidence);
  return alive.length > majority ? [] : voters.filter((member) => !alive.includes(member));
}

/** The one that the newest term has, also if it does not answer this machine. */
function leaderOf(members: readonly MemberEvidence[]): MemberEvidence | null {
  const views = members.flatMap((member) => statusOf(member) ?? []);
  const newest = Math.max(...views.filter(({ leaderId }) => leaderId !== null).map(({ term }) => term));
  const leaderId = views.find(({ term, leaderId }) => term === newest && leaderId !== null)?.leaderId;
  return members.find(({ id }) => id === leaderId) ?? null;
}

/** The id itself if the list has no such member. */
export function nameWithId({ members }: Pick<ClusterEvidence, 'members'>, id: string): string {
  return members.find((member) => member.id === id)?.name ?? id;
}

/** Of all members that answer; 0 if none does. */
export function highestRevision({ members }: Pick<ClusterEvidence, 'members'>): number {
  return Math.max(0, ...members.map((member) => statusOf(member)?.revision ?? 0));
}
