/**
 * What must hold before every step of a repair over ssh, whatever the plan says and however the state has changed since.
 * test/mutations/repair-bugs.ts removes each check in turn, to show that the search of test/fix/model needs it.
 */
import { keepsQuorum, type Voter } from '../../checks/repairs/quorum-invariant.ts';
import type { NamedMember } from '../../checks/repairs/repair.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { fingerprintOf, lossOf, sharesHistory } from './copies.ts';
import { clustersAmong, isOfOtherCluster, labelBeside, movedMembers, urlsOf } from './membership.ts';
import type { Discard, Plan, Refusal, ReplacePlan, Step } from './plan.ts';
import {
  clusterIdOn,
  type Copy,
  type HostState,
  isOnDisk,
  isStartable,
  isVoting,
  labelOf,
  lists,
  mayVote,
  memberIdOn,
  membersOn,
  type Outsider,
  type Quorum,
  sharesUrl,
  type State,
} from './state.ts';

interface Subject {
  readonly step: Step;
  readonly plan: Plan;
  readonly state: State;
  /** The hosts whose data the plan has yet to take out of service. */
  readonly pending: readonly HostState[];
}

/** Null if it holds. */
type Invariant = (subject: Subject) => Refusal | null;

const invariants: readonly Invariant[] = [
  touchesNoOtherCluster,
  createsNoSecondCluster,
  keepsWorkingQuorum,
  hasConfirmations,
  losesOnlyAgreedData,
  keepsRevision,
  promotesOnlyEqualData,
];

export function violationOf(subject: Subject): Refusal | null {
  if (subject.step.do === 'finish') return hasConfirmations(subject) ?? endsOnDisk(subject);
  return invariants.reduce<Refusal | null>((found, invariant) => found ?? invariant(subject), null);
}

/** A repair that finishes stops counting the data that it has moved aside, and the rescued snapshots. */
function endsOnDisk({ plan, state: { hosts } }: Subject): Refusal | null {
  const isDoomed = plan.kind !== 'abandon' && hosts.some(({ quorum }) => quorum && !isOnDisk(quorum, hosts));
  return isDoomed ? { reason: text.restore.allUnlinked, remedy: text.restore.allUnlinkedRemedy } : null;
}

function touchesNoOtherCluster({ plan, state, pending }: Subject): Refusal | null {
  if (plan.kind !== 'replace') return pending.length === 0 ? null : mixedClusters(state);
  const quorum = quorumFor(plan, state)!;
  const foreign = pending.filter((host) => isOfOtherCluster(host, quorum));
  if (foreign.length === 0) return null;
  return { reason: text.foreign({ foreign, own: quorum.members.map(labelOf) }), remedy: text.replace.foreignRemedy };
}

export function mixedClusters({ hosts }: State): Refusal | null {
  const [own, foreign] = clustersAmong(hosts).map((group) => group.map(({ host }) => host));
  if (own === undefined || foreign === undefined) return null;
  const refusal = { reason: text.foreign({ foreign, own }), remedy: text.foreignRemedy({ own: own.join() }) };
  return outdatedPeerUrl(hosts) ?? refusal;
}

/** After `etcdctl member update`, etcd ignores the peer URL in its configuration. Such a host only looks like a stranger. */
function outdatedPeerUrl(hosts: readonly HostState[], among?: readonly NamedMember[]): Refusal | null {
  const moved = movedMembers(hosts).find(({ listed }) => among === undefined || lists(among, listed));
  return moved ? { reason: text.outdatedUrl(urlsOf(moved)), remedy: text.outdatedUrlRemedy(urlsOf(moved)) } : null;
}

function createsNoSecondCluster({ plan, state }: Subject): Refusal | null {
  return plan.kind === 'restore' ? reachableMembers(state, plan.omitted) : null;
}

/** An old snapshot or configuration may name an address that now belongs to an unrelated cluster. */
export function reachableMembers({ hosts, outsiders }: State, omitted: readonly NamedMember[]): Refusal | null {
  const isOwn = ({ cluster }: Outsider): boolean =>
    cluster === null || hosts.some((host) => clusterIdOn(host) === cluster.id || lists(cluster.members, host));
  // A member that was restored alone, or has started empty, has other IDs but keeps its name.
  const isRenamed = ({ cluster, ...member }: Outsider): boolean =>
    member.name !== '' && cluster!.members.some((each) => sharesUrl(each, member) && each.name !== member.name);
  const reachable = outsiders.filter((each) => isOwn(each) || (lists(omitted, each) && !isRenamed(each)));
  if (reachable.length === 0) return null;
  const unlisted = reachable.filter((each) => !isOwn(each) && !hosts.some((host) => lists(membersOn(host), each)));
  const isNaming = (members: readonly NamedMember[] = []): boolean => unlisted.some((each) => lists(members, each));
  const facts = {
    members: reachable.map((member) => labelBeside(hosts, member)),
    configured: hosts.filter(({ initialCluster }) => isNaming(initialCluster)),
    recorded: hosts.filter(({ lastMembers }) => isNaming(lastMembers?.members)),
  };
  const refusal = { reason: text.restore.reachable(facts), remedy: text.restore.reachableRemedy(facts) };
  return outdatedPeerUrl(hosts, reachable) ?? refusal;
}

function keepsWorkingQuorum({ step, plan, state, pending }: Subject): Refusal | null {
  if (plan.kind === 'restore') {
    const isServing = pending.some(({ quorum }) => quorum !== null);
    return isServing && !plan.stopsQuorum ? { reason: text.restore.quorumIsBack, remedy: text.undoRemedy(plan) } : null;
  }
  if (plan.kind !== 'replace') return null;
  const [host, quorum] = [step.hosts[0]!, quorumFor(plan, state)!];
  // A sole member in the place of a listed one has started on an empty disk. Ending that split is the point of the repair.
  const rival = pending.find(
    (each) => each.quorum !== null && each.quorum !== quorum && each.quorum.members.length > 1,
  );
  if (rival) return { reason: text.replace.rival({ member: rival }), remedy: text.replace.rivalRemedy(plan) };
  if (step.do === 'promote' && host.isDiskFull)
    return { reason: text.replace.full({ full: [host] }), remedy: text.unwritableRemedy };
  if (step.do === 'promote' && host.isUnlinked)
    return { reason: text.replace.unlinked({ unlinked: [host] }), remedy: text.replace.unlinkedLearnerRemedy };
  // The first two only prepare the stop, and a reset may restart the member.
  if (!['save', 'move-leader', 'stop', 'remove', 'reset-unit'].includes(step.do)) return null;
  const isDoomed = quorum.serving.every((id) => state.hosts.some((each) => each.memberId === id && each.isUnlinked));
  if (isDoomed) return { reason: text.restore.allUnlinked, remedy: text.restore.allUnlinkedRemedy };
  // Until its removal, a voter that is only stopped could take the place of one that crashes.
  const paused = state.hosts.find(
    (each) =>
      each.service === 'stopped' &&
      isStartable(each) &&
      !each.isDiskFull &&
      memberIdOn(each) === plan.formerIds.get(host.host),
  );
  // A member whose files were deleted crashes at its next WAL purge, which etcd runs every 30 s.
  const unlinked = host.isUnlinked ? [] : state.hosts.filter((each) => each.isUnlinked && each.quorum === quorum);
  const isSound = host.quorum !== null && isVoting(host, host.quorum) && !host.isUnlinked && !host.isDiskFull;
  const isNeeded = isSound || mayVote(host, quorum) || paused !== undefined;
  const full = state.hosts.filter((each) => isNeeded && each !== host && each.isDiskFull && each.quorum === quorum);
  // A member that was not examined may have either fault, and its host is not locked against another repair.
  const unseen = quorum.members.filter(
    (each) => isNeeded && quorum.serving.includes(each.id) && !lists(state.hosts, each),
  );
  const voters = votersOf(quorum, state, [...unlinked, ...full, ...unseen], paused);
  const ids = [plan.formerIds.get(host.host), host.service === 'stopped' ? null : memberIdOn(host)].flatMap(
    (id) => id ?? [],
  );
  // A sole member is no voter of the cluster that it joins, but its clients need that cluster to last.
  const isSturdy = 2 * voters.filter((each) => each.state === 'voting').length > voters.length;
  if ((isSturdy || !isSound) && ids.every((id) => keepsQuorum(voters, { do: 'stop', id }))) return null;
  if (unlinked.length > 0)
    return {
      reason: text.replace.unlinked({ unlinked }),
      remedy: text.replace.unlinkedRemedy({ ...plan, first: unlinked[0]!, stopped: paused ?? null }),
    };
  if (full.length > 0) return { reason: text.replace.full({ full }), remedy: text.unwritableRemedy };
  if (unseen.length > 0)
    return {
      reason: text.replace.unseen({ member: host, unseen }),
      remedy: text.replace.unseenRemedy({ unseen }),
    };
  const absent = quorum.members.filter(({ id }) => !ids.includes(id) && !quorum.serving.includes(id)).map(labelOf);
  const remedy = absent.length > 0 ? text.replace.neededRemedy({ ...plan, absent }) : text.replace.tooFewRemedy;
  return { reason: text.replace.needed({ member: host, absent }), remedy, awaits: 'election' };
}

function votersOf(
  { members, serving }: Quorum,
  { hosts }: State,
  fragile: readonly NamedMember[],
  paused: HostState | undefined,
): readonly Voter[] {
  const down = hosts.filter((host) => host !== paused && ['failing', 'stopped'].includes(host.service));
  return members.flatMap((member): Voter[] => {
    const isDown = lists(down, member);
    const state = serving.includes(member.id) && !lists(fragile, member) ? 'voting' : isDown ? 'down' : 'unknown';
    return member.isLearner ? [] : [{ id: member.id, state }];
  });
}

/** The cluster that the replaced members join. After `--force-new-cluster`, a sole member has the same cluster ID. */
export function quorumFor({ clusterId }: Pick<ReplacePlan, 'clusterId'>, { quorums }: State): Quorum | undefined {
  return quorums.filter((each) => each.clusterId === clusterId).sort((a, b) => b.members.length - a.members.length)[0];
}

/** The refusal names everything that its word confirms. */
function hasConfirmations({ plan }: Subject): Refusal | null {
  const open = plan.risks.find(({ word }) => !plan.confirmed.includes(word));
  const reasons = new Set(plan.risks.flatMap(({ word, reason }) => (word === open?.word ? reason : [])));
  if (open === undefined) return null;
  const [reason, isFurther] = [[...reasons].join('; '), plan.risks.some(({ word }) => plan.confirmed.includes(word))];
  return { ...open, reason: isFurther ? text.further({ reason }) : reason };
}

function losesOnlyAgreedData({ plan, state, pending }: Subject): Refusal | null {
  const quorum = plan.kind === 'replace' ? quorumFor(plan, state) : undefined;
  const survivor = plan.kind === 'restore' ? plan.source : (quorum?.data ?? null);
  const vacated = plan.kind === 'replace' ? vacatedHosts(plan, state) : [];
  const changed = [...pending, ...vacated].filter((each) => {
    const { host, hasFiles, data, quorum: own } = each;
    if (own === quorum) return false; // compared once it has stopped
    if (data === null) return hasFiles;
    const agreed = plan.discards.get(host);
    if (agreed !== undefined && covers(agreed, each, data)) return false;
    return survivor === null || lossOf(data, survivor) !== null;
  });
  return changed.length === 0 ? null : { reason: text.changed({ members: changed }), remedy: text.planAgain };
}

/** The old hosts of the members that move, until these are removed. */
export function vacatedHosts(
  plan: Pick<ReplacePlan, 'clusterId' | 'formerIds' | 'hosts'>,
  state: State,
): readonly HostState[] {
  const leaving = quorumFor(plan, state)!.members.filter(({ id }) => [...plan.formerIds.values()].includes(id));
  return state.hosts.filter((host) => !plan.hosts.includes(host.host) && lists(leaving, host));
}

function covers({ data: agreed, isGrowing, directoryId }: Discard, host: HostState, data: Copy): boolean {
  if (!isGrowing) return fingerprintOf(agreed) === fingerprintOf(data);
  // By its keys, old data that somebody has put back can pass for a later state of a restored or an empty cluster.
  const isSwapped = host.hasFiles && host.directoryId !== directoryId;
  return !isSwapped && agreed.clusterId === data.clusterId && sharesHistory(agreed, data);
}

function keepsRevision({ plan, state, pending }: Subject): Refusal | null {
  if (plan.kind === 'replace') {
    const cluster = quorumFor(plan, state)!;
    const facts = pending.flatMap((member) => {
      const [own, theirs] = member.mayDiffer ? [member.data, cluster.data] : [member.quorum, cluster];
      return own && theirs && own.revision > theirs.revision
        ? { member, own: own.revision, revision: theirs.revision }
        : [];
    })[0];
    return facts ? { reason: text.replace.ahead(facts), remedy: text.replace.aheadRemedy(facts) } : null;
  }
  const ahead = plan.kind === 'restore' && pending.find(({ data }) => data !== null && data.revision > plan.revision);
  return ahead ? { reason: text.restore.ahead({ member: ahead }), remedy: text.planAgain } : null;
}

/**
 * A learner gets no database if the leader still has its whole Raft log. Replaying that log can give another result: its WAL may have
 * been deleted, or this version may reject a request that an earlier one accepted.
 */
function promotesOnlyEqualData({ step, plan, state }: Subject): Refusal | null {
  if (plan.kind !== 'replace' || step.do !== 'promote') return null;
  const [member, comparison] = [step.hosts[0]!, quorumFor(plan, state)!.learners.get(step.memberId!)!];
  if (comparison === 'equal') return null;
  const { oddLearner, oddLearnerRemedy, uncompared, uncomparedRemedy } = text.replace;
  if (comparison === 'different') return { reason: oddLearner({ member }), remedy: oddLearnerRemedy(plan) };
  return { reason: uncompared({ ...comparison, member }), remedy: uncomparedRemedy({ member }), awaits: 'election' };
}
