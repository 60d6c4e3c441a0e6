/** Recovery from lost quorum, and from two clusters where there should be one. */
import { shellLine } from '../../base/shell-line.ts';
import {
  type ClusterEvidence,
  type MemberEvidence,
  type OutsiderEvidence,
  statusOf,
} from '../../collect/cluster-evidence.ts';
import { byDistribution, describeDistribution } from '../repairs/by-distribution.ts';
import { isVendor } from '../repairs/distribution.ts';
import { findData, isStopped, stopControlPlane } from '../repairs/distributions/kubeadm.ts';
import { clusterList, startWords } from '../repairs/initial-cluster.ts';
import { byHand, namedMember, on, onMachine } from '../repairs/plain.ts';
import type { PrintedStep } from '../repairs/repair.ts';
import { planReplacement } from '../repairs/replacement.ts';
import { vendorSteps } from '../repairs/vendor-steps.ts';
import { itsData } from '../setting-words.ts';
import { highestRevision } from '../state/member-state.ts';

/**
 * For a quorum that is lost for good. Only the WALs show who has the newest acknowledged writes, so the members are stopped and
 * `bench fix restore` decides. Empty if no voter responds.
 */
export function planForcedStart(evidence: ClusterEvidence): readonly PrintedStep[] {
  const voters = evidence.members.filter(({ isLearner }) => !isLearner);
  const applied = (member: MemberEvidence): number => statusOf(member)?.appliedIndex ?? -1;
  const [survivor] = voters.toSorted((a, b) => applied(b) - applied(a));
  if (survivor === undefined || survivor.endpoint === null || survivor.status.value === null) return [];
  const all = on(...evidence.members.map(({ name }) => name));
  return byDistribution(evidence, (distribution) => {
    if (isVendor(distribution)) {
      const task = { task: 'lostQuorum', affected: voters.map(namedMember), member: namedMember(survivor) } as const;
      // That chart enables authentication, and no login works without a quorum.
      const saving = distribution.id === 'bitnami' ? [] : [{ do: 'save', member: survivor } as const];
      const found = `# ${shellLine([survivor.name])} has the newest data of the members that respond. Writes that only the others have will be lost`;
      return [byHand('before you start', [found]), ...saving, ...vendorSteps(distribution, task)];
    }
    const isKubeadm = distribution.id === 'kubeadm';
    const restore = shellLine([`--initial-cluster=${clusterList([survivor], survivor)}`]);
    return [
      byHand(
        all,
        isKubeadm ? ['# stop the control plane, if the host is reachable', ...stopControlPlane] : ['# stop etcd'],
      ),
      byHand(on(survivor.name), [
        ...(voters.length > 1 ? [otherDirectories] : []),
        ...(isKubeadm ? [] : [separateWal]),
        ...(isKubeadm ? [isStopped, findData] : []),
        `bench fix restore ${isKubeadm ? '"$DATA"' : 'DATA-DIR'} ${restore}`,
      ]),
    ];
  });
}

const separateWal =
  '# if etcd has a --wal-dir, pass a copy of the data directory that has a copy of the WAL as member/wal';
const otherDirectories =
  '# copy every other data directory that is still readable to this host, and add its path to the next command';

/**
 * Prints how all members get the data of one snapshot, which may not say itself who they are. It changes nothing. Without those
 * that never started: the restored cluster would wait for them, and may have no majority.
 */
export function restoreCommand({ members }: ClusterEvidence, snapshot = 'SNAPSHOT'): string {
  const voters = members.filter(({ isLearner, clientUrls }) => !isLearner && clientUrls.length > 0);
  return shellLine(['bench', 'fix', 'restore', snapshot, `--initial-cluster=${clusterList(voters)}`]);
}

/**
 * For a member that was added and has never taken part, also if it runs as a cluster of its own. It has acknowledged nothing
 * in this cluster, so nothing of it can be lost. `name` is its own `--name`, which the list does not have yet.
 */
export function planJoin(evidence: ClusterEvidence, member: MemberEvidence, name: string): readonly PrintedStep[] {
  if (describeDistribution(evidence) !== null) return planReplacement(evidence, [{ ...member, name }]);
  const named = { name, peerUrls: member.peerUrls };
  const members = evidence.members.map((each) => (each === member ? named : each));
  return [onMachine([named], `stop etcd, and move away ${itsData}`), onMachine([named], startWords(members))];
}

/**
 * For a member that `--force-new-cluster` made a cluster of its own, while the others have the newest writes. Empty if it has
 * newer ones itself, or if that is not known: then somebody has to decide which writes to keep.
 */
export function planReturn(evidence: ClusterEvidence, outsider: OutsiderEvidence): readonly PrintedStep[] {
  const listed = evidence.members.find(({ id }) => id === outsider.listedAs);
  if (listed === undefined || outsider.status === null || outsider.status.revision > highestRevision(evidence))
    return [];
  const isPlain = describeDistribution(evidence) === null;
  return [
    ...(isPlain ? [onMachine([listed], 'stop etcd, and take --force-new-cluster out of its settings')] : []),
    ...planReplacement(evidence, [listed]),
  ];
}
