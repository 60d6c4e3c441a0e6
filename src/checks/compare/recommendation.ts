/**
 * Recommends one of a run's variants, depending on the configuration in which they differ. Recommends nothing unless every
 * variant has at least one round.
 */
import type { Measured, TargetSummary } from '../../bench/result/run-summary.ts';
import { ways } from '../../troubles/table.gen.ts';
import type { Recommendation } from '../verdict.ts';
import { describeSeparation, doubtSeparation } from './differences.ts';
import { timeoutFigures } from './timeout-figures.ts';
import { recommendTimeouts } from './timeouts.ts';
import {
  compared,
  differs,
  compareP99,
  describeDisks,
  ratioValues,
  tableOf,
  figuresOfVariants,
  isTooWide,
  ratioOf,
  type VariantFigures,
} from './variant-figures.ts';
import { largestKnown, medianKnown, totalKnown } from '../../bench/measure/statistics.ts';
import { summarizeMembers } from '../../bench/result/server-summary.ts';
import { text } from '../../troubles/text/variants.gen.ts';

/** Also null if the run compares no variants. */
export function recommend(result: Measured, summaries: readonly TargetSummary[]): Recommendation | null {
  const figures = figuresOfVariants(result, summaries);
  const timeouts = timeoutFigures(result, figures);
  const failed = result.targets.flatMap(({ name, gaveUp }) =>
    gaveUp === undefined ? [] : [text.notServing({ name, reason: gaveUp })],
  );
  if (figures.length < (timeouts === null ? 2 : 1) || figures.some(({ rates }) => rates.size === 0)) return null;
  const recommendation =
    (timeouts === null ? null : recommendTimeouts(timeouts, result.stalls ?? null)) ??
    recommendForSlowMember(result, figures) ??
    (onlyMembersDiffer(figures) ? recommendSize(figures) : recommendDisk(figures)) ??
    recommendFastest(figures);
  const rounds = Math.min(...figures.map(({ rates }) => rates.size));
  const early = rounds === result.roundsAsked ? [] : [text.fewerRounds({ rounds, roundsAsked: result.roundsAsked })];
  return { ...recommendation, details: [...early, ...failed, ...recommendation.details] };
}

function onlyMembersDiffer(figures: readonly VariantFigures[]): boolean {
  const others = figures.map(({ variant: { flags, set, data, wal, neighbour } }) =>
    JSON.stringify([flags, set, data, wal, neighbour]),
  );
  return new Set(others).size === 1;
}

/** Takes the figures of two or more variants. In an open loop, the latency decides. */
function recommendFastest(figures: readonly VariantFigures[]): Recommendation {
  const [base] = figures as readonly [VariantFigures, ...VariantFigures[]];
  const closed = base.summary.model === 'closed';
  const rank = ({ summary }: VariantFigures): number =>
    closed ? -(summary.achievedPerSec ?? 0) : (summary.latency.summary.p99 ?? Infinity);
  const [best, second] = figures.toSorted((a, b) => rank(a) - rank(b)) as [VariantFigures, VariantFigures];
  const ratio = closed ? ratioOf(best.rates, second.rates) : ratioOf(best.p99s, second.p99s);
  const sure = ratio !== null && differs(ratio);
  const values = ratio && { ...ratioValues(ratio), other: second.variant, isPerRound: best.p99s.size > 1 };
  const latency = compareP99(best, second);
  const result = values === null ? latency : text.ratio[closed ? 'throughput' : 'p99'](values);
  const roundsOf = ({ variant, rates, p99s }: VariantFigures) => {
    return { name: variant.name, values: [...(closed ? rates : p99s).values()] };
  };
  const separated = sure ? null : describeSeparation(roundsOf(second), roundsOf(best), closed);
  return {
    advice: text.fastest[sure ? 'use' : 'noDifference']({ best: best.variant, second: second.variant, result }),
    details: [...doubtSeparation(separated, best.rates.size), ...(values === null ? [] : [latency])],
    ...tableOf(figures, base, sure ? best : null),
  };
}

/** Recommends the smallest cluster that tolerates a member failure, or else the largest one, and reports the cost of more members. */
function recommendSize(figures: readonly VariantFigures[]): Recommendation | null {
  if (figures.some(({ variant }) => variant.members === null)) return null;
  const bySize = figures.toSorted((a, b) => a.variant.members! - b.variant.members!);
  const chosen = bySize.find((each) => faultTolerance(each) > 0) ?? bySize.at(-1)!;
  const base = bySize[0]!;
  const larger = bySize.slice(bySize.indexOf(chosen) + 1);
  const { low = null, high = null } = ratioOf(chosen.rates, base.rates) ?? {};
  const tolerance = { title: text.column.tolerates, cell: (each: VariantFigures) => String(faultTolerance(each)) };
  return {
    advice: text.size.advice(sizeOf(chosen)),
    details: [
      ...(chosen === base ? [] : [text.size.cost(costOf(chosen, base))]),
      ...larger.map((each, i) => text.size.largerCost(costOf(each, larger[i - 1] ?? chosen))),
      ...(low !== null && high !== null && isTooWide(low, high) ? [text.size.noisy] : []),
    ],
    notes: [text.size.sharedHost],
    ...tableOf(figures, base, chosen, { ...tolerance, baseName: sizeOf(base).size }),
  };
}

/** How many members may fail without a loss of quorum. */
function faultTolerance({ variant }: VariantFigures): number {
  return Math.floor((variant.members! - 1) / 2);
}

function sizeOf(each: VariantFigures): { readonly size: string; readonly tolerance: string } {
  const size = text.size.members({ members: each.variant.members! });
  return { size, tolerance: text.size.tolerance({ failures: faultTolerance(each) }) };
}

function costOf(each: VariantFigures, smaller: VariantFigures) {
  const ratio = ratioOf(each.rates, smaller.rates);
  const throughput = ratio && text.ratio.throughput({ ...ratioValues(ratio), other: sizeOf(smaller).size });
  return { ...sizeOf(each), result: throughput ?? compareP99(each, smaller) };
}

/**
 * The whole interval must be above this factor, or below its inverse. A gain of less than a tenth is not worth a disk.
 * And for equal disks one of 20 intervals does not contain 1, by chance.
 */
const worthwhile = 1.1;

/**
 * Judges whether a separate disk for the WAL is worth it, or what another writer on the same disk costs. Null unless
 * the variants differ in one of these.
 */
function recommendDisk(figures: readonly VariantFigures[]): Recommendation | null {
  const base = figures.find(
    ({ variant }) => variant.data !== null && variant.wal === null && variant.neighbour === null,
  );
  if (base === undefined || figures.some(({ variant }) => variant.data === null)) return null;
  const apart = figures.find(({ variant }) => variant.wal !== null);
  const judged = apart ?? figures.find(({ variant }) => variant.neighbour !== null);
  if (judged === undefined) return null;
  const { low, high } = intervalOf(judged, base);
  const values = { disk: judged.variant.wal ?? '', result: compared(judged, base) };
  const outcome = high < 1 / worthwhile ? 'worse' : isTooWide(low, high) ? 'unclear' : 'same';
  const shouldMove = apart !== undefined && low > worthwhile;
  const others = figures.filter((each) => each !== base && each !== judged);
  return {
    advice: shouldMove ? text.disk.wal.better(values) : text.disk[apart ? 'wal' : 'neighbour'][outcome](values),
    details: [
      ...others.map((each) => `${each.variant.name}: ${compared(each, base)}`),
      ...describeDisks(figures),
      ...(shouldMove ? [ways['move-wal']] : []),
    ],
    ...tableOf(figures, base, shouldMove ? apart : outcome === 'worse' ? base : null),
  };
}

/** The interval of the ratio of the rates. Unlimited with a single round. */
function intervalOf(a: VariantFigures, b: VariantFigures): { readonly low: number; readonly high: number } {
  const ratio = ratioOf(a.rates, b.rates);
  return { low: ratio?.low ?? 0, high: ratio?.high ?? Infinity };
}

/**
 * Judges what one member on another disk costs the cluster, as a follower and as the leader. Null unless one variant
 * has all members on the same disk, and in all others the same member is on another disk.
 */
function recommendForSlowMember(result: Measured, figures: readonly VariantFigures[]): Recommendation | null {
  const base = figures.find(({ variant }) => variant.memberDisks === undefined && variant.data !== null);
  const others = figures.filter((each) => each !== base);
  if (base === undefined || others.length === 0) return null;
  const place = placeApart(others[0]!, base);
  if (place === null || others.some((each) => placeApart(each, base) !== place)) return null;
  const leads = others.find(({ variant }) => variant.leader === place + 1);
  const follows = others.find((each) => each !== leads);
  const lag = (each: VariantFigures): Lag => lagOf(result, each, place);
  const results = [
    ...(follows === undefined ? [] : [compared(follows, base)]),
    ...(leads === undefined ? [] : [text.slowMember.asLeader({ result: compared(leads, base) })]),
  ].join('; ');
  const harmful = others.filter((each) => intervalOf(each, base).high < 1);
  const isUnclear = others.map((each) => intervalOf(each, base)).some(({ low, high }) => isTooWide(low, high));
  // etcd does not consider disks when it elects a leader, so a disk that only slows the leader matters too.
  const ifHarmful = harmful.some((each) => each === follows) ? 'replace' : 'replaceForLeader';
  const conclusion = text.slowMember[harmful.length > 0 ? ifHarmful : isUnclear ? 'unclear' : 'harmless'];
  const lagColumn = { title: text.column.lag, cell: (each: VariantFigures) => formatLag(lag(each)) };
  return {
    advice: text.slowMember.advice({ disk: others[0]!.variant.memberDisks![place]!, results, conclusion }),
    details: [...(follows === undefined ? [] : describeLag(lag(follows), lag(base))), ...describeDisks(figures)],
    ...tableOf(figures, base, harmful.length > 0 ? base : null, lagColumn),
  };
}

/** The place of the only member on another disk than in `base`; null for none or several. */
function placeApart({ variant: { memberDisks = [] } }: VariantFigures, base: VariantFigures): number | null {
  const places = memberDisks.flatMap(({ name }, place) => (name === base.variant.data?.name ? [] : [place]));
  return places.length === 1 ? places[0]! : null;
}

interface Lag {
  /** How many log entries fewer than another member it had applied. */
  readonly median: number | null;
  readonly max: number | null;
  readonly snapshots: number | null;
}

/** The lag of the member at `place`, over all rounds. */
function lagOf({ rounds }: Measured, { variant }: VariantFigures, place: number): Lag {
  const members = rounds.flatMap((round) =>
    round.target === variant.name ? (summarizeMembers(round)[place] ?? []) : [],
  );
  return {
    median: medianKnown(members.map((member) => member.behind?.median ?? null)),
    max: largestKnown(members.map((member) => member.behind?.max ?? null)),
    snapshots: totalKnown(members.map((member) => member.snapshotsReceived)),
  };
}

function describeLag(lag: Lag, usual: Lag): readonly string[] {
  if (lag.median === null) return [];
  return [text.slowMember.lag({ lag: formatLag(lag), usual: formatLag(usual), snapshots: lag.snapshots ?? 0 })];
}

function formatLag({ median, max }: Lag): string {
  if (median === null || max === null) return '–';
  return text.slowMember.entries({ median: Math.round(median), max: Math.round(max) });
}
