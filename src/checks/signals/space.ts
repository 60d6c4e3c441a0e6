/** Why the database is at or near its quota. Several checks each see a part of that, so one observation explains them all. */
import { formatBytes } from '../../base/figures.ts';
import { type ClusterEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { text } from '../../troubles/text/diagnosis.gen.ts';
import { type Finding, isFound } from '../check.ts';
import { clusterContents, fillingWords } from '../cluster/contents.ts';
import { largeFileWords } from '../cluster/space-remedies.ts';
import { fullShares, type Measurement } from '../diagnosis/causes.ts';
import { blockerOf } from '../repairs/preconditions.ts';
import { isFullOfLiveData, planSpace } from '../repairs/space.ts';
import { highestRevision } from '../state/member-state.ts';
import { isAlarmLeft, isOutOfSpace, isUseOld, largeFiles, quotaOf, quotaShareOf, smallQuota } from '../state/quota.ts';
import { isCorrupt } from '../state/data-comparison.ts';

export function spaceSignals(evidence: ClusterEvidence, findings: readonly Finding[]): readonly Measurement[] {
  if (!isOutOfSpace(evidence) && !isFound(findings, 'quota-used')) return [];
  const isCorruptAlarm = isCorrupt(evidence) && isFound(findings, 'corruption');
  const shares = fullShares([...(isCorruptAlarm ? [] : ['alarms']), 'quota-used', 'fragmentation', 'history-kept']);
  return [{ state: 'abnormal', effect: 'later', shares, ...classify(evidence, findings) }];
}

type Classified = Pick<Measurement, 'signal' | 'problem' | 'members' | 'summary'>;

function classify(evidence: ClusterEvidence, findings: readonly Finding[]): Classified {
  if (isAlarmLeft(evidence))
    return { signal: 'alarm-left', problem: 'alarm-left', members: [], summary: text.space.alarmLeft };
  const isFull = isOutOfSpace(evidence);
  const level = isFull ? 'full' : 'near';
  const small = smallQuota(evidence);
  if (small !== null) {
    const members = small.members.map(({ name }) => name);
    const others = small.othersBytes === Infinity ? text.space.smallQuota.unlimited : formatBytes(small.othersBytes);
    const summary = text.space.smallQuota[level]({ members, bytes: small.bytes, others });
    return { signal: 'small-quota', problem: 'small-quota', members, summary };
  }
  const blocker = blockerOf(evidence, planSpace(evidence))?.reason;
  const large = largeFiles(evidence);
  if (large !== null) {
    const members = large.members.map(({ name }) => name);
    const reason =
      blocker === undefined
        ? largeFileWords(large)
        : text.space.largeFile.blocked({ members, isFull, reason: blocker });
    const summary = text.space.largeFile[level]({ reason });
    return { signal: 'large-file', problem: 'fragmentation', members, summary };
  }
  const fullest = evidence.members.toSorted((a, b) => (quotaShareOf(b) ?? 0) - (quotaShareOf(a) ?? 0))[0]!;
  const share = quotaShareOf(fullest) ?? 0;
  const facts = { share, bytes: share === 0 ? null : quotaOf(fullest), reason: blocker ?? usage(evidence, findings) };
  const summary = text.space[level](facts);
  return { signal: 'space-quota', problem: isFull ? 'quota' : 'quota-near', members: [], summary };
}

/** What fills the database, as far as that is known. */
function usage(evidence: ClusterEvidence, findings: readonly Finding[]): string {
  const sizes = evidence.members.flatMap((member) => statusOf(member) ?? []);
  const share = Math.max(0, ...sizes.map((size) => 1 - size.dbSizeInUseBytes / Math.max(1, size.dbSizeBytes)));
  if (share >= 0.5) return text.space.fragmented({ share });
  const contents = clusterContents(evidence);
  if (contents !== null) return fillingWords(contents);
  if (isFullOfLiveData(evidence)) return text.space.liveData;
  if (evidence.members.some(isUseOld)) return text.space.staleSize;
  if (isFound(findings, 'history-kept')) return text.space.neverCompacted({ revisions: highestRevision(evidence) });
  return isFound(findings, 'heavy-writer') ? text.space.compact : text.space.compactAndFindWriter;
}
