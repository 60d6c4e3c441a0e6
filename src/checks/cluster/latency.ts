/**
 * How long a disk takes for what members do again and again. The seconds of the check count: four good minutes hide a bad one in what
 * etcd counts since its start. That is told beside it. Bundles of older releases have nothing else, and are judged by it.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { formatCount, formatList } from '../../base/figures.ts';
import type { ClusterEvidence, LatencyEvidence, TimesEvidence } from '../../collect/cluster-evidence.ts';
import type { Seen } from '../../collect/seen.ts';
import type { Rule } from '../../troubles/rule.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { sum } from '../../base/sum.ts';
import { check, type CheckJudgement, warnIf } from '../check.ts';
import { type Limit, limitedBy, type Profile } from '../profiles.ts';
import { type ClusterCheck, inMetrics, type Told } from './needs.ts';
import { each } from './remedies.ts';

type Kind = 'walFsync' | 'backendCommit';

interface Latency {
  readonly sinceStart: LatencyEvidence;
  /** The mean during the check, at the best of its looks; null if there was nothing to measure, and undefined in bundles of older releases. */
  readonly nowMs: number | null | undefined;
  /** The same without the slowest one of all looks, at least. */
  readonly surelyMs: number;
}

/** A p99 of fewer values says little. */
const samplesMin = 1_000;
/** Members that wait for a much slower one, or share its disk, are not the reason. */
const slowestShareMin = 0.25;

/** A latency near its limit is now above it, now below. */
const calmShare = 0.75;

export const diskChecks = ({ fsync, commit }: Profile): readonly ClusterCheck[] => [
  latencyCheck(clusterRules['wal-fsync-latency'], fsync, 'walFsync', 'an fsync'),
  latencyCheck(clusterRules['backend-commit-latency'], commit, 'backendCommit', 'a backend commit'),
];

function latencyCheck(rule: Rule, limit: Limit, of: Kind, what: string): ClusterCheck {
  return check({
    ...limitedBy(limit, rule),
    needs: (evidence) => latencies(evidence, of),
    judge: (all) => {
      if (all.every(([, { nowMs }]) => nowMs === undefined)) return judgeSinceStart(all, limit.ms, what);
      const seen = all.filter(([, { nowMs }]) => typeof nowMs === 'number');
      if (seen.length === 0) return { status: 'skip', evidence: `there was none during the check; ${historyOf(all)}` };
      const slow = slowest(all, limit.ms);
      const told = slow.length === 0 ? seen : slow;
      const now = each(told, ({ nowMs }) => `needs ${formatDurationMs(nowMs!)}`);
      const members = slow.length === 0 ? undefined : slow.map(([member]) => member);
      const isOver = seen.every(([, { nowMs }]) => nowMs! < limit.ms * calmShare);
      return { ...warnIf(slow.length > 0, `${now} for ${what} now; ${historyOf(told)}`), members, isOver };
    },
  });
}

/** What the disks of members need that are the slowest, and too slow. */
function slowest(all: Told<Latency>, limitMs: number): Told<Latency> {
  const most = Math.max(...all.map(([, { surelyMs }]) => surelyMs));
  return all.filter(([, { surelyMs }]) => surelyMs > limitMs && surelyMs >= most * slowestShareMin);
}

function historyOf(all: Told<Latency>): string {
  const p99s = all.map(([, { sinceStart }]) => formatDurationMs(sinceStart.p99Ms));
  return `since ${all.length === 1 ? 'its' : 'their'} start ${formatList(p99s)} (p99)`;
}

export function latencies(evidence: ClusterEvidence, of: Kind): Seen<Told<Latency>> {
  return inMetrics(evidence, ({ [of]: sinceStart, lately }) => {
    if (sinceStart === null) return null;
    const looks = lately?.flatMap((work) => work[of] ?? []).filter(({ count }) => count > 0);
    return { sinceStart, ...latencyIn(looks) };
  });
}

function latencyIn(looks: readonly TimesEvidence[] | undefined): Pick<Latency, 'nowMs' | 'surelyMs'> {
  if (looks === undefined || looks.length === 0) return { nowMs: looks === undefined ? undefined : null, surelyMs: 0 };
  const [count, totalMs] = [sum(looks, (look) => look.count), sum(looks, (look) => look.totalMs)];
  const slowestMsMax = Math.max(...looks.map((look) => look.slowestMsMax));
  const othersMs = count === 1 ? 0 : (totalMs - slowestMsMax) / (count - 1);
  // A disk that is slow at one look and fast at the next had a bad moment.
  const nowMs = Math.min(...looks.map((look) => look.totalMs / look.count));
  return { nowMs, surelyMs: Math.max(0, Math.min(othersMs, nowMs)) };
}

function judgeSinceStart(all: Told<Latency>, limitMs: number, what: string): CheckJudgement {
  const enough = all.filter(([, { sinceStart }]) => sinceStart.count >= samplesMin);
  const most = Math.max(...all.map(([, { sinceStart }]) => sinceStart.count));
  const threshold = `p99 of ${limitMs} ms, over at least 1,000 since the start`;
  if (enough.length === 0)
    return { status: 'skip', threshold, evidence: `only ${formatCount(most, 'sample')} since the start` };
  const slow = enough.filter(([, { sinceStart }]) => sinceStart.p99Ms > limitMs);
  const seen = each(
    slow.length === 0 ? enough : slow,
    ({ sinceStart }) => `needs ${formatDurationMs(sinceStart.p99Ms)}`,
  );
  const members = slow.length === 0 ? undefined : slow.map(([member]) => member);
  return { ...warnIf(slow.length > 0, `${seen} for ${what} (p99)`), threshold, members };
}
