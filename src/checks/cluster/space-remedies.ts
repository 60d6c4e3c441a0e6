/** What makes room in a database, in words, with the steps of the repair as commands. */
import { capital, formatBytes, formatShare } from '../../base/figures.ts';
import { comment, shellLine } from '../../base/shell-line.ts';
import type { ClusterEvidence, MemberEvidence } from '../../collect/cluster-evidence.ts';
import { isCorrupt } from '../state/data-comparison.ts';
import type { CheckJudgement } from '../check.ts';
import { defragPauses } from '../repairs/defragmentation.ts';
import { onMachine } from '../repairs/plain.ts';
import { type Blocker, blockerOf } from '../repairs/preconditions.ts';
import { answering, printSteps } from '../repairs/print-steps.ts';
import type { RepairStep } from '../repairs/repair.ts';
import { isFullOfLiveData, keptWords, largerQuota, planSpace, restOfHistory } from '../repairs/space.ts';
import { fileLines, flagWords } from '../setting-words.ts';
import { clusterContents, keyBytes } from './contents.ts';
import { hasMajority, missedMembers } from '../state/member-state.ts';
import {
  isAlarmLeft,
  isOutOfSpace,
  isUseOld,
  largeFiles,
  type LargeFiles,
  quotaOf,
  quotaShareOf,
  quotaShareWarn,
  smallQuota,
  type SmallQuota,
} from '../state/quota.ts';
import { guidedFix, namesOf } from './remedies.ts';

type Advice = Required<Pick<CheckJudgement, 'remedy' | 'commands'>>;

/** Why etcd compacts nothing now, as a sentence; null if it does. Without a majority the command would hang. */
export function compactionObstacle(evidence: Pick<ClusterEvidence, 'alarms' | 'members'>): string | null {
  if (!hasMajority(evidence))
    return 'Bring back a majority first: without one etcd neither compacts nor disarms an alarm.';
  return isCorrupt(evidence) ? 'First do what the alarm CORRUPT needs: until then etcd compacts nothing.' : null;
}

/** Nothing is written anyway, so it does no harm that members stand still, even if others are away. */
export function outOfSpaceAdvice(evidence: ClusterEvidence): Advice {
  const obstacle = compactionObstacle(evidence);
  if (obstacle !== null) return { remedy: obstacle, commands: [] };
  const steps = planSpace(evidence);
  const commands = printSteps(evidence, steps);
  if (isAlarmLeft(evidence))
    return { remedy: 'Disarm it: there is room again, and etcd does not do it by itself.', commands };
  const small = smallQuota(evidence);
  if (small !== null) {
    const remedy = `${largerQuotaWords(small)}, then disarm the alarm. Compacting would not help for long.`;
    return { remedy, commands: [fileHint(largerQuota(small)), ...commands] };
  }
  const other = adviceWithoutDefragmentation(evidence, steps);
  if (other !== null) return other;
  const large = largeFiles(evidence);
  if (large !== null) {
    const remedy = `Defragment ${namesOf(large.members)}, then disarm the alarm. The others need much less for the same data.`;
    return { remedy, commands };
  }
  const deletion = deletionAdvice(evidence);
  if (deletion !== null) return deletion;
  const away = evidence.members.filter(({ status }) => status.value === null);
  const learners = answering(evidence).filter((each) => each.isLearner && (quotaShareOf(each) ?? 1) >= quotaShareWarn);
  const sentences = [
    `${compactionWords(evidence, steps)} one member after the other, then disarm the alarm.`,
    answering(evidence).some(isUseOld) ? 'What is "in use" is only known after that, or after the next write.' : '',
    learners.length > 0 ? `A learner like ${namesOf(learners)} can only be defragmented while it is stopped.` : '',
    away.length > 0 ? `${namesOf(away)} will raise the alarm again: check again as soon as it is back.` : '',
    'If the alarm returns though no history is left, the keys themselves fill the quota: delete some and check again, or restart each member with a larger --quota-backend-bytes.',
  ];
  return {
    remedy: sentences.filter((sentence) => sentence !== '').join(' '),
    commands: guidedCommands(evidence, steps),
  };
}

export const liveDataRemedy =
  'find the keys that fill the database ("bench check --contents"), delete those that you do not need, and run "bench fix space". If you need all of them, restart one member at a time with a larger --quota-backend-bytes (up to 8 GiB), and run "bench fix space" to disarm the alarm';

/** Null if a defragmentation is safe and may help. */
function adviceWithoutDefragmentation(evidence: ClusterEvidence, steps: readonly RepairStep[]): Advice | null {
  if (isFullOfLiveData(evidence))
    return deletionAdvice(evidence) ?? { remedy: `${capital(liveDataRemedy)}.`, commands: contentsCommands(evidence) };
  const blocker = blockerOf(evidence, steps);
  if (blocker === null) return null;
  const commands = printSteps(evidence, steps);
  const meanwhile = commands.length === 0 ? '' : ' Compacting is safe meanwhile, and makes the copy smaller.';
  return { remedy: `${blockedRemedy(blocker)}${meanwhile}`, commands };
}

export function blockedRemedy({ reason, remedy }: Blocker): string {
  return `Do not defragment now: ${reason}. ${capital(remedy)}. Then run this check again.`;
}

/** `Compact (the last 900 changes stay, about an hour), and defragment` */
function compactionWords(evidence: ClusterEvidence, steps: readonly RepairStep[]): string {
  const compaction = steps.find((step) => step.do === 'compact');
  if (compaction === undefined) return 'Defragment';
  return `Compact the history (${keptWords(evidence, compaction.revision)}), and defragment`;
}

function guidedCommands(evidence: ClusterEvidence, steps: readonly RepairStep[]): readonly string[] {
  const rest = restOfHistory(evidence, steps);
  const hint = 'if that is not enough, the last hour of history can go too; then defragment again';
  return [
    ...contentsHint(evidence),
    ...guidedFix(evidence, ['space']),
    ...printSteps(evidence, steps),
    ...(rest === null ? [] : printSteps(evidence, [rest]).map((command) => comment(`${hint}: ${command}`))),
  ];
}

/**
 * What to delete before anything else, if `--contents` has seen that the newest values alone fill the quota. The commands come
 * after that, because only a compaction up to a later revision removes what was deleted.
 */
function deletionAdvice(evidence: ClusterEvidence): Advice | null {
  const quota = Math.min(...evidence.members.flatMap((member) => quotaOf(member) ?? []));
  const share = keyBytes(evidence) / quota;
  if (!(share >= quotaShareWarn)) return null;
  const what = clusterContents(evidence)?.remedy ?? '';
  return {
    remedy: `The keys themselves take ${formatShare(share)} of the quota, so delete some first. ${what} Then reclaim the space.`,
    commands: guidedFix(evidence, ['space']),
  };
}

/** The command that shows which keys fill the database; none if they have been read. */
export function contentsCommands({ command, contents }: ClusterEvidence): readonly string[] {
  return contents === null ? [shellLine([...command, '--contents'])] : [];
}

/** How to see what fills the quota before anything is changed. */
function contentsHint(evidence: ClusterEvidence): readonly string[] {
  const words = 'to see before whether the keys themselves fill it, and which';
  return contentsCommands(evidence).map((command) => comment(`${words}: ${command}`));
}

/** Before the quota is reached, writes still work, and must go on. */
export function nearlyFullAdvice(evidence: ClusterEvidence): Advice {
  if (isOutOfSpace(evidence)) return { remedy: 'See the advice for the alarm.', commands: [] };
  const obstacle = compactionObstacle(evidence);
  if (obstacle !== null) return { remedy: obstacle, commands: [] };
  const missed = missedMembers(evidence);
  const steps = planSpace(evidence);
  const commands = printSteps(evidence, steps);
  const small = smallQuota(evidence);
  if (small !== null) {
    const first = missed.length > 0 ? `Bring ${namesOf(missed)} back first: a restart would stop all writes. ` : '';
    return { remedy: `${first}${largerQuotaWords(small)}.`, commands: [fileHint(largerQuota(small)), ...commands] };
  }
  if (missed.length > 0) {
    const now = commands.length === 0 ? '' : 'Compact now: etcd writes into the freed pages before the file grows. ';
    return { remedy: `${now}${defragLater(missed)}`, commands };
  }
  const other = adviceWithoutDefragmentation(evidence, steps);
  if (other !== null) return other;
  const large = largeFiles(evidence);
  if (large !== null) {
    const remedy = `Defragment ${namesOf(large.members)}: the others need much less for the same data. How long it stands still: ${defragPauses(steps)}.`;
    return { remedy, commands };
  }
  return {
    remedy: `${compactionWords(evidence, steps)}, or restart each member with a larger --quota-backend-bytes (up to 8 GiB). While it is defragmented a member stands still: ${defragPauses(steps)}.`,
    commands: guidedCommands(evidence, steps),
  };
}

/** A member that is defragmented still takes part in writes, but it may end. */
export function defragLater(missed: readonly MemberEvidence[]): string {
  return `Defragment when ${namesOf(missed)} is back: if another member ended meanwhile, writes would stop.`;
}

/** `c alone is full: …` */
export function largeFileWords({ members, bytes, neededBytes }: LargeFiles): string {
  const [are, their, s] = members.length === 1 ? ['alone is', 'its', ''] : ['are', 'their', 's'];
  const names = namesOf(members);
  return `${names} ${are} full: ${formatShare(1 - neededBytes / bytes)} of ${their} file${s} is unused, which a defragmentation of ${names} gives back`;
}

function largerQuotaWords({ members, othersBytes }: SmallQuota): string {
  const quota =
    othersBytes === Infinity ? 'no quota, as the others' : `the others' quota of ${formatBytes(othersBytes)}`;
  return `Restart ${namesOf(members)} with ${quota}`;
}

type Settings = Readonly<Record<string, string | number>>;

/** Each member by itself: if all were restarted at once, nothing could be written meanwhile. */
export function restartCommands(
  evidence: ClusterEvidence,
  members: readonly MemberEvidence[],
  settings: Settings,
): readonly string[] {
  const steps = members.map((member) => onMachine([member], `start etcd again with ${flagWords(settings)}`));
  return [fileHint(settings), ...printSteps(evidence, steps)];
}

function fileHint(settings: Settings): string {
  return comment(`in a configuration file, beside which etcd takes no flags, it is ${fileLines(settings)}`);
}
