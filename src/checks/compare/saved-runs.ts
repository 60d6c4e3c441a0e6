/** Answers what somebody asks who compares two saved runs: is it better after the change? */
import { formatDurationMs } from '../../base/duration.ts';
import { formatCount, formatNumber, formatPerSecond, formatShare } from '../../base/figures.ts';
import { ratioOfSamples } from '../../bench/measure/statistics.ts';
import { carriedOf, valueOf } from '../../bench/result/carried.ts';
import type { RateSearch, RunResult } from '../../bench/result/result.ts';
import type { Outcome, Recommendation, Regression, TargetVerdict } from '../verdict.ts';
import { apartWords, beganToFail, changesOf, type Compared, remedyFor, roundsForOrder } from './differences.ts';
import { type Loaded, type Subject, subjectOf } from './subject.ts';

/** One target of one run, and its verdict. */
export interface Side extends Compared, Loaded {
  readonly judged: TargetVerdict;
}

/** Null if a run served nothing in a round: then there is nothing to compare. */
export function compareSavedRuns(result: RunResult, sides: readonly Side[]): Recommendation | null {
  const sideOf = (name: string): Side => sides.find(({ info }) => info.name === name)!;
  const limit = result.worseMax;
  const compared = [
    ...new Map(result.ratios.map(({ a, b }) => [`${a}\n${b}`, [sideOf(a), sideOf(b)] as const])).values(),
  ];
  // A run that served nothing has no ratio, and is worse all the same.
  const pairs = compared.length === 0 && limit !== undefined ? [[sides[0]!, sides[1]!] as const] : compared;
  const subject = subjectOf(result, sides[0]!);
  const answers = pairs.map(([before, after]) => answerFor(comparisonOf(before, after, subject), limit));
  const [first, ...others] = answers;
  if (first === undefined) return null;
  // Of several targets the worst decides.
  const [{ regression, remedy } = first] = (['worse', 'unclear', 'held'] as const).flatMap((word) =>
    answers.filter((answer) => answer.regression?.outcome === word),
  );
  const isSearch = sides[0]!.search !== undefined;
  return {
    advice: first.headline,
    outcome: first.outcome,
    ...(regression && { regression }),
    details: [...first.details, ...others.flatMap(({ headline, details }) => [headline, ...details.slice(0, 1)])],
    remedy,
    notes: [
      'the runs did not take turns: what changed on the machine between them counts too',
      ...pairs.flatMap(([before, after]) => lengthWords(before, after)),
    ],
    title: 'Runs',
    lead: `The same ${isSearch ? 'search' : 'load'}, at different times.`,
    columns: [...(isSearch ? ['carries', 'too much'] : ['served']), 'p50', 'p99', 'slowest', 'failed', 'verdict'],
    rows: sides.map((side) => ({ name: side.info.name, chosen: first.better === side, cells: cellsOf(side, subject) })),
    tradeOff: null,
  };
}

/** From this factor on the lengths of two loads differ. */
const lengthMin = 1.1;

function lengthWords(before: Side, after: Side): readonly string[] {
  const [was, is] = [before, after].map(({ summary }) => summary.measuredMs / summary.rounds) as [number, number];
  if (!(Math.max(was / is, is / was) >= lengthMin)) return [];
  return [
    `${after.info.name} was measured for ${formatDurationMs(is)}, ${before.info.name} for ${formatDurationMs(was)}: compare rates and percentiles, and not the slowest requests`,
  ];
}

interface Comparison {
  readonly before: Side;
  readonly after: Side;
  readonly subject: Subject;
  readonly was: number | null;
  readonly is: number | null;
  /** Null with a single round of either. */
  readonly spread: Spread | null;
  /** Of the one that has fewer. */
  readonly rounds: number;
}

/** How many times as much it is after as before. A search that found no limit leaves 0 or Infinity. */
interface Spread {
  readonly low: number;
  readonly high: number;
}

function comparisonOf(before: Side, after: Side, subject: Subject): Comparison {
  const rounds = Math.min(before.rounds.length, after.rounds.length);
  const spread =
    before.search !== undefined && after.search !== undefined
      ? spreadOfSearches(before.search, after.search, rounds)
      : spreadOfRounds(subject.ofRounds(before), subject.ofRounds(after));
  return { before, after, subject, was: subject.ofAll(before), is: subject.ofAll(after), spread, rounds };
}

/**
 * The 95 % interval of rounds that are no pairs. One wild round makes Student's interval wide, even if it lies away from the other
 * run. So with enough rounds it ends at the ratios of their extremes, which hold whatever the distribution is.
 */
export function spreadOfRounds(was: readonly number[], is: readonly number[]): Spread | null {
  const { low = null, high = null } = ratioOfSamples(is, was) ?? {};
  if (low === null || high === null) return null;
  if (Math.min(was.length, is.length) < roundsForOrder) return { low, high };
  return {
    low: Math.max(low, Math.min(...is) / Math.max(...was)),
    high: Math.min(high, Math.max(...is) / Math.min(...was)),
  };
}

/** A search of one round does not show how much its whole loads vary, so its limit may be off by this factor. */
const singleSearchSlack = 1.25;

/** Each limit lies between what held and what was too much. */
function spreadOfSearches(before: RateSearch, after: RateSearch, rounds: number): Spread {
  const [was, is] = [limitOf(before), limitOf(after)];
  const slack = rounds > 1 ? 1 : singleSearchSlack;
  return { low: is.low / was.high / slack, high: (is.high / was.low) * slack };
}

function limitOf(search: RateSearch): Spread {
  const { held, tooMuch, isLeast } = carriedOf(search);
  return { low: held === null ? 0 : valueOf(held), high: isLeast || tooMuch === null ? Infinity : valueOf(tooMuch) };
}

/** `0.68 to 0.76 times`. The p99 of all requests need not lie between those of the rounds. */
function spreadWords({ low, high }: Spread, { unit }: Subject): string {
  if (high === Infinity) return low === 0 ? 'and neither found its limit' : `at least ${formatNumber(low)} times`;
  const range = low === 0 ? `at most ${formatNumber(high)}` : `${formatNumber(low)} to ${formatNumber(high)}`;
  return `${range} times${unit === 'ms' ? ' round by round' : ''}`;
}

/** Why it is not sure, and what would make it so. */
interface Doubt {
  readonly words: string;
  readonly remedy: string;
}

interface Answer {
  readonly headline: string;
  readonly outcome: Outcome;
  /** The better one, if that is sure. */
  readonly better: Side | null;
  readonly details: readonly string[];
  readonly remedy: string;
  readonly regression?: Regression;
}

function answerFor(comparison: Comparison, limit: number | undefined): Answer {
  const { before, after } = comparison;
  if (limit === undefined) return differenceOf(comparison, [before, after]);
  const { regression, remedy } = regressionOf(comparison, limit);
  // What is worse by more than the limit is worse, whoever disturbed the run before.
  const answer = differenceOf(comparison, regression.outcome === 'worse' ? [after] : [before, after]);
  return { ...answer, regression, remedy };
}

/** `doubted` are the runs in which a disturbance counts. */
function differenceOf(comparison: Comparison, doubted: readonly Side[]): Answer {
  const { before, after, subject, was, is, spread, rounds } = comparison;
  const changes = changesOf(before, after);
  if (was === null || is === null || was <= 0 || is <= 0) {
    const { words, remedy } = unmeasured(comparison);
    const headline = `${after.info.name} and ${before.info.name} cannot be compared: ${words}`;
    return { headline, outcome: 'unclear', better: null, details: changes, remedy };
  }
  const outcome = is > was === subject.moreIsBetter ? 'better' : 'worse';
  const seen = `${after.info.name}: ${seenWords(subject, was, is)}`;
  const roundsOf = (side: Side) => ({ name: side.info.name, values: subject.ofRounds(side) });
  const apart = apartWords(roundsOf(before), roundsOf(after), subject.moreIsBetter);
  const isChance = spread !== null && spread.low <= 1 && spread.high >= 1;
  const doubt =
    undecided(comparison) ??
    doubted.map(disturbed).find((each) => each !== null) ??
    (spread === null
      ? oneRound
      : isChance
        ? tooWide(comparison, spread, apart !== null)
        : contrary(comparison, spread));
  if (doubt === null) {
    const by =
      before.search === undefined ? `over ${formatCount(rounds, 'round')} each` : 'by what held and what failed';
    return {
      ...{ headline: `${seen}, ${timesWords(is / was)}`, outcome, better: outcome === 'better' ? after : before },
      details: [`the difference is sure: ${spreadWords(spread!, subject)}, ${by}`, ...changes],
      remedy: remedyFor(before, after, outcome),
    };
  }
  const mingle = isChance && apart === null && withoutLimit(comparison) === undefined;
  const how = mingle ? 'no difference shown' : `${timesWords(is / was)}, which is not sure`;
  return {
    ...{ headline: `${seen}, ${how}`, outcome: 'unclear', better: null, remedy: doubt.remedy },
    details: [apart === null ? doubt.words : `${apart}, but that does not settle it: ${doubt.words}`, ...changes],
  };
}

function seenWords({ words, format }: Subject, was: number, is: number): string {
  return `${words(format(is))} instead of ${format(was)}`;
}

type Gated = Required<Pick<Answer, 'regression' | 'remedy'>>;

/** Whether the second run is worse than `--fail-if-worse` allows. */
function regressionOf(comparison: Comparison, limit: number): Gated {
  const { before, after, subject, was, is, spread } = comparison;
  const { name } = after.info;
  const than = `worse by more than ${formatShare(limit)}`;
  if (beganToFail(before, after)) {
    const [had, has] = [before.summary.errorFraction ?? 0, after.summary.errorFraction ?? 0];
    const words = `${name} is worse: ${formatShare(has)} of its requests failed instead of ${formatShare(had)}`;
    const figures = { figure: 'failed', before: had, after: has, low: null, high: null };
    return { regression: { limit, ...figures, outcome: 'worse', words }, remedy: remedyFor(before, after, 'worse') };
  }
  const high = spread === null || spread.high === Infinity ? null : spread.high;
  const known = { limit, figure: subject.name, before: was, after: is, low: spread?.low ?? null, high };
  const unclear = ({ words, remedy }: Doubt): Gated => ({
    regression: { ...known, outcome: 'unclear', words: `whether ${name} is ${than} is not sure: ${words}` },
    remedy,
  });
  const stopped = undecided(comparison);
  if (stopped !== null) return unclear(stopped);
  if (was === null || is === null) return unclear(unmeasured(comparison));
  if (spread === null) return unclear(oneRound);
  const edge = subject.moreIsBetter ? 1 - limit : 1 + limit;
  const [isWorse, isHeld] = subject.moreIsBetter
    ? [spread.high < edge, spread.low >= edge]
    : [spread.low > edge, spread.high <= edge];
  const seen = `${seenWords(subject, was, is)}, ${spreadWords(spread, subject)}`;
  if (!isWorse && !isHeld) return unclear({ words: seen, remedy: moreRounds(comparison) });
  // A disturbance makes a run slower, never faster. So it is no excuse for the other one.
  const noise = disturbed(isWorse ? after : before);
  if (noise !== null) return unclear({ ...noise, words: `${seen}, and ${noise.words}` });
  const words = `${name} is ${isWorse ? '' : 'not '}${than}: ${seen}`;
  return {
    regression: { ...known, outcome: isWorse ? 'worse' : 'held', words },
    remedy: isWorse ? remedyFor(before, after, 'worse') : `this load is no reason to hold ${name} back`,
  };
}

const inTurns = 'or give both to one bench run, in which they take turns';
const oneRound: Doubt = { words: 'one round each does not tell', remedy: `repeat both with --rounds 5, ${inTurns}` };

function moreRounds(comparison: Comparison): string {
  const { before, rounds } = comparison;
  if (before.search === undefined) return `repeat both with --rounds ${Math.max(5, 2 * rounds)}, ${inTurns}`;
  const open = withoutLimit(comparison);
  return open === undefined
    ? 'to see a smaller difference, give both to one bench run of a whole load, in which they take turns'
    : `see the report of ${open.info.name} for what ended its search, and repeat it`;
}

/** A search that others, or bench itself, have ended. */
function withoutLimit({ before, after }: Comparison): Side | undefined {
  return [before, after].find(({ search }) => search !== undefined && limitOf(search).high === Infinity);
}

function unmeasured({ before, after, was }: Comparison): Doubt {
  const { info, search } = was === null || was <= 0 ? before : after;
  const words = search === undefined ? 'not all was measured' : `no whole load of ${info.name} has held`;
  return { words, remedy: `see the report of ${info.name} for the reason` };
}

const decided = new Set(['PASS', 'MEASURED', 'FAIL', 'INVALID']);

function undecided({ before, after }: Comparison): Doubt | null {
  const side = [before, after].find(({ judged }) => !decided.has(judged.verdict));
  if (side === undefined) return null;
  const { name } = side.info;
  return {
    words: `${name} is ${side.judged.verdict}`,
    remedy: `see the report of ${name} for the reason, and repeat it`,
  };
}

/** What made a run slower than its server is; null if nothing did. */
function disturbed({ info: { name }, judged }: Side): Doubt | null {
  const remedy = `repeat ${name} ${repeatWhenQuiet}, ${inTurns}`;
  if (judged.verdict === 'INVALID') return { words: `the load generator or its machine disturbed ${name}`, remedy };
  const noise = disturbanceOf(judged, ['other-programs', 'cpu-steal']);
  return noise === null ? null : { words: `during ${name}, ${noise}`, remedy };
}

function tooWide(comparison: Comparison, spread: Spread, areApart: boolean): Doubt {
  const { before, subject, rounds } = comparison;
  const open = withoutLimit(comparison);
  const remedy = moreRounds(comparison);
  if (open !== undefined) return { words: `${open.info.name} may carry more: its search found no limit`, remedy };
  const why =
    before.search !== undefined
      ? 'what held and what failed leaves room for'
      : areApart
        ? `${formatCount(rounds, 'round')} each are too few, and leave room for`
        : 'the rounds differ too much to tell:';
  return { words: `${why} ${spreadWords(spread, subject)}`, remedy };
}

/** What speaks against a difference that the rounds are sure of; null if nothing does. */
function contrary(comparison: Comparison, spread: Spread): Doubt | null {
  const { before, after, subject, was, is } = comparison;
  if (is! > was! !== spread.low > 1) {
    const words = `one round decides that figure, and the others say the opposite: ${spreadWords(spread, subject)}`;
    return { words, remedy: moreRounds(comparison) };
  }
  if (is! > was! !== subject.moreIsBetter || !beganToFail(before, after)) return null;
  const words = `${formatShare(after.summary.errorFraction!)} of the requests of ${after.info.name} failed`;
  return { words, remedy: remedyFor(before, after, 'worse') };
}

const parts = ['', '', 'half', 'a third', 'a quarter', 'a fifth'];

/** `half`, `20 % less`, `the same`, `3.1 times as much` */
function timesWords(ratio: number): string {
  const near = (value: number): boolean => Math.abs(ratio / value - 1) <= 0.05;
  const part = parts.find((words, of) => words !== '' && near(1 / of));
  if (part !== undefined) return part;
  if (near(1)) return 'about the same';
  if (near(2)) return 'double';
  if (ratio > 2) return `${formatNumber(ratio)} times as much`;
  return `${Math.round(Math.abs(1 - ratio) * 100)} % ${ratio < 1 ? 'less' : 'more'}`;
}

function cellsOf({ summary, judged, search }: Side, { format }: Subject): readonly string[] {
  const { p50, p99, max } = summary.latency.summary;
  const cell = (value: number | null, as: (value: number) => string): string => (value === null ? '–' : as(value));
  const { held = null, tooMuch = null } = search === undefined ? {} : carriedOf(search);
  return [
    ...(search === undefined
      ? [cell(summary.achievedPerSec, formatPerSecond)]
      : [held, tooMuch].map((probe) => cell(probe && valueOf(probe), format))),
    ...[p50, p99, max].map((ms) => cell(ms, formatDurationMs)),
    formatNumber(summary.errors),
    judged.verdict,
  ];
}

export const repeatWhenQuiet = 'when nobody else uses the machine';

/**
 * `other programs used 1.1 of 2 cores (node 0.9)`; null if nobody else used the machine. Then a difference may have
 * another reason than the one that is tested. `checks` are the ids of those that tell it.
 */
export function disturbanceOf({ findings }: TargetVerdict, checks: readonly string[]): string | null {
  return findings.find(({ id, status }) => checks.includes(id) && status === 'warn')?.evidence ?? null;
}
