/**
 * Makes room in a database that has reached its quota, or soon will: removes old history, gives the space back, and disarms the
 * alarm. An hour of history stays, so that watchers that were away for less can go on where they were.
 */
import { formatCount } from '../../base/figures.ts';
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { quorumStateOf, highestRevision } from '../state/member-state.ts';
import {
  isAlarmLeft,
  isOutOfSpace,
  largeFiles,
  quotaShareOf,
  quotaShareWarn,
  smallQuota,
  type SmallQuota,
} from '../state/quota.ts';
import { flagWords } from '../setting-words.ts';
import { hasReclaimableSpace, mayHideFreeSpace } from './database-size.ts';
import { defragmentSteps, hasUnusedSpace, learnerSteps } from './defragmentation.ts';
import { onMachine, until } from './plain.ts';
import { spareVoter } from './preconditions.ts';
import { answering } from './print-steps.ts';
import type { RepairStep } from './repair.ts';

/** `keptHours` is 0 once the last hour is known not to fit. Empty if live data fills the database. */
export function planSpace(evidence: ClusterEvidence, keptHours = 1): readonly RepairStep[] {
  const disarm: readonly RepairStep[] = isOutOfSpace(evidence) ? [{ do: 'disarm', alarm: 'NOSPACE' }] : [];
  if (isAlarmLeft(evidence)) return disarm;
  const small = smallQuota(evidence);
  if (small !== null) return [...small.members.map((member) => quotaStep(member, small)), ...disarm];
  const large = largeFiles(evidence);
  if (large !== null) return [...defragmentSteps(evidence, large.members), ...learnerSteps(large.members), ...disarm];
  if (isFullOfLiveData(evidence)) return [];
  const old = planCompaction(evidence, keptHours);
  const isEnough = old.length > 0 || answering(evidence).some((each) => hasUnusedSpace(each) || mayHideFreeSpace(each));
  const compaction = isEnough ? old : planCompaction(evidence, 0);
  if (spareVoter({ evidence }) !== null) return compaction;
  const members = answering(evidence).filter((member) => isNearQuota(member) || hasUnusedSpace(member));
  return [...compaction, ...defragmentSteps(evidence, members), ...learnerSteps(members), ...disarm];
}

function isNearQuota(member: MemberEvidence): boolean {
  return (quotaShareOf(member) ?? 1) >= quotaShareWarn;
}

/** No history is left to compact, and no member near its quota has space to reclaim. */
export function isFullOfLiveData(evidence: ClusterEvidence): boolean {
  const full = answering(evidence).filter(isNearQuota);
  const isDense = (member: MemberEvidence): boolean =>
    !hasReclaimableSpace(evidence, member) && !mayHideFreeSpace(member);
  return full.length > 0 && full.every(isDense) && restOfHistory(evidence, []) === null;
}

/** One member after the other: if all were restarted at once, nothing could be written meanwhile. */
function quotaStep(member: MemberEvidence, small: SmallQuota): RepairStep {
  const words = `start etcd again with ${flagWords(largerQuota(small))}`;
  return onMachine([member], words, until(member, 'has-room'));
}

/** The quota of the others; -1 is none. */
export function largerQuota({ othersBytes }: SmallQuota): Readonly<Record<string, number>> {
  return { 'quota-backend-bytes': othersBytes === Infinity ? -1 : othersBytes };
}

/** Removing less of the history would cost pauses for nothing. */
const worthShare = 0.2;

/** Empty if somebody keeps less than an hour anyway, as Kubernetes does, and if nothing is left: etcd would answer with an error. */
export function planCompaction(evidence: ClusterEvidence, keptHours = 1): readonly RepairStep[] {
  const newest = newestRevision(evidence);
  const compacted = Math.max(0, compactedRevision(evidence));
  const kept = Math.max(0, Math.floor(newest - keptHours * (changesPerHour(evidence) ?? 0)));
  if (compacted >= newest || (kept <= compacted && compacted > 0)) return [];
  const isWorthIt = kept - compacted >= worthShare * (newest - compacted);
  return [{ do: 'compact', revision: isWorthIt ? kept : newest }];
}

/** What a compaction leaves of the history, or why it leaves nothing. */
export function keptWords(evidence: ClusterEvidence, revision: number): string {
  const kept = newestRevision(evidence) - revision;
  if (kept > 0) return `the last ${formatCount(kept, 'change')} stay${kept === 1 ? 's' : ''}, about an hour`;
  return changesPerHour(evidence) === null ? 'nobody tells how much an hour is' : 'all of it is younger than an hour';
}

/**
 * Removes the last hour too, in case that does not fit either. Null if nothing will be left of it after these steps.
 */
export function restOfHistory(evidence: ClusterEvidence, steps: readonly RepairStep[]): RepairStep | null {
  const revision = newestRevision(evidence);
  const compaction = steps.find((step) => step.do === 'compact');
  return (compaction?.revision ?? compactedRevision(evidence)) >= revision ? null : { do: 'compact', revision };
}

function newestRevision(evidence: ClusterEvidence): number {
  const { leader } = quorumStateOf(evidence);
  return (leader === null ? null : statusOf(leader)?.revision) ?? highestRevision(evidence);
}

function compactedRevision({ members }: ClusterEvidence): number {
  return Math.max(...members.map(({ metrics }) => metrics.value?.compactRevision ?? -1));
}

/** On average since a member has started: etcd does not know when a revision was made. Null if no member tells. */
function changesPerHour(evidence: ClusterEvidence): number | null {
  const rates = answering(evidence).flatMap(({ metrics }) => {
    const { uptimeSeconds = null, use } = metrics.value ?? {};
    const changes = use?.changes ?? null;
    return changes === null || uptimeSeconds === null ? [] : [(changes / Math.max(uptimeSeconds, 3_600)) * 3_600];
  });
  return rates.length === 0 ? null : Math.max(...rates);
}
