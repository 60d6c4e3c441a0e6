/** Checks of the database's space: alarms, the quota, unused pages, and history that is not compacted. */
import { sentences } from '../../../base/figures.ts';
import { type ClusterEvidence, statusOf } from '../../../collect/cluster-evidence.ts';
import { hasMajority, nameWithId } from '../../../collect/member-state.ts';
import { clusterRules } from '../../../troubles/rules.gen.ts';
import { text } from '../../../troubles/text/space.gen.ts';
import { guidedFix, withFix } from '../../advice/fix-commands.ts';
import { check, type CheckJudgement } from '../../check.ts';
import {
  defragDangers,
  defragmented,
  defragOrder,
  defragPauses,
  planDefragmentation,
} from '../../repairs/defragmentation.ts';
import { blockerOf } from '../../repairs/preconditions.ts';
import { answering, printSteps } from '../../repairs/print-steps.ts';
import { planCompaction } from '../../repairs/space.ts';
import { missedMembers } from '../../repairs/votes.ts';
import { flagWords, hourlyCompaction } from '../../setting-words.ts';
import { isCorrupt } from '../../view/data-comparison.ts';
import { isAlarmLeft, isOutOfSpace, isUseOld, quotaShareOf, quotaShareWarn } from '../../view/quota.ts';
import { corruptAlarmAdvice } from '../data/corruption.ts';
import { any, asked, type ClusterCheck, inMetrics, statuses } from '../needs.ts';
import { clusterContents, contentsRemedy, describeSample, fillingWords, isSampleMinor } from './contents.ts';
import {
  blockedRemedy,
  compactionObstacle,
  describeDeniedCompactions,
  nearlyFullAdvice,
  outOfSpaceAdvice,
  restartCommands,
} from './space-remedies.ts';

export const alarms: ClusterCheck = check({
  ...clusterRules.alarms,
  needs: ({ alarms: raised }) => asked(raised),
  judge: (raised, evidence) => {
    if (raised.length === 0) return { status: 'pass', evidence: text.alarms.passed };
    const seen = raised
      .map(({ name: alarm, memberId }) => {
        const member = nameWithId(evidence, memberId);
        if (alarm !== 'CORRUPT') return text.alarms.raised({ member, alarm });
        return memberId === '0' ? text.alarms.corruptUnnamed : text.alarms.corrupt({ member });
      })
      .join(', ');
    const failed = { status: 'fail', effect: 'no-writes', evidence: seen } as const;
    if (isCorrupt(evidence)) return { ...failed, trouble: 'unequal-data', ...corruptAlarmAdvice(evidence, seen) };
    if (isOutOfSpace(evidence))
      return { ...failed, trouble: isAlarmLeft(evidence) ? 'alarm-left' : 'quota', ...outOfSpaceAdvice(evidence) };
    return { ...failed, remedy: text.alarms.unknown };
  },
});

const { quotaShareFail } = clusterRules['quota-used'].limits;

export const quotaUsed: ClusterCheck = check({
  ...clusterRules['quota-used'],
  needs: (evidence) => inMetrics(evidence, (_, member) => quotaShareOf(member)),
  judge: (shares, evidence) => {
    const most = Math.max(...shares.map(([, share]) => share));
    const limited = shares.filter(([, share]) => share > 0);
    if (limited.length === 0) return { status: 'pass', evidence: text.quota.none };
    const used = limited.map(([member, share]) => text.quota.share({ member, share })).join(', ');
    if (most < quotaShareWarn) return { status: 'pass', evidence: text.quota.used({ shares: used }) };
    const contents = isSampleMinor(evidence) ? null : clusterContents(evidence);
    const { remedy, ...repair } = nearlyFullAdvice(evidence);
    const first = compactionObstacle(evidence) === null ? contentsRemedy(evidence) : '';
    return {
      status: most < quotaShareFail ? 'warn' : 'fail',
      members: shares.filter(([, share]) => share >= quotaShareWarn).map(([member]) => member),
      evidence: text.quota.used({
        shares: used,
        contents: describeSample(evidence) ?? (contents && fillingWords(contents)),
      }),
      remedy: `${first} ${remedy}`.trim(),
      ...repair,
    };
  },
});

const { fragmentedBytesMin } = clusterRules.fragmentation.limits;

export const fragmentation: ClusterCheck = check({
  ...clusterRules.fragmentation,
  needs: statuses,
  judge: (all, evidence) => {
    const fragmented = all.filter(
      ([, size]) => size.dbSizeBytes >= fragmentedBytesMin && size.dbSizeInUseBytes <= size.dbSizeBytes / 2,
    );
    if (fragmented.length === 0) return judgeUnfragmented(evidence);
    const uses = fragmented.map(([member, size]) =>
      text.fragmentation.use({ member, usedBytes: size.dbSizeInUseBytes, fileBytes: size.dbSizeBytes }),
    );
    const seen = text.fragmentation.found({ uses: uses.join(', ') });
    const found = { status: 'warn', members: fragmented.map(([member]) => member), evidence: seen } as const;
    if (isOutOfSpace(evidence)) return { ...found, remedy: text.alarms.seeAlarm, defersTo: 'alarms' };
    if (!hasMajority(evidence)) return { ...found, remedy: text.fragmentation.noQuorum };
    const down = missedMembers(evidence);
    if (down.length > 0) return { ...found, remedy: text.fragmentation.later({ down }) };
    const steps = planDefragmentation(evidence);
    if (defragmented(steps).length === 0) return { ...found, remedy: text.fragmentation.learner };
    const blocker = blockerOf(evidence, steps);
    if (blocker !== null) return { ...found, remedy: blockedRemedy(blocker) };
    const remedy = sentences(
      text.fragmentation.remedy({ pauses: defragPauses(steps) }),
      ...defragDangers(evidence, steps),
    );
    return { ...found, remedy, ...withFix(guidedFix(evidence, ['defrag']), printSteps(evidence, steps)) };
  },
});

/** A large file can look fully used if nothing was written since the last compaction. */
function judgeUnfragmented(evidence: ClusterEvidence): CheckJudgement {
  const old = answering(evidence).find(
    (member) => isUseOld(member) && (statusOf(member)?.dbSizeBytes ?? 0) >= fragmentedBytesMin,
  );
  if (old === undefined) return { status: 'pass', evidence: text.fragmentation.passed };
  return { status: 'skip', evidence: text.fragmentation.stale({ member: old }) };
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
    const seen = text.history.kept({ kept, isCompacted: compacted > 0 });
    const denied = kept < keptRevisionsMin ? null : describeDeniedCompactions(evidence);
    if (denied !== null) return { status: 'warn', evidence: `${denied}; ${seen}`, remedy: text.history.deniedRemedy };
    if (compacted > 0 || kept < keptRevisionsMin) return { status: 'pass', evidence: seen };
    const obstacle = compactionObstacle(evidence);
    if (obstacle !== null) return { status: 'warn', evidence: seen, remedy: obstacle };
    const down = missedMembers(evidence);
    const allUp = down.length === 0;
    const restarts = allUp ? restartCommands(evidence, defragOrder(evidence, evidence.members), hourlyCompaction) : [];
    return {
      status: 'warn',
      evidence: seen,
      remedy: text.history.remedy({ flags: flagWords(hourlyCompaction), allUp, down }),
      commands: [...printSteps(evidence, planCompaction(evidence)), ...restarts],
    };
  },
});
