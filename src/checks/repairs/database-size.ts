/** How large a member's database would be after a defragmentation, and how far its own figure can be trusted. */
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';

/** A defragmentation that frees a smaller share of the file does not get a cluster out of a full quota. */
export const reclaimableShareMin = 0.05;
const { requestBytesMax } = clusterRules['object-size'].limits;

/** An upper bound: the member's size in use, or the file of a member that stores the same data in less. */
export function defragmentedBytesMax({ members }: Pick<ClusterEvidence, 'members'>, member: MemberEvidence): number {
  const own = statusOf(member);
  if (own === null) return 0;
  const others = members.flatMap((other) => statusOf(other) ?? []).filter(({ revision }) => revision >= own.revision);
  return Math.min(own.dbSizeInUseBytes, ...others.map(({ dbSizeBytes }) => dbSizeBytes));
}

/** Whether a defragmentation is known to shrink the member's file. */
export function hasReclaimableSpace(evidence: Pick<ClusterEvidence, 'members'>, member: MemberEvidence): boolean {
  return defragmentedBytesMax(evidence, member) <= (1 - reclaimableShareMin) * (statusOf(member)?.dbSizeBytes ?? 0);
}

/**
 * etcd 3.4 and 3.5 count the pages that a compaction has freed as "in use" until the next write, and NOSPACE rejects that write.
 * The figure is still right if compactions have removed next to nothing since the member started.
 */
export function mayHideFreeSpace(member: MemberEvidence): boolean {
  const status = statusOf(member);
  if (status === null || !/^3\.[0-5]\./.test(status.version)) return false;
  const removed = member.metrics.value?.backend?.compactedRevisions ?? Infinity;
  return removed * requestBytesMax >= reclaimableShareMin * status.dbSizeBytes;
}
