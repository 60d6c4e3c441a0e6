/** The answer of `bench run --fail-if-worse`: is the second target worse than the first one, by more than the limit? */
import { formatDurationMs } from '../../base/duration.ts';
import { formatCount, formatNumber, formatShare } from '../../base/figures.ts';
import { sum } from '../../base/sum.ts';
import { missChance, pairsToTell, type RatioSoFar, ratioSoFar } from '../../bench/measure/always-valid.ts';
import { geometricMean } from '../../bench/measure/statistics.ts';
import type { Pair, RunResult } from '../../bench/result/result.ts';
import { measuredPhases } from '../../bench/result/run-summary.ts';
import { turnsMsMax } from '../../bench/workload/steady.ts';
import type { Narrowing, Outcome, Recommendation, Regression } from '../verdict.ts';
import { changesOf, remedyFor } from './differences.ts';
import { edgeOf, figureOf, isWithinLimit, outcomeOf, type Paired, ratioOf, timesWords, valuesOf } from './pairs.ts';
import type { Side as Judged } from './saved-runs.ts';

interface Side extends Judged {
  /** The geometric mean of its pairs, so that the two divide to the ratio. */
  readonly value: number | null;
}

interface Told {
  readonly outcome: Outcome;
  readonly words: string;
  readonly facts: readonly string[];
  /** Failed requests have decided. */
  readonly failed?: Pick<Regression, 'figure' | 'before' | 'after' | 'low' | 'high'>;
}

export function gateAnswer(result: RunResult, sides: readonly Judged[]): Recommendation {
  const paired = pairedOf(result);
  const { pairs } = paired;
  const [before, after] = sides.map((side, i): Side => {
    return { ...side, value: geometricMean(valuesOf(paired).map((values) => values[i]!)) };
  }) as [Side, Side];
  const ratio = ratioOf(paired);
  const figure = figureOf(result.workload);
  const { outcome, words, facts, failed } = byFailures(before, after) ?? bySpeed(paired, ratio, before, after);
  const known = { figure: figure.name, before: before.value, after: after.value, low: null, high: null, ...ratio };
  const { figure: name, before: was, after: is, low, high } = failed ?? known;
  const regression: Regression = {
    ...{ limit: paired.worseMax, figure: name, before: was, after: is, low, high, words, pairs: pairs.length },
    outcome: outcome === 'same' || outcome === 'better' ? 'held' : outcome,
  };
  const isUnclean = sides.some(({ judged }) => judged.verdict === 'CLEANUP FAILED');
  return {
    advice: words,
    // What went wrong with the run itself comes before its answer.
    ...(result.interrupted === null && result.failure === null && !isUnclean && { outcome, regression }),
    ...((outcome === 'worse' || outcome === 'better') && { remedy: remedyFor(before, after, outcome) }),
    details: [...facts, ...changesOf(before, after)],
    notes: pairs.length === 0 ? [] : [turnsWords(pairs)],
    title: 'Both sides',
    of: 'target',
    columns: ['side', `${figure.name} of a pair`, 'requests', 'failed'],
    rows: [before, after].map((side) => ({
      name: side.summary.label,
      chosen: false,
      cells: [
        side === before ? 'old' : 'new',
        side.value === null ? '–' : figure.format(side.value),
        formatNumber(side.summary.completed + side.summary.errors),
        formatNumber(side.summary.errors),
      ],
    })),
    tradeOff: null,
  };
}

function pairedOf(result: RunResult): Paired & RunResult {
  return { ...result, pairs: result.pairs ?? [], worseMax: result.worseMax ?? 0 };
}

export function narrowingOf(result: RunResult): Narrowing | null {
  const paired = pairedOf(result);
  const ratios = valuesOf(paired).map(([before, after]) => after / before);
  if (ratios.length === 0) return null;
  const soFar = ratios.map((_, i) => ratioSoFar(ratios.slice(0, i + 1))!);
  const { name, moreIsBetter } = figureOf(paired.workload);
  return {
    title: `The ${name} of the new one, as a multiple of the old one's`,
    legend: `a dot for each pair, and what was sure after it; ${moreIsBetter ? 'higher' : 'lower'} is better`,
    ...{ ratios, soFar, times: timesWords(soFar.at(-1)!) },
    limit: { value: edgeOf(paired), name: `${formatShare(paired.worseMax)} worse` },
  };
}

/** A target FAILs here by failed requests, lost events, or its end. How fast it was says nothing then. */
function byFailures(before: Side, after: Side): Told | null {
  const [hadFailed, hasFailed] = [before, after].map(({ judged }) => judged.verdict === 'FAIL');
  if (hadFailed) {
    const facts = [before, ...(hasFailed ? [after] : [])].map(
      ({ summary, judged }) => `${summary.label}: ${judged.facts[0]}`,
    );
    return {
      outcome: 'unclear',
      words: `the old one fails, so ${after.summary.label} cannot be compared with it`,
      facts,
    };
  }
  if (!hasFailed) return null;
  const [what, ...facts] = after.judged.facts;
  const [was, is] = [before.summary.errorFraction, after.summary.errorFraction];
  const failed = { figure: 'failed', before: was, after: is, low: null, high: null };
  return { outcome: 'worse', words: `${after.summary.label} is worse: ${what}`, facts, failed };
}

function bySpeed(paired: Paired & RunResult, ratio: RatioSoFar | null, before: Side, after: Side): Told {
  const { label: name } = after.summary;
  const limit = formatShare(paired.worseMax);
  const notSure = `whether ${name} is worse by more than ${limit} is not sure`;
  const ends = paired.rounds.flatMap(({ target, earlyEnd }) =>
    earlyEnd === null || earlyEnd.reason === 'interrupted' ? [] : [`${target} ended early: ${earlyEnd.words}`],
  );
  if (ratio === null) return { outcome: 'unclear', words: `${notSure}: no pair was measured`, facts: ends };
  const figure = figureOf(paired.workload);
  const [was, is] = [before, after].map(({ value }) => figure.format(value!));
  const seen = `${figure.name} ${is} instead of ${was}, ${timesWords(ratio)}`;
  const found = outcomeOf(ratio, paired);
  const outcome = found === 'unclear' && isWithinLimit(ratio, paired) ? 'same' : found;
  const spent = outcome === 'same' ? spentGenerator(paired, before, after) : null;
  if (spent !== null) return { outcome: 'unclear', words: `${notSure}: ${seen}`, facts: [spent] };
  const words = {
    worse: `${name} is worse by more than ${limit}`,
    same: `${name} is not worse by more than ${limit}${found === 'same' ? '' : ', and may be better'}`,
    better: `${name} is better`,
    unclear: notSure,
  }[outcome];
  const sure = `that is sure: such an answer is wrong in at most ${formatNumber((missChance / 2) * 100)} of 100 comparisons`;
  return {
    outcome,
    words: `${words}: ${seen}`,
    facts: outcome === 'unclear' ? [...ends, longerWords(paired, ratio)] : [sure],
  };
}

/** A lane that uses this share of a core has no time for more requests. */
const laneBusyMin = 0.9;

/** Two servers that are both faster than bench look the same. */
function spentGenerator({ rounds }: RunResult, ...sides: readonly Side[]): string | null {
  const lanes = rounds.flatMap(measuredPhases)[0]?.generator.lanes ?? Infinity;
  if (sides.some(({ summary }) => (summary.generator.cpuCores ?? 0) < laneBusyMin * lanes)) return null;
  return 'bench had no CPU time for more requests, so both may be faster: give it more cores, or compare at a fixed --rate';
}

/** About a day. */
const pairsMax = 8_000;

function longerWords(paired: Paired, ratio: RatioSoFar): string {
  if (ratio.pairs === 1) return 'one pair does not tell: give --within 10m';
  const noise = `the pairs differ by ${formatShare(Math.expm1(ratio.noise))} from each other`;
  const needed = pairsToTell(ratio, edgeOf(paired), pairsMax);
  if (needed === null) return `${noise}, and the ratio is so near the limit that a day would not tell`;
  const pairMs = sum(paired.pairs, ({ tookMs }) => tookMs) / paired.pairs.length;
  const minutes = (pairs: number): number => Math.ceil((pairs * pairMs) / 60_000);
  const longer = formatCount(minutes(needed - ratio.pairs), 'minute');
  // Half of all comparisons take longer than the estimate.
  const within = Math.min(minutes(1.5 * needed) + 1, turnsMsMax / 60_000);
  const advice = minutes(needed) > within ? 'that is more than a gate can run' : `give --within ${within}m`;
  return `${noise}: at this ratio it takes about ${longer} longer; ${advice}`;
}

function turnsWords(pairs: readonly Pair[]): string {
  const tookMs = sum(pairs, (pair) => pair.tookMs);
  return `${formatCount(pairs.length, 'pair')} in ${formatDurationMs(tookMs)}, in turns of half a second: what else ran on the machine hit both alike`;
}
