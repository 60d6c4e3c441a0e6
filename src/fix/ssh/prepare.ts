/** From the command line to a request of the controller, and the checks of a plan that need no state of the cluster. */
import { constants } from 'node:fs';
import { copyFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { maxOf } from '../../base/extremes.ts';
import { Failure } from '../../base/failure.ts';
import { isOnlyEndpoint } from '../../checks/advice/fix-commands.ts';
import { isVendor } from '../../checks/repairs/distribution.ts';
import { clusterList } from '../../checks/repairs/initial-cluster.ts';
import { blockerOf, forgetsPromotion, mayHaveOnlyCopy } from '../../checks/repairs/preconditions.ts';
import { whoHas, whoRuns } from '../../checks/repairs/who-runs-it.ts';
import { compareData, isCorrupt } from '../../checks/view/data-comparison.ts';
import { isOutOfSpace } from '../../checks/view/quota.ts';
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { clientPortsOf } from '../../collect/local/local-members.ts';
import { hasMajority } from '../../collect/member-state.ts';
import { valueOf } from '../../collect/settings.ts';
import { advertisedUrlOf, type Site } from '../../collect/ssh/sites.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { text as repairs } from '../../troubles/text/repairs.gen.ts';
import { movedMembers, urlsOf } from '../controller/membership.ts';
import type { RestorePlan } from '../controller/plan.ts';
import type { ReplaceRequest } from '../controller/replace.ts';
import type { Request } from '../controller/request.ts';
import type { Snapshot } from '../controller/sources.ts';
import { lists, sharesUrl, type State } from '../controller/state.ts';
import type { FixedCluster } from '../fixed-cluster.ts';
import { blocked, demandAccess, type Procedure, refused } from '../procedure.ts';
import { findTargets, replaceProcedure } from '../replace.ts';
import { restorableBackup, timeOf } from '../restore.ts';
import { savedCluster } from '../saved-cluster.ts';
import { type Installations, plainWord, type RepairHosts } from './hosts.ts';
import { readSnapshotFile } from './read-copy.ts';
import { type Installation, printLastId, walSegmentBytes } from './scripts.ts';
import { peerUrlsOn, type Survey } from './survey.ts';

/** etcd preallocates two WAL segments. */
const walBytes = 2 * walSegmentBytes;

export function supportedAmong(found: Installations): readonly Installation[] {
  return [...found.values()].filter((each) => 'host' in each).sort((a, b) => a.name.localeCompare(b.name));
}

/** A replacement changes only its targets, so it also observes the hosts that would need the manual steps. */
export function observableAmong(found: Installations, kind: Request['kind']): readonly Installation[] {
  if (kind !== 'replace') return supportedAmong(found);
  return [...found.values()].flatMap((each) => ('host' in each ? each : (each.readable ?? [])));
}

/** Which of them a check finds first depends on which is running. A replacement can also tell them apart by the member's name. */
export function demandOneEtcd(sites: readonly Site[], goesByName: boolean): void {
  for (const { name: host, etcds } of sites) {
    const members = etcds.filter((etcd) => advertisedUrlOf(etcd) !== null);
    const names = new Set(members.map(({ settings }) => valueOf(settings, 'name')));
    if (members.length <= (goesByName ? names.size : 1)) continue;
    const ports = members.map(({ settings }) => clientPortsOf(settings)[0]!);
    throw refused(text.severalEtcds({ host, ports }), text.severalEtcdsRemedy);
  }
}

export function demandSupported(found: Installations): void {
  const obstacle = [...found.values()].find((each) => 'reason' in each);
  if (obstacle !== undefined) throw refused(obstacle.reason, obstacle.remedy ?? text.restore.printRemedy);
  const hosts = supportedAmong(found);
  const isTwin = (host: Installation): boolean =>
    hosts.some((other) => other !== host && (other.name === host.name || sharesUrl(other, host)));
  if (hosts.some(isTwin)) throw refused(text.restore.twins, text.restore.printRemedy);
}

/** The order of the IDs tells which restore was the last, and the clock of this machine may be behind that of an earlier one. */
export async function nextRepairId(hosts: RepairHosts, found: Installations): Promise<string> {
  const last = await Promise.all(supportedAmong(found).map((each) => hosts.read(each, { id: printLastId })));
  return String(Math.max(Number(timeOf(new Date())), ...last.map(({ id }) => Number(id) + 1)));
}

/** Works on a copy, because a backup job may overwrite the file between the plan and the upload. */
export async function openSnapshot(path: string, directory: string): Promise<Snapshot> {
  const [{ file: name }, file] = [await restorableBackup(path), join(directory, 'snapshot.db')];
  await copyFile(name, file, constants.COPYFILE_FICLONE);
  await restorableBackup(file);
  return { ...(await readSnapshotFile(file)), name };
}

/** Returns further notes for the plan. */
export async function checkRestore(
  { source }: RestorePlan,
  hosts: RepairHosts,
  members: readonly Installation[],
  hasIdentity: boolean,
): Promise<readonly string[]> {
  if (source === null) return [];
  const { keyMarks, hasUsers } = await savedCluster(source.file);
  if (hasUsers && !hasIdentity) throw refused(text.restore.needsUser, text.restore.needsUserRemedy);
  const runner = whoHas({ members, keys: keyMarks, certificates: [] });
  if (runner.every(isVendor))
    throw refused(text.unsupported.vendor({ host: members, runner }), text.restore.printRemedy);
  const { size } = await stat(source.file);
  await demandSpace(hosts, members, size);
  // No refusal, because a cluster that rejects writes is better than none.
  const small = members.filter(({ quotaBytes }) => quotaBytes <= size);
  return [
    ...(small.length > 0 ? [text.restore.smallQuota({ hosts: small })] : []),
    text.restore.clients[members[0]!.service === null ? 'kubeadm' : keyMarks.length > 0 ? 'kubernetes' : 'other'],
  ];
}

/** A restore takes the peer URLs from the configuration, which etcd has ignored since its first start. Returns notes for the plan. */
export async function checkPeerUrls({ hosts }: State, survey: Survey): Promise<readonly string[]> {
  for (const moved of movedMembers(hosts)) {
    const { host, listed } = moved;
    if (await survey.isAddressOf(host.host, host)) continue;
    if (host.quorum !== null || (await survey.isAddressOf(host.host, listed)))
      throw refused(text.outdatedUrl(urlsOf(moved)), text.outdatedUrlRemedy(urlsOf(moved)));
  }
  return movedMembers(hosts).map((moved) => text.restore.moved(urlsOf(moved)));
}

export interface Replacement extends Pick<ReplaceRequest, 'targets' | 'disarms'> {
  /** The IDs of the members whose hash differs from that of a majority that has all their keys. */
  readonly inconsistent: readonly string[];
  /** Set if the user has to run the steps. `targets` then has only the members whose data can be read. */
  readonly manual: (() => Promise<Procedure>) | null;
  /** Applies the rules of a replacement without ssh, which compare the hashes of running members. Returns notes for the plan. */
  check(): Promise<readonly string[]>;
}

/** Without a quorum there are no targets, and the controller refuses. */
export function replacementOf(
  { wanted, peerUrls }: { readonly wanted: readonly string[]; readonly peerUrls: readonly string[] },
  evidence: ClusterEvidence | null,
  hosts: RepairHosts,
  found: Installations,
): Replacement {
  if (evidence === null || !hasMajority(evidence)) {
    const check = (): never => {
      throw refused(text.replace.noQuorum, text.planAgain);
    };
    return { targets: [], inconsistent: [], manual: null, disarms: false, check };
  }
  demandAccess(evidence);
  const runner = whoRuns(evidence);
  let reason = runner.every(isVendor) ? text.unsupported.vendor({ host: hosts.sites, runner }) : null;
  const observable = observableAmong(found, 'replace');
  // A member that has been removed is known only to its host.
  const words = wanted.map((word) => {
    const host = observable.find(({ name }) => name === word);
    const isListed = evidence.members.some(({ name }) => name === word);
    return host && !isListed && peerUrls.length === 0 ? clusterList([host], host) : word;
  });
  const isPlain = evidence.members
    .flatMap((each) => [each.name, ...each.peerUrls])
    .every((word) => plainWord.test(word));
  const targets: (Installation & ReplaceRequest['targets'][number])[] = [];
  const members = findTargets(evidence, words, peerUrls);
  for (const [i, member] of reason === null ? members.entries() : []) {
    const site = hosts.sites.find((each) => peerUrlsOn(each).join() === member.peerUrls.join());
    // The manual steps would begin by removing it.
    if (site === undefined && statusOf(member) !== null)
      throw refused(text.unsupported.notNamed({ member }), text.replace.notNamedRemedy);
    const setup = site && isPlain ? found.get(site.name)! : { reason: text.unsupported.notNamed({ member }) };
    if ('remedy' in setup) throw refused(setup.reason, setup.remedy);
    if ('reason' in setup) reason ??= setup.reason;
    const host = observable.find((each) => each.host === site?.name);
    if (host === undefined) continue;
    const listed = evidence.members.find(({ id }) => id === member.id);
    if (listed && isOnlyEndpoint(evidence, listed))
      throw refused(text.replace.onlyHost({ member }), text.replace.onlyHostRemedy);
    targets.push({
      ...host,
      formerId: member.id || null,
      suspicion: listed && mayHaveOnlyCopy(evidence, listed) ? text.replace.suspicion({ member }) : null,
      mayBeNew: peerUrls.length > 0 || wanted[i]!.includes('='),
    });
  }
  const { agreeing, odd } = compareData(evidence);
  const manual = async (): Promise<Procedure> => {
    await demandSoundPeers(hosts, members);
    const procedure = replaceProcedure(evidence, words, peerUrls);
    const unread = members.filter((member) => statusOf(member) === null && !lists(targets, member));
    return { ...procedure, notes: [text.manual({ reason: reason!, unread }), ...procedure.notes] };
  };
  return {
    targets,
    manual: reason === null ? null : manual,
    inconsistent: odd.map(({ id }) => id),
    disarms: isCorrupt(evidence) && agreeing.length > 0 && odd.every((member) => lists(targets, member)),
    check: async () => {
      const { steps } = replaceProcedure(evidence, words, peerUrls);
      const blocker = blockerOf(evidence, steps);
      if (blocker !== null) throw blocked(blocker);
      const databaseBytes = maxOf(evidence.members.map((each) => statusOf(each)?.dbSizeBytes ?? 0));
      // With less than a segment left, the new member would not be promoted.
      await demandSpace(hosts, targets, databaseBytes + walSegmentBytes);
      // Even a learner raises the NOSPACE alarm, which stops the writes of the whole cluster.
      const small = targets.find(({ quotaBytes }) => quotaBytes <= databaseBytes);
      if (small && !isOutOfSpace(evidence))
        throw refused(text.smallQuota({ ...small, databaseBytes }), text.smallQuotaRemedy);
      return forgetsPromotion(evidence, steps) ? [`${repairs.hint.forgetsPromotion}.`] : [];
    },
  };
}

/** The controller does not count on a voter that is about to crash, but it cannot observe every host that needs the manual steps. */
async function demandSoundPeers(hosts: RepairHosts, targets: readonly MemberEvidence[]): Promise<void> {
  if (targets.every((member) => statusOf(member) === null)) return;
  const fragile: Site[] = [];
  for (const site of hosts.sites)
    if (!lists(targets, { name: site.name, peerUrls: peerUrlsOn(site) }) && (await hosts.isAboutToCrash(site)))
      fragile.push(site);
  if (fragile.length > 0) throw refused(text.replace.fragile({ fragile }), text.replace.fragileRemedy);
}

/** The IDs of the members whose hashes differ. A list of hosts that a check rejects is left to the controller. */
export async function differingMembers(cluster: FixedCluster): Promise<readonly string[]> {
  try {
    return compareData(await cluster.look()).differing.map(({ id }) => id);
  } catch (thrown) {
    if (thrown instanceof Failure) return [];
    throw thrown;
  }
}

/** The old data stays on the same disk. */
async function demandSpace(hosts: RepairHosts, members: readonly Installation[], databaseBytes: number): Promise<void> {
  for (const member of members) {
    const facts = { ...member, freeBytes: await hosts.freeBytes(member), neededBytes: databaseBytes + walBytes };
    if (facts.freeBytes < facts.neededBytes) throw refused(text.noSpace(facts), text.noSpaceRemedy);
  }
}
