/** Checks of the database's space: alarms, the quota, unused pages, and history that is not compacted. */
import { formatBytes, formatCount, formatShare } from '../../base/figures.ts';
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { isCorrupt } from '../state/data-comparison.ts';
import { check, type CheckJudgement } from '../check.ts';
import { fillingWords, clusterContents } from './contents.ts';
import { corruptAlarmAdvice } from './corruption.ts';
import { flagWords, hourlyCompaction } from '../setting-words.ts';
import { hasMajority, missedMembers, nameWithId } from '../state/member-state.ts';
import { any, asked, type ClusterCheck, inMetrics, statuses } from './needs.ts';
import { isAlarmLeft, isOutOfSpace, isUseOld, quotaShareOf, quotaShareWarn } from '../state/quota.ts';
import {
  defragDangers,
  defragmented,
  defragOrder,
  defragPauses,
  planDefragmentation,
} from '../repairs/defragmentation.ts';
import { blockerOf } from '../repairs/preconditions.ts';
import { answering, printSteps } from '../repairs/print-steps.ts';
import { planCompaction } from '../repairs/space.ts';
import { each, guidedFix, namesOf } from './remedies.ts';
import {
  blockedRemedy,
  compactionObstacle,
  defragLater,
  nearlyFullAdvice,
  outOfSpaceAdvice,
  restartCommands,
} from './space-remedies.ts';

export const alarms: ClusterCheck = check({
  ...clusterRules.alarms,
  needs: ({ alarms: raised }) => asked(raised),
  judge: (raised, evidence) => {
    if (raised.length === 0) return { status: 'pass', evidence: 'none' };
    const seen = raised
      .map(({ name, memberId }) =>
        name === 'CORRUPT'
          ? `the alarm CORRUPT names ${memberId === '0' ? 'nobody' : nameWithId(evidence, memberId)}`
          : `${nameWithId(evidence, memberId)} raised ${name}`,
      )
      .join(', ');
    const failed = { status: 'fail', effect: 'no-writes', evidence: seen } as const;
    if (isCorrupt(evidence)) {
      return { ...failed, trouble: 'unequal-data', ...corruptAlarmAdvice(evidence, seen) };
    }
    if (isOutOfSpace(evidence))
      return { ...failed, trouble: isAlarmLeft(evidence) ? 'alarm-left' : 'quota', ...outOfSpaceAdvice(evidence) };
    return { ...failed, remedy: "Look in etcd's log for the reason: this release of bench does not know the alarm." };
  },
});

const { quotaShareFail } = clusterRules['quota-used'].limits;

export const quotaUsed: ClusterCheck = check({
  ...clusterRules['quota-used'],
  needs: (evidence) => inMetrics(evidence, (_, member) => quotaShareOf(member)),
  judge: (shares, evidence) => {
    const most = Math.max(...shares.map(([, share]) => share));
    const limited = shares.filter(([, share]) => share > 0);
    if (limited.length === 0) return { status: 'pass', evidence: 'no member has a quota' };
    const seen = `${each(limited, (share) => `uses ${formatShare(share)}`)} of the quota`;
    if (most < quotaShareWarn) return { status: 'pass', evidence: seen };
    const contents = clusterContents(evidence);
    const { remedy, commands } = nearlyFullAdvice(evidence);
    const first = compactionObstacle(evidence) === null ? (contents?.remedy ?? '') : '';
    return {
      status: most < quotaShareFail ? 'warn' : 'fail',
      members: shares.filter(([, share]) => share >= quotaShareWarn).map(([member]) => member),
      evidence: contents === null ? seen : `${seen}; ${fillingWords(contents)}`,
      remedy: `${first} ${remedy}`.trim(),
      commands,
    };
  },
});

const { fragmentedBytesMin } = clusterRules.fragmentation.limits;

export const fragmentation: ClusterCheck = check({
  ...clusterRules.fragmentation,
  needs: statuses,
  judge: (all, evidence) => {
    const fragmented = all.flatMap(([member, { dbSizeBytes, dbSizeInUseBytes }]): [MemberEvidence, string][] => {
      const unused = dbSizeBytes - dbSizeInUseBytes;
      if (dbSizeBytes < fragmentedBytesMin || unused < dbSizeBytes / 2) return [];
      return [[member, `uses ${formatBytes(dbSizeInUseBytes)} of ${formatBytes(dbSizeBytes)}`]];
    });
    if (fragmented.length === 0)
      return unseenFragmentation(evidence) ?? { status: 'pass', evidence: 'little is unused' };
    const seen = `database files are mostly unused: ${each(fragmented, (words) => words)}`;
    const members = fragmented.map(([member]) => member);
    const found = { status: 'warn', members, evidence: seen } as const;
    if (isOutOfSpace(evidence)) return { ...found, remedy: 'See the advice for the alarm.' };
    const missed = missedMembers(evidence);
    if (!hasMajority(evidence)) return { ...found, remedy: 'Defragment when a majority runs again, and not before.' };
    if (missed.length > 0) return { ...found, remedy: defragLater(missed) };
    const steps = planDefragmentation(evidence);
    if (defragmented(steps).length === 0)
      return { ...found, remedy: 'A learner can only be defragmented while it is stopped.' };
    const blocker = blockerOf(evidence, steps);
    if (blocker !== null) return { ...found, remedy: blockedRemedy(blocker) };
    const sentences = [
      `Defragment one member after the other, the leader last. Each stands still meanwhile: ${defragPauses(steps)}.`,
      ...defragDangers(evidence, steps),
    ];
    return {
      ...found,
      remedy: sentences.join(' '),
      commands: [...guidedFix(evidence, ['defrag']), ...printSteps(evidence, steps)],
    };
  },
});

/** Large files that look used, because nothing was written since the last compaction. */
function unseenFragmentation(evidence: ClusterEvidence): CheckJudgement | null {
  const old = answering(evidence).find(
    (member) => isUseOld(member) && (statusOf(member)?.dbSizeBytes ?? 0) >= fragmentedBytesMin,
  );
  if (old === undefined) return null;
  return { status: 'skip', evidence: `not known until the next write: ${old.name} was compacted since the last one` };
}

const { keptRevisionsMin } = clusterRules['history-kept'].limits;

export const historyKept: ClusterCheck = check({
  ...clusterRules['history-kept'],
  needs: (evidence) =>
    any(
      inMetrics(evidence, ({ compactRevision: compacted }, { later }) =>
        compacted === null || later === null ? null : { compacted, kept: later.revision - Math.max(0, compacted) },
      ),
    ),
  judge: ({ compacted, kept }, evidence) => {
    const seen = `${formatCount(kept, 'revision')} kept${compacted > 0 ? '' : ', and none was ever removed'}`;
    if (compacted > 0 || kept < keptRevisionsMin) return { status: 'pass', evidence: seen };
    const obstacle = compactionObstacle(evidence);
    if (obstacle !== null) return { status: 'warn', evidence: seen, remedy: obstacle };
    const missed = missedMembers(evidence);
    const when = missed.length === 0 ? 'one after the other' : `when ${namesOf(missed)} is back`;
    return {
      status: 'warn',
      evidence: seen,
      remedy: `Compact now, and let etcd do it each hour: restart the members with ${flagWords(hourlyCompaction)}, ${when}. Kubernetes compacts by itself, every 5 minutes.`,
      commands: [
        ...printSteps(evidence, planCompaction(evidence)),
        ...(missed.length === 0
          ? restartCommands(evidence, defragOrder(evidence, evidence.members), hourlyCompaction)
          : []),
      ],
    };
  },
});
