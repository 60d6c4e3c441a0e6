/** From the arguments of `bench fix replace --ssh` to a request of the controller, or to the manual steps. */
import { maxOf } from '../../base/extremes.ts';
import { isOnlyEndpoint } from '../../checks/advice/fix-commands.ts';
import { isVendor } from '../../checks/repairs/distribution.ts';
import { clusterList } from '../../checks/repairs/initial-cluster.ts';
import { mayHaveOnlyCopy } from '../../checks/repairs/only-copy.ts';
import { blockerOf, forgetsPromotion } from '../../checks/repairs/preconditions.ts';
import { walSegmentBytes } from '../../checks/repairs/repair.ts';
import { whoRuns } from '../../checks/repairs/who-runs-it.ts';
import { compareData, isCorrupt } from '../../checks/view/data-comparison.ts';
import { isOutOfSpace } from '../../checks/view/quota.ts';
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { hasMajority, runs } from '../../collect/member-state.ts';
import type { Site } from '../../collect/ssh/sites.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { text as repairs } from '../../troubles/text/repairs.gen.ts';
import type { Risk } from '../controller/plan.ts';
import type { ReplaceRequest } from '../controller/replace.ts';
import { lists, sharesUrl } from '../controller/state.ts';
import type { FixedCluster } from '../fixed-cluster.ts';
import { blocked, demandAccess, type Procedure, refused } from '../procedure.ts';
import { demandStoppedMovers, findTargets, replaceProcedure, runningMovers } from '../replace.ts';
import { demandReplaceable } from '../replaceable.ts';
import { examineTargets } from '../running-targets.ts';
import { type HashVerdict, hashVerdictOf } from './consistency.ts';
import type { RepairHosts } from './hosts.ts';
import { type Installations, type Obstacle, observableAmong, plainWord } from './installations.ts';
import { demandSpace } from './prepare.ts';
import { hasFragileFiles, type Installation } from './scripts.ts';
import { peerUrlsOn, type Survey } from './survey.ts';

export interface Replacement extends Pick<ReplaceRequest, 'targets' | 'risks' | 'disarms'> {
  readonly hashes: HashVerdict;
  /** Set if the user has to run the steps. `targets` then has only the members whose data can be read. */
  readonly manual: (() => Promise<Procedure>) | null;
  /** Applies the rules of a replacement without ssh, which compare the hashes of running members. Returns notes for the plan. */
  check(): Promise<readonly string[]>;
}

interface Arguments extends Readonly<Record<'wanted' | 'peerUrls' | 'confirmed', readonly string[]>> {
  readonly cluster: FixedCluster;
}

/** Without a quorum there are no targets, and the controller refuses. */
export async function replacementOf(
  { wanted, peerUrls, confirmed, cluster }: Arguments,
  evidence: ClusterEvidence | null,
  hosts: RepairHosts,
  found: Installations,
  survey: Survey,
): Promise<Replacement> {
  if (evidence === null || !hasMajority(evidence)) {
    const check = (): never => {
      throw refused(text.replace.unseenQuorum, text.replace.onlyHostRemedy);
    };
    return { targets: [], risks: [], hashes: hashVerdictOf(null), manual: null, disarms: false, check };
  }
  demandAccess(evidence);
  for (const each of found.values()) if ('isForced' in each) throw refused(each.reason, each.remedy!);
  // A member that has been removed is known only to its host.
  const words = wanted.map((word) => {
    const host = observableAmong(found, 'replace').find(({ name }) => name === word);
    const isListed = evidence.members.some(({ name }) => name === word);
    return host && !isListed && peerUrls.length === 0 ? clusterList([host], host) : word;
  });
  const members = findTargets(evidence, words, peerUrls);
  for (const mover of runningMovers(evidence, members)) await demandStoppable(mover, evidence, hosts, survey);
  demandStoppedMovers(evidence, members);
  const runner = whoRuns(evidence);
  const vendor = runner.every(isVendor) && text.unsupported.vendor({ host: hosts.sites, runner });
  const places = vendor ? [] : members.map((member) => placeOf(member, evidence, hosts.sites, found));
  const targets = places.flatMap(({ target }, i) =>
    target ? { ...target, mayBeNew: peerUrls.length > 0 || wanted[i]!.includes('=') } : [],
  );
  const reason = vendor || places.find(({ obstacle }) => obstacle !== null)?.obstacle;
  const unread = places.flatMap((place) => place.unread ?? []);
  const risks = unread.length > 0 ? [unreadRisk(unread, hosts.sites, found)] : [];
  const manual = async (): Promise<Procedure> => {
    const unobserved = members.filter((member) => !lists(targets, member));
    const notes = await examineTargets(unobserved, evidence, cluster, confirmed);
    const open = risks.find(({ word }) => !confirmed.includes(word));
    if (open) throw refused(open.reason, open.remedy);
    await demandSoundPeers(hosts, members, evidence);
    const joining = targets.filter((each) => lists(members, each));
    await demandCapacity(hosts, joining, evidence);
    const procedure = replaceProcedure(evidence, words, peerUrls);
    return {
      ...procedure,
      notes: [text.manual({ reason: reason! }), ...risks.map(text.confirmed), ...notes, ...procedure.notes],
    };
  };
  const { agreeing, odd } = compareData(evidence);
  return {
    targets,
    risks,
    manual: reason ? manual : null,
    hashes: hashVerdictOf(evidence),
    disarms: isCorrupt(evidence) && agreeing.length > 0 && odd.every((member) => lists(targets, member)),
    check: async () => {
      const { steps } = replaceProcedure(evidence, words, peerUrls);
      const blocker = blockerOf(evidence, steps);
      if (blocker !== null) throw blocked(blocker);
      await demandCapacity(hosts, targets, evidence);
      return forgetsPromotion(evidence, steps) ? [`${repairs.hint.forgetsPromotion}.`] : [];
    },
  };
}

interface Place {
  /** Null if none of its hosts can be observed. */
  readonly target: (Installation & Omit<ReplaceRequest['targets'][number], 'mayBeNew'>) | null;
  /** Why the user has to run the steps. */
  readonly obstacle: string | null;
  /** Set if it does not serve in the cluster, and its data cannot be read. */
  readonly unread: MemberEvidence | null;
}

/** `member` has the peer URLs that it is to get. */
function placeOf(
  member: MemberEvidence,
  evidence: ClusterEvidence,
  sites: readonly Site[],
  found: Installations,
): Place {
  const site = sites.find((each) => peerUrlsOn(each).join() === member.peerUrls.join());
  const notNamed = text.unsupported.notNamed({ ...member, member });
  // The manual steps would begin by removing it.
  if (site === undefined && statusOf(member) !== null) throw refused(notNamed, text.replace.notNamedRemedy);
  const isPlain = evidence.members
    .flatMap((each) => [each.name, ...each.peerUrls])
    .every((word) => plainWord.test(word));
  const setup = site && isPlain ? found.get(site.name)! : { reason: notNamed };
  if ('remedy' in setup) throw refused(setup.reason, setup.remedy);

  const [listed, observable] = [evidence.members.find(({ id }) => id === member.id), observableAmong(found, 'replace')];
  const formerHost = listed && observable.find((each) => sharesUrl(each, listed));
  // If it moves to a host that cannot be observed, the invariants still apply to the one that it leaves.
  const host = observable.find((each) => each.host === site?.name) ?? formerHost;
  if (host && listed && isOnlyEndpoint(evidence, listed))
    throw refused(text.replace.onlyHost({ member }), text.replace.onlyHostRemedy);
  const suspicion = listed && mayHaveOnlyCopy(evidence, listed) ? text.replace.suspicion({ member }) : null;
  const isUnread = listed ? !formerHost && statusOf(listed) === null : site === undefined;
  return {
    target: host ? { ...host, formerId: member.id || null, suspicion } : null,
    obstacle: 'reason' in setup ? setup.reason : null,
    unread: isUnread ? (listed ?? member) : null,
  };
}

/** Whatever the reason why its data cannot be read, the quorum may have been restored or reverted without these members. */
function unreadRisk(members: readonly MemberEvidence[], sites: readonly Site[], found: Installations): Risk {
  const member = members[0]!;
  const site = sites.find((each) => sharesUrl(member, { peerUrls: peerUrlsOn(each) }));
  const obstacle = site && (found.get(site.name) as Obstacle);
  const first = obstacle?.remedy ?? text.replace[obstacle ? 'compareRemedy' : 'accessRemedy']({ member });
  const reason = text.replace.unread({ members, reason: obstacle?.reason ?? null });
  return { word: 'data-loss', reason, remedy: text.replace.unreadRemedy({ first }) };
}

async function demandCapacity(
  hosts: RepairHosts,
  targets: readonly Installation[],
  evidence: ClusterEvidence,
): Promise<void> {
  const databaseBytes = maxOf(evidence.members.map((each) => statusOf(each)?.dbSizeBytes ?? 0));
  // With less than a segment left, the new member would not be promoted.
  await demandSpace(hosts, targets, databaseBytes + walSegmentBytes);
  // Even a learner raises the NOSPACE alarm, which stops the writes of the whole cluster.
  const small = targets.find(({ quotaBytes }) => quotaBytes <= databaseBytes);
  if (small && !isOutOfSpace(evidence))
    throw refused(text.smallQuota({ ...small, databaseBytes }), text.smallQuotaRemedy);
}

/** The user is about to be told to stop this member, so what the controller checks before its own stop applies here too. */
async function demandStoppable(
  member: MemberEvidence,
  evidence: ClusterEvidence,
  hosts: RepairHosts,
  survey: Survey,
): Promise<void> {
  await demandSoundPeers(hosts, [member], evidence);
  demandReplaceable(evidence, [member]);
  const peers = evidence.members.filter((each) => each !== member && !each.isLearner);
  const hostOf = (peer: MemberEvidence) => hosts.sites.find((site) => sharesUrl(peer, { peerUrls: peerUrlsOn(site) }));
  const unseen = peers.filter((peer) => !hostOf(peer));
  if (unseen.length > 0) throw refused(text.replace.unseen({ member, unseen }), text.replace.unseenRemedy({ unseen }));
  for (const peer of peers) {
    const [server, stalled] = [survey.serverOn(hostOf(peer)!.name), [peer]];
    if (await server?.follows(server, peer.id)) continue;
    throw refused(text.replace.stalled({ member, stalled }), text.replace.stalledRemedy({ stalled }));
  }
}

/** The controller does not count on a voter that is about to crash, but it cannot observe every host that needs the manual steps. */
async function demandSoundPeers(
  hosts: RepairHosts,
  targets: readonly MemberEvidence[],
  evidence: ClusterEvidence,
): Promise<void> {
  if (!targets.some((member) => runs(member, evidence))) return;
  const fragile: Site[] = [];
  for (const site of hosts.sites) {
    const [{ pid }, isTarget] = [site.etcds[0], lists(targets, { name: site.name, peerUrls: peerUrlsOn(site) })];
    if (!isTarget && pid !== null && (await hosts.attempt(site.name, [hasFragileFiles(pid)])).isDone)
      fragile.push(site);
  }
  if (fragile.length > 0) throw refused(text.replace.fragile({ fragile }), text.replace.fragileRemedy);
}
