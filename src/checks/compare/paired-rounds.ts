/** How the first target of a run compares with each other one, by the rounds in which they took turns. */
import { formatDurationMs } from '../../base/duration.ts';
import { apartFrom, formatCount, formatNumber, formatPerSecond } from '../../base/figures.ts';
import type { Ratio, RunResult } from '../../bench/result/result.ts';
import { rateOf } from '../../bench/result/run-summary.ts';
import { apartWords, changesOf, type Compared, fewRoundsWords, remedyFor } from './differences.ts';
import type { Loaded } from './subject.ts';
import { differs } from './variant-figures.ts';

type Side = Compared & Loaded;

export interface PairedAnswer {
  /** Empty with one target. */
  readonly facts: readonly string[];
  /** What to do about the difference; null if nothing was compared. */
  readonly remedy: string | null;
  /** How many rounds to try next; null if these tell enough. */
  readonly rounds: number | null;
}

/** Names of `result.ratios`. */
const rateMetric = 'achievedPerSec';
const latencyMetric = 'latencyMsP99';

/** By the p99 when requests leave by the clock, as the rate is the same then, and else by the rate. */
export function comparePairedRounds(result: RunResult, sides: readonly Side[]): PairedAnswer {
  const measured = result.workload.phases.filter(({ warmUp }) => !warmUp);
  const byLatency = measured.every(({ arrival }) => arrival.model === 'open');
  const ratios = result.ratios.filter(({ metric }) => metric === (byLatency ? latencyMetric : rateMetric));
  const [first, ...others] = sides;
  const pairs = others.map((other) => ({ other, ratio: ratios.find(({ b }) => b === other.info.name) }));
  const facts = pairs.flatMap(({ other, ratio }) =>
    ratio === undefined ? incomparable([first!, other]) : factsOf(ratio, first!, other),
  );
  // What is worse needs advice most.
  const [chosen] = (['worse', 'unclear', 'better', 'alike'] as const).flatMap((outcome) =>
    pairs.flatMap(({ other, ratio }) =>
      ratio !== undefined && outcomeOf(ratio) === outcome ? { other, outcome } : [],
    ),
  );
  if (chosen === undefined) return { facts, remedy: null, rounds: null };
  const { other, outcome } = chosen;
  if (outcome === 'alike') return { facts, remedy: 'this load is no reason to prefer one of them', rounds: null };
  if (outcome !== 'unclear') return { facts, remedy: remedyFor(first!, other, outcome), rounds: null };
  const rounds = Math.max(5, 2 * other.rounds.length);
  return { facts, remedy: `to be sure whether they differ, repeat this with --rounds ${rounds}`, rounds };
}

/** Within this factor a difference does not matter. */
const alikeMax = 1.1;

/** Of the second target. */
function outcomeOf(ratio: Ratio): 'better' | 'worse' | 'alike' | 'unclear' {
  const { metric, value, low, high } = ratio;
  if (differs(ratio)) return value > 1 === (metric === rateMetric) ? 'worse' : 'better';
  return low !== null && high !== null && low > 1 / alikeMax && high < alikeMax ? 'alike' : 'unclear';
}

function factsOf(ratio: Ratio, first: Side, other: Side): readonly string[] {
  const { metric, pairs = [] } = ratio;
  const [a, b] = [first.summary.label, other.summary.label];
  const [ofA, ofB] = [pairs.map(([value]) => value), pairs.map(([, value]) => value)];
  const apart = apartWords({ name: a, values: ofA }, { name: b, values: ofB }, metric === rateMetric);
  const changes = changesOf(first, other);
  return [
    ratioWords({ ...ratio, a, b }, apart !== null),
    ...(apart === null || differs(ratio) ? [] : [`${apart}, but ${fewRoundsWords(pairs.length)}`]),
    ...(changes.length === 0 ? [] : [`with ${b}: ${changes.join(', ')}`]),
    ...pairWords(ratio),
  ];
}

/** Rounds in which a target served nothing have no ratio, and would otherwise be missing in the comparison. */
function incomparable(pair: readonly Side[]): readonly string[] {
  const failed = pair.flatMap(({ summary: { label }, rounds }) => {
    const empty = rounds.filter((round) => rateOf([round]) === 0).length;
    return empty === 0
      ? []
      : `${label} served nothing in ${formatNumber(empty)} of ${formatCount(rounds.length, 'round')}`;
  });
  const names = pair.map(({ summary }) => summary.label).join(' and ');
  return failed.length === 0 ? [] : [`${names} cannot be compared: ${failed.join(', ')}`];
}

/** Adds digits so that a ratio is not rounded to 1. */
const ratioOf = apartFrom(1, formatNumber, '');

/**
 * `etcd 3.4.23 serves 0.66 times the rate of etcd 3.7.1 (95 % interval 0.57 to 0.77)`, or, when the interval contains 1,
 * `etcd 3.4.23 and etcd 3.7.1: no difference shown (1.26, interval 0.49 to 3.22)`. The p99 in the tables is of all rounds together, so
 * two of them do not divide to this ratio.
 */
function ratioWords({ metric, a, b, value, low, high }: Ratio, areApart: boolean): string {
  const [verb, figure, how] = metric === rateMetric ? ['serves', 'rate', ''] : ['has', 'p99', ' round by round'];
  const ratio = `${a} ${verb} ${ratioOf(value)} times the ${figure} of ${b}`;
  if (low === null || high === null) return `${ratio} (one round each: --rounds 5 shows how sure that is)`;
  const interval = `interval ${ratioOf(low)} to ${ratioOf(high)}`;
  if (low > 1 || high < 1) return `${ratio}${how} (95 % ${interval})`;
  if (areApart) return `${ratio}${how}, which is not sure (${interval})`;
  return `${a} and ${b}: no difference shown (${ratioOf(value)}${how}, ${interval})`;
}

const pairsShown = 5;

/** `rates by round: 3,167/s and 7,901/s, 5,210/s and 7,640/s`. The ratio is made of these. */
function pairWords({ metric, pairs = [] }: Ratio): readonly string[] {
  if (pairs.length === 0) return [];
  const [name, format] = metric === rateMetric ? ['rates', formatPerSecond] : ['p99', formatDurationMs];
  const shown = pairs.slice(0, pairsShown).map((pair) => pair.map(format).join(' and '));
  const more = pairs.length - shown.length;
  return [`${name} by round: ${shown.join(', ')}${more === 0 ? '' : `, and ${more} more`}`];
}
