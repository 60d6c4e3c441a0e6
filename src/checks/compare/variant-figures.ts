/** The figures of each variant, for the recommendations. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatNumber, formatPerSecond } from '../../base/figures.ts';
import { pairedRatio, type RatioInterval } from '../../bench/measure/statistics.ts';
import { latencyOf, type Measured, rateOf, type TargetSummary } from '../../bench/result/run-summary.ts';
import type { Variant } from '../../bench/workload/workload.ts';
import type { TradeOff } from '../verdict.ts';

export interface VariantFigures {
  readonly variant: Variant;
  readonly summary: TargetSummary;
  /** The rate of each round, by its number. */
  readonly rates: ReadonlyMap<number, number>;
  readonly p99s: ReadonlyMap<number, number>;
}

/**
 * In the order of the targets, without variants that did not serve, and without confirmations. Empty if there are no
 * variants.
 */
export function figuresOfVariants(result: Measured, summaries: readonly TargetSummary[]): readonly VariantFigures[] {
  return result.targets.flatMap(({ name, variant, gaveUp, confirms }, i) => {
    if (variant === undefined || (gaveUp ?? confirms) !== undefined) return [];
    const rounds = result.rounds.filter(({ target }) => target === name);
    const known = (of: (round: (typeof rounds)[number]) => number | null): ReadonlyMap<number, number> =>
      new Map(rounds.flatMap((round) => ((of(round) ?? 0) > 0 ? [[round.round, of(round)!] as const] : [])));
    const rates = known((round) => rateOf([round]));
    const p99s = known((round) => latencyOf([round]).p99);
    return [{ variant, summary: summaries[i]!, rates, p99s }];
  });
}

/** The ratio of the first to the second, over the rounds that both have; null without any. */
export function ratioOf(a: ReadonlyMap<number, number>, b: ReadonlyMap<number, number>): RatioInterval | null {
  const pairs = [...a].flatMap(([round, value]) => (b.has(round) ? [[value, b.get(round)!] as const] : []));
  return pairedRatio(pairs);
}

/** Whether the interval excludes 1. For equal variants that happens by chance in one of twenty. */
export function differs({ low, high }: RatioInterval): boolean {
  return low !== null && high !== null && (low > 1 || high < 1);
}

/** A wider interval, as the ratio of its ends, may hide an important difference. */
const conclusiveSpreadMax = 1.5;

export function isTooWide(low: number, high: number): boolean {
  return high / low > conclusiveSpreadMax;
}

export const tooFewRounds = 'Too few rounds to tell: try more --rounds';

/** `0.61 times the puts of 1 member (0.57 to 0.65)` */
export function timesWords(ratio: RatioInterval, of: string): string {
  const interval = rangeWords(ratio);
  return `${formatNumber(ratio.value)} times ${of} (${interval ?? 'one round each: how sure is not known'})`;
}

export function rangeWords({ low, high }: RatioInterval): string | null {
  return low === null || high === null ? null : `${formatNumber(low)} to ${formatNumber(high)}`;
}

/** `p99 4.1 instead of 12.3 ms` */
export function p99Words(a: VariantFigures, b: VariantFigures): string {
  const [own, other] = [a, b].map(({ summary }) => summary.latency.summary.p99);
  if (typeof own !== 'number' || typeof other !== 'number') return 'p99 not known';
  return `p99 ${formatDurationMs(own)} instead of ${formatDurationMs(other)}`;
}

/** `1.8 times the puts (1.6 to 2.1), p99 4 ms instead of 12 ms` */
export function compared(a: VariantFigures, b: VariantFigures): string {
  const ratio = ratioOf(a.rates, b.rates);
  const latency = p99Words(a, b);
  return ratio === null ? latency : `${timesWords(ratio, `the ${requestNoun(a.variant)}`)}, ${latency}`;
}

/** A line for each disk of the variants. */
export function diskWords(figures: readonly VariantFigures[]): readonly string[] {
  const all = figures.flatMap(({ variant: { data, wal, memberDisks = [] } }) =>
    [data ?? [], wal ?? [], memberDisks].flat(),
  );
  const disks = new Map(all.map((disk) => [disk.name, disk]));
  return [...disks.values()].map(
    ({ name, directory, device, fileSystem, options }) =>
      `disk ${name}: ${directory}, ${fileSystem} on ${device} (${options})`,
  );
}

/** The rate as all tables have it, and its confidence interval; none if a round served nothing. */
export function rateCells(figures: VariantFigures): readonly [rate: string, interval: string] {
  const { achievedPerSec, rounds } = figures.summary;
  const mean = figures.rates.size < rounds ? null : meanRate(figures);
  return [
    achievedPerSec === null ? '–' : formatPerSecond(achievedPerSec),
    mean === null ? '–' : (rangeWords(mean) ?? '–'),
  ];
}

function meanRate({ rates }: Pick<VariantFigures, 'rates'>): RatioInterval | null {
  return pairedRatio([...rates.values()].map((rate) => [rate, 1] as const));
}

export function latencyCells({ summary }: VariantFigures): readonly [p50: string, p99: string] {
  const { p50, p99 } = summary.latency.summary;
  const cell = (ms: number | null): string => (ms === null ? '–' : formatDurationMs(ms));
  return [cell(p50), cell(p99)];
}

/** The requests of the load, as a noun. */
export function requestNoun({ workload }: Variant): string {
  const mixes = workload.phases.filter(({ warmUp }) => !warmUp).flatMap(({ mix }) => mix);
  return mixes.every(({ op }) => op === 'put') ? 'puts' : 'requests';
}

/** The rate in relation to that of `base`. */
export function shareCell(each: VariantFigures, base: VariantFigures): string {
  const ratio = each === base ? null : ratioOf(each.rates, base.rates);
  return ratio === null ? '–' : `${formatNumber(ratio.value)} (${rangeWords(ratio) ?? 'one round'})`;
}

/** Null if a variant has no latency. */
export function rateAgainstLatency(figures: readonly VariantFigures[], chosen: VariantFigures | null): TradeOff | null {
  const points = figures.flatMap((each) => {
    const mean = meanRate(each);
    const { p99: y } = each.summary.latency.summary;
    if (mean === null || y === null) return [];
    const { value: x, low, high } = mean;
    return [{ name: each.variant.name, chosen: each === chosen, x, low, high, y }];
  });
  const noun = requestNoun(figures[0]!.variant);
  const axes = { x: { title: `${noun} per second`, unit: 'count' }, y: { title: 'p99', unit: 'ms' } } as const;
  return points.length < figures.length ? null : { ...axes, points };
}
