/**
 * Tells a ceiling from a stall. After a stall the server catches up. At a ceiling it falls short for most of a phase, which only
 * a resource that was saturated for all that time can explain: the worst second of a disk cannot.
 */
import { sum } from '../../base/sum.ts';
import { median, medianKnown } from '../../bench/measure/statistics.ts';
import type { ProcessUsage } from '../../bench/result/process-usage.ts';
import type { HostSample, HostSeries, RoundResult, ServerSample } from '../../bench/result/result.ts';
import { type Counter, counterSteps } from '../../bench/result/server-summary.ts';
import { overlaps, type Phase, phasesOf, secondMs, sharedMs, slotOf, type Span, withSpans } from '../run/span.ts';
import { type CauseContext, isLate, memberName } from './suspect.ts';
import type { Trouble } from './trouble.ts';

/** A phase that fell short, with the typical use of resources in it. */
export interface Ceiling {
  readonly phase: Phase;
  readonly span: Span;
  /** The mean service time. */
  readonly meanMs: number;
  readonly members: readonly MemberUsage[];
  /** The median of the host's samples; null if unknown. */
  readonly host: (field: keyof HostSample) => number | null;
}

export interface MemberUsage {
  readonly endpoint: string;
  readonly name: string;
  /** It led or served clients. Any other member delays requests only if the quorum needs it. */
  readonly isOnRequestPath: boolean;
  readonly process: ProcessUsage | undefined;
  readonly containerCores: number | undefined;
  readonly samples: readonly ServerSample[];
  /** As `Ceiling.host`, but of its own host if that was sampled. */
  readonly host: Ceiling['host'];
  /** The median increase per second, which one stall does not move; 0 if unknown. */
  readonly perSec: (counter: Counter) => number;
}

export function ceilingsOf(context: CauseContext): readonly Ceiling[] {
  const late = context.trouble.filter(isLate);
  return context.rounds.flatMap((round) =>
    phasesOf([round]).flatMap((phase) => {
      const span = shortfallOf(phase, late, round.earlyEnd?.reason === 'guard' ? guardedEndSeconds : longEndSeconds);
      return span === null ? [] : ceilingOf(context, round, phase, span);
    }),
  );
}

/** The share of its seconds in which a sustained shortfall shows. */
const sustainedShare = 0.7;
const longEndSeconds = 15;
/** The guard ends every shortfall after this time. */
const guardedEndSeconds = 2;
const catchUpRatio = 1.1;

/** The whole phase, or a long end of it: a ramp, or a growing database, reaches its ceiling late. */
function shortfallOf(phase: Phase, late: readonly Trouble[], endSeconds: number): Span | null {
  const seconds = Array.from({ length: Math.ceil(phase.scheduledMs / secondMs) }, (_, i) => slotOf(phase, i));
  const bad = seconds.filter((second) => overlaps(second, late));
  if (bad.length === 0 || isCatchingUp(phase, bad)) return null;
  const secondsSinceFirst = seconds.length - seconds.indexOf(bad[0]!);
  if (bad.length < sustainedShare * Math.max(secondsSinceFirst, Math.min(seconds.length, endSeconds))) return null;
  return { ...bad[0]!, toMs: phase.offsetMs + Math.max(phase.elapsedMs, phase.scheduledMs) };
}

/** The backlog of a stall saturates the server too, but at more than the offered rate. */
function isCatchingUp(phase: Phase, seconds: readonly Span[]): boolean {
  const { bucketMs, buckets } = phase.timeline;
  const indexAt = (ms: number): number => Math.round(ms - phase.offsetMs) / bucketMs;
  const ratios = seconds.flatMap(({ fromMs, toMs }) => {
    const own = buckets.slice(Math.floor(indexAt(fromMs)), Math.ceil(indexAt(toMs)));
    const offered = sum(own, (bucket) => bucket.offered);
    return offered === 0 ? [] : sum(own, ({ completed }) => completed) / offered;
  });
  return (median(ratios) ?? 0) > catchUpRatio;
}

function ceilingOf(context: CauseContext, round: RoundResult, phase: Phase, span: Span): Ceiling {
  const isWithin = (time: Omit<Span, 'round'>): boolean =>
    sharedMs({ ...time, round: span.round }, span) > (time.toMs - time.fromMs) / 2;
  const typical = (series: HostSeries): Ceiling['host'] => {
    const within = withSpans(span.round, series.samples).filter(([, time]) => isWithin(time));
    return (field) => medianKnown(within.map(([sample]) => sample[field] ?? null));
  };
  const members = round.server.series.map(
    ({ endpoint, samples, process, containerCores, host = round.host }): MemberUsage => {
      const sent = sum(phase.members.find((each) => each.endpoint === endpoint)?.sent ?? [], Number);
      const rates = (counter: Counter): number[] =>
        counterSteps(samples, counter)
          .filter(isWithin)
          .map(({ fromMs, toMs, by }) => (by * secondMs) / (toMs - fromMs));
      return {
        endpoint,
        name: memberName(context, endpoint),
        isOnRequestPath: sent > 0 || samples.some(({ isLeader }) => isLeader !== false),
        process: process?.findLast(({ fromMs }) => fromMs < (span.fromMs + span.toMs) / 2),
        containerCores,
        samples,
        host: typical(host),
        perSec: (counter) => median(rates(counter)) ?? 0,
      };
    },
  );
  return { phase, span, meanMs: phase.service.summary.mean ?? 0, members, host: typical(round.host) };
}
