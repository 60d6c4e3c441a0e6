/** The steps of a repair as somebody reads them before he agrees. */
import { formatDurationMs } from '../base/duration.ts';
import { formatBytes, formatList } from '../base/figures.ts';
import { type ClusterEvidence, statusOf } from '../collect/cluster-evidence.ts';
import { defragMsOf } from '../checks/repairs/defragmentation.ts';
import type { RepairStep } from '../checks/repairs/repair.ts';
import { keptWords } from '../checks/repairs/space.ts';

/** In the imperative, with names and figures. What is typed by hand follows in `lines`. */
export function stepWords(step: RepairStep, evidence: ClusterEvidence): string {
  switch (step.do) {
    case 'compact':
      return `Compact the history up to revision ${step.revision}: ${keptWords(evidence, step.revision)}`;
    case 'defragment': {
      const size = formatBytes(statusOf(step.member)?.dbSizeBytes ?? 0);
      return `Defragment ${step.member.name} (${size}): it stands still for about ${formatDurationMs(defragMsOf(step.member))}`;
    }
    case 'move-leader':
      return `Hand the leadership from ${step.from.name} to ${step.to.name}`;
    case 'disarm':
      return `Disarm the alarm ${step.alarm}, and see that a write works`;
    case 'save':
      return `Save a snapshot of ${step.member.name} here, and check it`;
    case 'remove':
      return `Remove ${step.member.name} (${step.member.id}) from the cluster`;
    case 'add':
      return `Add ${step.member.name} again, with ${formatList(step.member.peerUrls)}`;
    case 'by-hand':
      return step.upgrades === undefined
        ? `By hand, ${step.where}:`
        : `Upgrade ${formatList(step.upgrades.members.map(({ name }) => name))} by hand, ${step.where}:`;
  }
}
