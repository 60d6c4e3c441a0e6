/**
 * Recommends one of a run's variants, depending on the settings in which they differ. Recommends nothing unless every
 * variant has at least one round.
 */
import type { Measured, TargetSummary } from '../../bench/result/run-summary.ts';
import { ways } from '../../troubles/table.gen.ts';
import type { Recommendation } from '../verdict.ts';
import { apartWords, fewRoundsWords } from './differences.ts';
import { timeoutFigures } from './timeout-figures.ts';
import { recommendTimeouts } from './timeouts.ts';
import {
  compared,
  differs,
  diskWords,
  figuresOfVariants,
  isTooWide,
  latencyCells,
  p99Words,
  rateAgainstLatency,
  rateCells,
  ratioOf,
  requestNoun,
  shareCell,
  timesWords,
  tooFewRounds,
  type VariantFigures,
} from './variant-figures.ts';
import { capital, formatCount, formatNumber } from '../../base/figures.ts';
import { largestKnown, medianKnown, totalKnown } from '../../bench/measure/statistics.ts';
import { summarizeMembers } from '../../bench/result/server-summary.ts';

/** Also null if the run compares no variants. */
export function recommend(result: Measured, summaries: readonly TargetSummary[]): Recommendation | null {
  const figures = figuresOfVariants(result, summaries);
  const timeouts = timeoutFigures(result, figures);
  const failed = result.targets.flatMap(({ name, gaveUp }) =>
    gaveUp === undefined ? [] : [`${name} did not serve: ${gaveUp}`],
  );
  if (figures.length < (timeouts === null ? 2 : 1) || figures.some(({ rates }) => rates.size === 0)) return null;
  const recommendation =
    (timeouts === null ? null : recommendTimeouts(timeouts)) ??
    recommendForSlowMember(result, figures) ??
    (onlyMembersDiffer(figures) ? recommendSize(figures) : recommendDisk(figures)) ??
    recommendFastest(figures);
  const rounds = Math.min(...figures.map(({ rates }) => rates.size));
  const early = rounds === result.roundsAsked ? [] : [`from ${rounds} of ${result.roundsAsked} rounds`];
  return { ...recommendation, details: [...early, ...failed, ...recommendation.details] };
}

function onlyMembersDiffer(figures: readonly VariantFigures[]): boolean {
  const others = figures.map(({ variant: { flags, set, data, wal, neighbour } }) =>
    JSON.stringify([flags, set, data, wal, neighbour]),
  );
  return new Set(others).size === 1;
}

/** Takes the figures of two or more variants. If all of them carry an open loop, the latency decides. */
function recommendFastest(figures: readonly VariantFigures[]): Recommendation {
  const [base] = figures as readonly [VariantFigures, ...VariantFigures[]];
  const closed = base.summary.model === 'closed';
  const noun = requestNoun(base.variant);
  const order = [...figures].sort((a, b) => (closed ? rateOf(b) - rateOf(a) : p99Of(a) - p99Of(b)));
  const [best, second] = order as [VariantFigures, VariantFigures];
  const ratio = closed ? ratioOf(best.rates, second.rates) : ratioOf(best.p99s, second.p99s);
  const sure = ratio !== null && differs(ratio);
  const of = closed
    ? `the ${noun} of ${second.variant.name}`
    : `the p99 of ${second.variant.name}${best.p99s.size > 1 ? ' round by round' : ''}`;
  const [found, ...more] = [...(ratio === null ? [] : [timesWords(ratio, of)]), p99Words(best, second)];
  const roundsOf = ({ variant, rates, p99s }: VariantFigures) => {
    return { name: variant.name, values: [...(closed ? rates : p99s).values()] };
  };
  const apart = sure ? null : apartWords(roundsOf(second), roundsOf(best), closed);
  return {
    advice: sure
      ? `Use ${best.variant.name}: ${found}`
      : `No difference shown between ${best.variant.name} and ${second.variant.name}: ${found}`,
    details: [...(apart === null ? [] : [`${apart}, but ${fewRoundsWords(best.rates.size)}`]), ...more],
    columns: [`${noun}/s`, '95 % interval', 'p50', 'p99', `of ${base.variant.name}`],
    rows: figures.map((each) => ({
      name: each.variant.name,
      chosen: sure && each === best,
      cells: [...rateCells(each), ...latencyCells(each), shareCell(each, base)],
    })),
    tradeOff: rateAgainstLatency(figures, sure ? best : null),
  };
}

function rateOf({ summary }: VariantFigures): number {
  return summary.achievedPerSec ?? 0;
}

function p99Of({ summary }: VariantFigures): number {
  return summary.latency.summary.p99 ?? Infinity;
}

/**
 * Recommends the smallest cluster that survives the loss of a member, or the largest that was measured, and tells what
 * more members cost.
 */
function recommendSize(figures: readonly VariantFigures[]): Recommendation | null {
  const sized = figures.filter(({ variant }) => variant.members !== null);
  const bySize = [...sized].sort((a, b) => a.variant.members! - b.variant.members!);
  const chosen = bySize.find(({ variant }) => mayFail(variant.members!) > 0) ?? bySize.at(-1);
  const [base] = bySize;
  if (chosen === undefined || base === undefined || sized.length < figures.length) return null;
  const larger = bySize.slice(bySize.indexOf(chosen) + 1);
  const noun = requestNoun(base.variant);
  return {
    advice: `Run ${name(chosen)}: ${bears(chosen)}`,
    details: [
      ...(chosen === base ? [] : [`${name(chosen)} take ${price(chosen, base, noun)}`]),
      ...larger.map((each, i) => `${name(each)} (${bears(each)}) take ${price(each, larger[i - 1] ?? chosen, noun)}`),
      ...(isUnsure(chosen, base) ? ['the rounds differ too much to tell what that costs: try more --rounds'] : []),
    ],
    notes: ['all members shared this machine: on machines of their own, more members cost less than this'],
    columns: [`${noun}/s`, '95 % interval', 'p50', 'p99', `of ${name(base)}`, 'may fail'],
    rows: figures.map((each) => ({
      name: each.variant.name,
      chosen: each === chosen,
      cells: [...rateCells(each), ...latencyCells(each), shareCell(each, base), String(mayFail(each.variant.members!))],
    })),
    tradeOff: rateAgainstLatency(figures, chosen),
  };
}

/** How many members may fail. A write needs more than half of them. */
function mayFail(members: number): number {
  return Math.floor((members - 1) / 2);
}

function name({ variant }: VariantFigures): string {
  return formatCount(variant.members!, 'member');
}

function bears({ variant }: VariantFigures): string {
  const failures = mayFail(variant.members!);
  return `${['none', 'one', 'two', 'three'][failures] ?? failures} may fail`;
}

function price(a: VariantFigures, b: VariantFigures, noun: string): string {
  const ratio = ratioOf(a.rates, b.rates);
  return ratio === null ? `their time: ${p99Words(a, b)}` : timesWords(ratio, `the ${noun} of ${name(b)}`);
}

function isUnsure(chosen: VariantFigures, base: VariantFigures): boolean {
  const { low = null, high = null } = ratioOf(chosen.rates, base.rates) ?? {};
  return low !== null && high !== null && isTooWide(low, high);
}

/**
 * The whole interval must be above this factor, or below its inverse. A gain of less than a tenth is not worth a disk.
 * And for equal disks one of 20 intervals does not contain 1, by chance.
 */
const worthwhile = 1.1;

/**
 * Judges whether a separate disk for the WAL is worth it, or what another program on the same disk costs. Null unless
 * the variants differ in their disks, or in the other program on the same disk.
 */
function recommendDisk(figures: readonly VariantFigures[]): Recommendation | null {
  const base = figures.find(
    ({ variant }) => variant.data !== null && variant.wal === null && variant.neighbour === null,
  );
  if (base === undefined || figures.some(({ variant }) => variant.data === null)) return null;
  const apart = figures.find(({ variant }) => variant.wal !== null);
  const beside = figures.find(({ variant }) => variant.neighbour !== null);
  const judged = apart ?? beside;
  if (judged === undefined) return null;
  const { advice, better } = apart === undefined ? neighbourAdvice(judged, base) : walAdvice(judged, base);
  const others = figures.filter((each) => each !== base && each !== judged);
  return {
    advice,
    details: [
      ...others.map((each) => `${each.variant.name}: ${compared(each, base)}`),
      ...diskWords(figures),
      ...(better === apart ? [ways['move-wal']] : []),
    ],
    columns: [`${requestNoun(base.variant)}/s`, '95 % interval', 'p50', 'p99', `of ${base.variant.name}`],
    rows: figures.map((each) => ({
      name: each.variant.name,
      chosen: each === better,
      cells: [...rateCells(each), ...latencyCells(each), shareCell(each, base)],
    })),
    tradeOff: rateAgainstLatency(figures, better),
  };
}

interface Advice {
  readonly advice: string;
  /** Null if neither is better. */
  readonly better: VariantFigures | null;
}

/** `A WAL on b is worth it: 1.8 times the puts (1.6 to 2.1), p99 4 ms instead of 12 ms` */
function walAdvice(apart: VariantFigures, base: VariantFigures): Advice {
  const wal = `a WAL on ${apart.variant.wal!.name}`;
  const figures = compared(apart, base);
  const { low, high } = intervalOf(apart, base);
  if (low > worthwhile) return { advice: `${capital(wal)} is worth it: ${figures}`, better: apart };
  if (high < 1 / worthwhile)
    return { advice: `Leave the WAL where the data is: ${wal} takes ${figures}`, better: base };
  return { advice: undecided(wal, figures, { low, high }), better: null };
}

function neighbourAdvice(beside: VariantFigures, base: VariantFigures): Advice {
  const figures = compared(beside, base);
  const { low, high } = intervalOf(beside, base);
  if (high < 1 / worthwhile)
    return { advice: `Give etcd a disk of its own: beside a neighbour that writes it takes ${figures}`, better: base };
  return { advice: undecided('a neighbour that writes', figures, { low, high }), better: null };
}

/** The interval of the ratio of the rates. Unlimited with a single round. */
function intervalOf(a: VariantFigures, b: VariantFigures): { readonly low: number; readonly high: number } {
  const ratio = ratioOf(a.rates, b.rates);
  return { low: ratio?.low ?? 0, high: ratio?.high ?? Infinity };
}

function undecided(
  what: string,
  figures: string,
  { low, high }: { readonly low: number; readonly high: number },
): string {
  return isTooWide(low, high)
    ? `Not clear what ${what} changes: ${figures}. ${tooFewRounds}`
    : `${capital(what)} makes no difference that matters: ${figures}`;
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
  const lags = figures.map((each) => lagOf(result, each, place));
  const harmful = others.filter((each) => isSlower(each, base));
  const disk = others[0]!.variant.memberDisks![place]!.name;
  return {
    advice: [
      `One member on disk ${disk}: `,
      follows === undefined ? '' : compared(follows, base),
      leads === undefined ? '' : `${follows === undefined ? '' : '; '}when it leads, ${compared(leads, base)}`,
      `. ${harmful.length === 0 && others.some((each) => isUndecided(each, base)) ? tooFewRounds : conclusion(harmful, follows)}`,
    ].join(''),
    details: [
      ...(follows === undefined ? [] : lagWords(lags[figures.indexOf(follows)]!, lags[figures.indexOf(base)]!)),
      ...diskWords(figures),
    ],
    columns: [
      ...[`${requestNoun(base.variant)}/s`, '95 % interval', 'p50', 'p99', `of ${base.variant.name}`],
      'entries behind',
    ],
    rows: figures.map((each, i) => ({
      name: each.variant.name,
      chosen: each === base && harmful.length > 0,
      cells: [...rateCells(each), ...latencyCells(each), shareCell(each, base), entriesWords(lags[i]!)],
    })),
    tradeOff: rateAgainstLatency(figures, harmful.length > 0 ? base : null),
  };
}

/** The place of the only member on another disk than in `base`; null for none or several. */
function placeApart({ variant: { memberDisks = [] } }: VariantFigures, base: VariantFigures): number | null {
  const places = memberDisks.flatMap(({ name }, place) => (name === base.variant.data?.name ? [] : [place]));
  return places.length === 1 ? places[0]! : null;
}

function isSlower(each: VariantFigures, base: VariantFigures): boolean {
  const ratio = ratioOf(each.rates, base.rates);
  return ratio !== null && differs(ratio) && ratio.value < 1;
}

function isUndecided(each: VariantFigures, base: VariantFigures): boolean {
  const { low = null, high = null } = ratioOf(each.rates, base.rates) ?? {};
  return low === null || high === null || isTooWide(low, high);
}

/** etcd does not consider disks when it elects a leader. */
function conclusion(harmful: readonly VariantFigures[], follows: VariantFigures | undefined): string {
  if (harmful.length === 0) return 'It costs nothing that shows';
  const why = harmful.some((each) => each === follows) ? '' : ': any member may come to lead';
  return `Give it a disk as the others have${why}`;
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

function lagWords(lag: Lag, usual: Lag): readonly string[] {
  if (lag.median === null) return [];
  const snapshots = lag.snapshots ?? 0;
  const needed = snapshots === 0 ? 'no snapshot' : formatCount(snapshots, 'snapshot');
  return [
    `as a follower it was ${entriesWords(lag)} log entries behind the others, with a disk as theirs ${entriesWords(usual)}; it needed ${needed}`,
  ];
}

function entriesWords({ median, max }: Lag): string {
  if (median === null || max === null) return '–';
  return `${formatNumber(Math.round(median))} (at most ${formatNumber(Math.round(max))})`;
}
