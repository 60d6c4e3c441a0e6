/**
 * Judges the thresholds of the workload. With too few samples a threshold neither holds nor fails. If it fails, it is
 * also judged without the slip of the generator.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { apartFrom, formatNumber, formatPerSecond, formatShare, capital } from '../../base/figures.ts';
import { lowestEquivalentMs, mergeHistograms } from '../../bench/measure/histogram.ts';
import type { EncodedHistogram, LatencySummary } from '../../bench/result/result.ts';
import type { TargetSummary } from '../../bench/result/run-summary.ts';
import type { Thresholds } from '../../bench/workload/workload.ts';
import { failedWords } from './request-checks.ts';
import type { Rule } from '../../troubles/rule.ts';
import { findingOf } from '../check.ts';
import type { Figure, ThresholdFinding } from '../verdict.ts';

type LatencyKey = 'maxLatencyMs' | 'maxStddevMs' | 'maxP50Ms' | 'maxP90Ms' | 'maxP99Ms' | 'maxP999Ms';

interface LatencyRule {
  readonly key: LatencyKey | 'maxEventP99Ms';
  readonly id: string;
  /** The name in texts, such as "p99 12 ms". */
  readonly what: string;
  readonly field: keyof LatencySummary;
  /** How many samples the percentile needs. With fewer it is only the largest value. */
  readonly samplesMin: number;
}

const latencyRules: readonly LatencyRule[] = [
  { key: 'maxP50Ms', id: 'latency-p50', what: 'p50', field: 'p50', samplesMin: 2 },
  { key: 'maxP90Ms', id: 'latency-p90', what: 'p90', field: 'p90', samplesMin: 10 },
  { key: 'maxP99Ms', id: 'latency-p99', what: 'p99', field: 'p99', samplesMin: 100 },
  { key: 'maxP999Ms', id: 'latency-p999', what: 'p99.9', field: 'p999', samplesMin: 1000 },
  { key: 'maxLatencyMs', id: 'latency-max', what: 'slowest request', field: 'max', samplesMin: 1 },
  { key: 'maxStddevMs', id: 'latency-stddev', what: 'standard deviation', field: 'stddev', samplesMin: 2 },
];

const eventRule: LatencyRule = {
  key: 'maxEventP99Ms',
  id: 'event-latency-p99',
  what: 'event p99',
  field: 'p99',
  samplesMin: 100,
};

/** The result for one threshold. */
export interface ThresholdOutcome {
  readonly finding: ThresholdFinding;
  /** Null if there are not enough values. */
  readonly holds: boolean | null;
  /** The same without the slip of the generator. Equals `holds` if the slip does not matter. */
  readonly holdsWithoutSlip: boolean | null;
  /** The text for the cause: `p99 812 ms, limit 100 ms`. */
  readonly words: string;
  /** How many more samples it needs; 0 if there are enough. */
  readonly samplesMissing: number;
}

/** Judges the thresholds that the workload has, in the order rate, errors, latencies. */
export function judgeThresholds(thresholds: Thresholds, summary: TargetSummary): readonly ThresholdOutcome[] {
  const outcomes: ThresholdOutcome[] = [];
  const requiredPerSec = requiredRate(thresholds, summary);
  if (requiredPerSec !== null) outcomes.push(judgeRate(requiredPerSec, thresholds.minRateFraction ?? null, summary));
  if (thresholds.maxErrorFraction !== undefined) outcomes.push(judgeErrors(thresholds.maxErrorFraction, summary));
  for (const rule of latencyRules) {
    const limitMs = thresholds[rule.key];
    if (limitMs !== undefined) outcomes.push(judgeLatency(rule, limitMs, summary.latency, summary.fromRelease));
  }
  const { maxEventP99Ms } = thresholds;
  if (maxEventP99Ms !== undefined) outcomes.push(judgeEvents(maxEventP99Ms, summary));
  return outcomes;
}

/** A limit that does not hold, with the id of its finding. */
export interface Broken extends Pick<ThresholdOutcome, 'words' | 'holdsWithoutSlip'> {
  readonly id: string;
  readonly limit: number;
}

/** The limit if the workload has no maxErrors. */
export const errorFractionMax = 0.01;

/** The thresholds that do not hold, and too many errors if there is no threshold for them. */
export function brokenLimits(thresholds: Thresholds, summary: TargetSummary): readonly Broken[] {
  const broken = judgeThresholds(thresholds, summary)
    .filter(({ holds }) => holds === false)
    .map(({ finding: { id, figure }, words, holdsWithoutSlip }) => ({
      id,
      limit: figure.limit,
      words,
      holdsWithoutSlip,
    }));
  if (thresholds.maxErrorFraction !== undefined || (summary.errorFraction ?? 0) <= errorFractionMax) return broken;
  const words = `${failedWords(summary)}, up to ${formatShare(errorFractionMax)} allowed without maxErrors`;
  return [{ id: 'error-rate', limit: errorFractionMax, words, holdsWithoutSlip: false }, ...broken];
}

/** The share of the values that may be above the limit of a percentile, or of the slowest request. */
export function shareAboveLimit(id: string): number {
  const rule = [...latencyRules, eventRule].find((each) => each.id === id);
  return rule?.field.startsWith('p') === true ? 1 / rule.samplesMin : 0;
}

/** A threshold that holds has little room if this share of what it allows is used up. */
const closeShare = 0.9;

/** Those that hold only just. */
export function closeThresholds(
  outcomes: readonly ThresholdOutcome[],
  { offeredPerSec }: TargetSummary,
): readonly ThresholdOutcome[] {
  return outcomes.filter(({ finding: { figure }, holds }) => {
    const { measured, limit, bound } = figure;
    if (holds !== true || measured === null || limit === 0) return false;
    // A rate is never above the offered one, so what counts is how much of the allowed shortfall is used up.
    const most = (offeredPerSec ?? 0) > limit ? offeredPerSec! : limit / closeShare;
    const used = bound === 'max' ? measured / limit : (most - measured) / (most - limit);
    return used >= closeShare;
  });
}

export function failsRate(outcomes: readonly ThresholdOutcome[]): boolean {
  return outcomes.some(({ finding, holds }) => finding.id === 'rate' && holds === false);
}

/** The smallest rate in requests per second; null without a threshold. */
export function requiredRate({ minRatePerSec, minRateFraction }: Thresholds, summary: TargetSummary): number | null {
  // The share applies to the offered rate, which can differ from the rate in the file.
  if (minRateFraction !== undefined) return minRateFraction * (summary.offeredPerSec ?? 0);
  return minRatePerSec ?? null;
}

/** The rate must be above the limit: etcdctl's check perf fails a rate of exactly nine tenths. */
function judgeRate(limit: number, fraction: number | null, summary: TargetSummary): ThresholdOutcome {
  const measured = summary.completed + summary.errors === 0 ? null : summary.achievedPerSec;
  const holds = measured === null ? null : measured > limit;
  const seen = measured === null ? 'nothing was measured' : apartFrom(limit, formatPerSecond, '/s')(measured);
  const judged = outcome({
    id: 'rate',
    title: `Rate over ${formatPerSecond(limit)}`,
    evidence: seen,
    threshold: `over ${formatPerSecond(limit)} (minRate${ofOffered(fraction)})`,
    why: 'A system that does less is behind from the start, and clients wait longer and longer.',
    words: `rate ${seen}, needs over ${formatPerSecond(limit)}`,
    figure: { measured, limit, bound: 'min', unit: 'perSec' },
    holds,
    remedy: 'Find what limits the server, or lower the rate.',
  });
  return measured === null ? judged : { ...judged, holdsWithoutSlip: (summary.runningPerSec ?? Infinity) > limit };
}

/** Not rounded, so that it is the same as in the file. */
function ofOffered(fraction: number | null): string {
  return fraction === null ? '' : `: ${Number((fraction * 100).toPrecision(12))} % of the offered rate`;
}

function judgeErrors(limit: number, summary: TargetSummary): ThresholdOutcome {
  const measured = summary.errorFraction;
  const share = apartFrom(limit * 100, (percent) => formatShare(percent / 100), ' %');
  const seen = measured === null ? 'nothing was measured' : `${formatNumber(summary.errors)}, ${share(measured * 100)}`;
  const allowed = limit === 0 ? 'none' : `up to ${formatShare(limit)}`;
  return outcome({
    id: 'error-rate',
    title: limit === 0 ? 'No request failed' : `Up to ${formatShare(limit)} of the requests failed`,
    evidence: seen,
    threshold: `${allowed} (maxErrors)`,
    why: 'What failed is not read or written until the client tries again.',
    words: `${failedWords(summary) ?? 'no request failed'}, ${allowed} allowed`,
    figure: { measured, limit, bound: 'max', unit: 'fraction' },
    holds: measured === null ? null : measured <= limit,
    remedy: 'See the check "errors" for the reasons.',
  });
}

/** If bench could read almost no event at once, nothing says that the server was late. */
function judgeEvents(limitMs: number, { watch }: TargetSummary): ThresholdOutcome {
  const { latency, prompt } = watch ?? { latency: mergeHistograms([]), prompt: mergeHistograms([]) };
  const judged = judgeLatency(eventRule, limitMs, latency, prompt);
  return judged.holds === false && prompt.count < latency.count / 10 ? { ...judged, holdsWithoutSlip: true } : judged;
}

/** `prompt` is the same latency without the generator's own delay. */
function judgeLatency(
  rule: LatencyRule,
  limitMs: number,
  latency: EncodedHistogram,
  prompt: EncodedHistogram,
): ThresholdOutcome {
  const measured = latency.summary[rule.field];
  const known = measured !== null && latency.count >= rule.samplesMin;
  const withoutSlip = prompt.summary[rule.field];
  const within = (ms: number): boolean => (rule.field.startsWith('p') ? lowestEquivalentMs(ms) : ms) <= limitMs;
  const holds = known ? within(measured) : null;
  const holdsWithoutSlip = holds === false && withoutSlip !== null ? within(withoutSlip) : holds;
  const slipCounts = holds === false && withoutSlip !== null && measured !== null && withoutSlip < measured * 0.95;
  const format = holds === false ? apartFrom(limitMs, formatDurationMs, ' ms') : formatDurationMs;
  const seen = known ? format(measured) : tooFew(latency.count, rule);
  return {
    ...outcome({
      id: rule.id,
      title: `${capital(rule.what)} up to ${formatDurationMs(limitMs)}`,
      evidence: seen,
      withoutDelay: slipCounts ? formatDurationMs(withoutSlip) : null,
      threshold: `up to ${formatDurationMs(limitMs)} (${fieldOf(rule)})`,
      why:
        rule === eventRule
          ? 'Controllers and caches have old data for so long.'
          : 'Clients wait so long for an answer.',
      words: `${rule.what} ${seen}, limit ${formatDurationMs(limitMs)}`,
      figure: { measured: known ? measured : null, limit: limitMs, bound: 'max', unit: 'ms' },
      holds,
      remedy: "See in the report's timeline when it was slow, and what the server and the disk did then.",
    }),
    holdsWithoutSlip,
    samplesMissing: known ? 0 : Math.max(1, rule.samplesMin - latency.count),
  };
}

/** The name in the workload file, without the unit. */
function fieldOf({ key }: LatencyRule): string {
  return key.replace(/Ms$/, '');
}

interface OutcomeParts extends Rule {
  readonly evidence: string;
  /** Default: null. */
  readonly withoutDelay?: string | null;
  readonly words: string;
  readonly figure: Figure;
  readonly holds: boolean | null;
}

function outcome({ words, holds, evidence, figure, withoutDelay = null, ...rule }: OutcomeParts): ThresholdOutcome {
  const status = holds === null ? 'skip' : holds ? 'pass' : 'fail';
  const finding = findingOf({ ...rule, source: 'the workload', effect: 'slow' }, { status, evidence });
  return {
    finding: { ...finding, figure, withoutDelay },
    holds,
    holdsWithoutSlip: holds,
    words,
    samplesMissing: holds === null ? 1 : 0,
  };
}

function tooFew(count: number, { samplesMin }: LatencyRule): string {
  if (count === 0) return 'nothing was measured';
  return `unknown: ${formatNumber(count)} samples, needs ${formatNumber(samplesMin)}`;
}
