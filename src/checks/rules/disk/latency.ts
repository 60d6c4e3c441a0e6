/**
 * Disk latency during the seconds of the check. etcd's histograms count since its start, where four good minutes hide a bad one, so
 * they are only quoted. Old bundles have nothing else, and are judged by them.
 */
import { formatDurationMs } from '../../../base/duration.ts';
import { sum } from '../../../base/sum.ts';
import type {
  ClusterEvidence,
  LatencyEvidence,
  MemberEvidence,
  TimesEvidence,
} from '../../../collect/cluster-evidence.ts';
import type { Seen } from '../../../collect/seen.ts';
import type { Rule } from '../../../troubles/rule.ts';
import { clusterRules } from '../../../troubles/rules.gen.ts';
import { text } from '../../../troubles/text/diagnosis.gen.ts';
import { text as network } from '../../../troubles/text/network.gen.ts';
import { about, check, type CheckJudgement, warnIf } from '../../check.ts';
import { type Limit, limitedBy, type Profile } from '../../profiles.ts';
import { describeCpuPressure, waitsPerSyncMax } from '../../view/cpu-pressure.ts';
import { stallingMembers } from '../../view/network-state.ts';
import { type ClusterCheck, inMetrics, type Told } from '../needs.ts';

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
  latencyCheck(clusterRules['wal-fsync-latency'], fsync, 'walFsync'),
  latencyCheck(clusterRules['backend-commit-latency'], commit, 'backendCommit'),
];

function latencyCheck(rule: Rule, limit: Limit, of: Kind): ClusterCheck {
  return check({
    ...limitedBy(limit, rule),
    needs: (evidence) => latencies(evidence, of),
    judge: (all, cluster) => {
      if (all.every(([, { nowMs }]) => nowMs === undefined)) return judgeSinceStart(all, limit.ms, text.disk[of]);
      const seen = all.filter(([, { nowMs }]) => typeof nowMs === 'number');
      if (seen.length === 0) return { status: 'skip', evidence: text.disk.idle({ history: historyOf(all) }) };
      const slow = slowest(all, limit.ms);
      const shown = slow.length === 0 ? seen : slow;
      const latencies = shown.map(([member, { nowMs }]) => text.disk.onMember({ member, ms: nowMs! }));
      const evidence = text.disk.now({ operation: text.disk[of], latencies, history: historyOf(shown) });
      const members = slow.length === 0 ? undefined : slow.map(([member]) => member);
      const waits = slow.flatMap(
        ([member, { surelyMs }]) => describeCpuWait(member, surelyMs - limit.ms, cluster) ?? [],
      );
      if (slow.length > 0 && waits.length === slow.length)
        return { status: 'warn', members, evidence: [evidence, waits[0]!].join('; '), ...about('slow-sync') };
      const isOver = seen.every(([, { nowMs }]) => nowMs! < limit.ms * calmShare);
      return { ...warnIf(slow.length > 0, evidence), members, isOver };
    },
  });
}

/** Null unless the member waits for a CPU long enough to account for `excessMs` of disk latency. */
function describeCpuWait(member: MemberEvidence, excessMs: number, cluster: ClusterEvidence): string | null {
  if (member.resources === undefined) {
    const stalls = stallingMembers(cluster).find((each) => each.member === member);
    return stalls !== undefined && excessMs <= stalls.slowestMs ? network.slowMember(stalls) : null;
  }
  const { threads, cpu } = member.resources;
  return threads.blockedShare < 0.5 && excessMs <= waitsPerSyncMax * cpu.delayMs ? describeCpuPressure(member) : null;
}

/** What the disks of members need that are the slowest, and too slow. */
function slowest(all: Told<Latency>, limitMs: number): Told<Latency> {
  const most = Math.max(...all.map(([, { surelyMs }]) => surelyMs));
  return all.filter(([, { surelyMs }]) => surelyMs > limitMs && surelyMs >= most * slowestShareMin);
}

function historyOf(all: Told<Latency>): readonly string[] {
  return all.map(([, { sinceStart }]) => formatDurationMs(sinceStart.p99Ms));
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

function judgeSinceStart(all: Told<Latency>, limitMs: number, operation: string): CheckJudgement {
  const enough = all.filter(([, { sinceStart }]) => sinceStart.count >= samplesMin);
  const count = Math.max(...all.map(([, { sinceStart }]) => sinceStart.count));
  const threshold = text.disk.sinceStartThreshold({ limit: limitMs });
  if (enough.length === 0) return { status: 'skip', threshold, evidence: text.disk.fewSamples({ count }) };
  const slow = enough.filter(([, { sinceStart }]) => sinceStart.p99Ms > limitMs);
  const shown = slow.length === 0 ? enough : slow;
  const latencies = shown.map(([member, { sinceStart }]) => text.disk.onMember({ member, ms: sinceStart.p99Ms }));
  const members = slow.length === 0 ? undefined : slow.map(([member]) => member);
  return { ...warnIf(slow.length > 0, text.disk.sinceStart({ operation, latencies })), threshold, members };
}
