/**
 * Answers what somebody asks who compares two saved runs: is it better after the change? The load decides which figure
 * counts. At a fixed rate that is the latency, because the rate says nothing.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { formatCount, formatNumber, formatPerSecond, formatShare } from '../../base/figures.ts';
import { type RatioInterval, ratioOfSamples } from '../../bench/measure/statistics.ts';
import type { RoundResult, RunResult } from '../../bench/result/result.ts';
import { achievedPerSec, measuredPhases, type TargetSummary } from '../../bench/result/run-summary.ts';
import type { Outcome, Recommendation, Regression, TargetVerdict } from '../verdict.ts';
import { changesOf, type Compared } from './differences.ts';
import { differs } from './variant-figures.ts';

/** One target of one run. */
interface Side extends Compared {
  readonly judged: TargetVerdict;
  readonly rounds: readonly RoundResult[];
}

/** What a load is about. */
export interface Subject {
  readonly name: string;
  /** `p99 26 ms` */
  readonly words: (value: string) => string;
  readonly format: (value: number) => string;
  readonly moreIsBetter: boolean;
  readonly ofAll: (side: Pick<Side, 'summary' | 'rounds'>) => number | null;
  readonly ofRound: (round: RoundResult) => number | null;
}

/** Null if a run served nothing in a round: then there is nothing to compare. */
export function compareSavedRuns(
  result: RunResult,
  summaries: readonly TargetSummary[],
  targets: readonly TargetVerdict[],
): Recommendation | null {
  const sides = result.targets.map((info, i): Side => {
    const rounds = result.rounds.filter(({ target }) => target === info.name);
    return { info, summary: summaries[i]!, judged: targets[i]!, rounds };
  });
  const sideOf = (name: string): Side => sides.find(({ info }) => info.name === name)!;
  const limit = result.worseMax;
  const compared = [
    ...new Map(result.ratios.map(({ a, b }) => [`${a}\n${b}`, [sideOf(a), sideOf(b)] as const])).values(),
  ];
  // A run that served nothing has no ratio, and is worse all the same.
  const pairs = compared.length === 0 && limit !== undefined ? [[sides[0]!, sides[1]!] as const] : compared;
  const answers = pairs.map(([before, after]) => answerFor(before, after, subjectOf(result, before)));
  const [first, ...others] = answers;
  if (first === undefined) return null;
  const judged = limit === undefined ? [] : pairs.map((pair) => regressionOf(pair, subjectOf(result, pair[0]), limit));
  // Of several targets the worst decides.
  const regression = (['worse', 'unclear', 'held'] as const).flatMap((word) =>
    judged.filter(({ outcome }) => outcome === word),
  )[0];
  return {
    advice: first.headline,
    outcome: first.outcome,
    ...(regression && { regression }),
    details: [...first.details, ...others.flatMap(({ headline, details }) => [headline, ...details.slice(0, 1)])],
    notes: [
      'the runs did not take turns: what changed on the machine between them counts too',
      ...pairs.flatMap(([before, after]) => lengthWords(before, after)),
    ],
    title: 'Runs',
    lead: 'The same load, at different times.',
    columns: ['served', 'p50', 'p99', 'slowest', 'failed', 'verdict'],
    rows: sides.map((side) => ({ name: side.info.name, chosen: first.better === side, cells: cellsOf(side) })),
    tradeOff: null,
  };
}

/** From this factor on the lengths of two loads differ. */
const lengthMin = 1.1;

function lengthWords(before: Side, after: Side): readonly string[] {
  const [was, is] = [before, after].map(({ summary }) => summary.measuredMs / summary.rounds) as [number, number];
  if (Math.max(was / is, is / was) < lengthMin) return [];
  return [
    `${after.info.name} was measured for ${formatDurationMs(is)}, ${before.info.name} for ${formatDurationMs(was)}: compare rates and percentiles, and not the slowest requests`,
  ];
}

export function subjectOf({ search, workload }: RunResult, { summary }: Pick<Side, 'summary'>): Subject {
  const latency = { format: formatDurationMs, moreIsBetter: false };
  const rate = { name: 'rate', format: formatPerSecond, moreIsBetter: true, ofRound: rateOf };
  if (search !== undefined) {
    const ofAll: Subject['ofAll'] = ({ summary }) => summary.offeredPerSec;
    return { ...rate, words: (perSec) => `carries ${perSec}`, ofAll };
  }
  if (workload.events.length > 0) {
    const ofAll: Subject['ofAll'] = ({ rounds }) => largest(rounds.map(stoppedMs));
    return { ...latency, name: 'stop', words: (time) => `writes stop for ${time}`, ofAll, ofRound: stoppedMs };
  }
  if (summary.model !== 'open') {
    const ofAll: Subject['ofAll'] = ({ summary }) => summary.achievedPerSec;
    return { ...rate, words: (perSec) => perSec, ofAll };
  }
  return {
    ...latency,
    name: 'p99',
    words: (time) => `p99 ${time}`,
    ofAll: ({ summary }) => summary.latency.summary.p99,
    ofRound: (round) => largest(measuredPhases(round).map((phase) => phase.latency.summary.p99)),
  };
}

function rateOf(round: RoundResult): number | null {
  return achievedPerSec(measuredPhases(round));
}

/** The longest stop of writes in a drill. */
function stoppedMs({ drill }: RoundResult): number | null {
  return largest((drill?.events ?? []).map(({ writesStoppedMs }) => writesStoppedMs));
}

function largest(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null);
  return known.length === 0 ? null : Math.max(...known);
}

interface Answer {
  readonly headline: string;
  readonly outcome: Outcome;
  /** The better one, if that is sure. */
  readonly better: Side | null;
  readonly details: readonly string[];
}

function answerFor(before: Side, after: Side, subject: Subject): Answer {
  const [was, is] = [subject.ofAll(before), subject.ofAll(after)];
  if (was === null || is === null || was <= 0 || is <= 0) {
    const headline = `${after.info.name} and ${before.info.name} cannot be compared: not all was measured`;
    return { headline, outcome: 'unclear', better: null, details: changesOf(before, after) };
  }
  const spread = spreadOf(before, after, subject);
  const chance = spread !== null && !differs(spread);
  const words = `${subject.words(subject.format(is))} instead of ${subject.format(was)}`;
  const doubt = doubtOf(before, after, spread);
  const isBetter = is > was === subject.moreIsBetter;
  return {
    headline: `${after.info.name}: ${words}, ${chance ? 'no difference shown' : timesWords(is / was)}${doubt === null || chance ? '' : ', which is not sure'}`,
    outcome: doubt !== null ? 'unclear' : isBetter ? 'better' : 'worse',
    better: doubt !== null ? null : isBetter ? after : before,
    details: [doubt ?? sureWords(before, after, spread!), ...changesOf(before, after)],
  };
}

/** The ratio of the two by their rounds, which are no pairs. Null with a single round of either. */
function spreadOf(before: Side, after: Side, { ofRound }: Subject): RatioInterval | null {
  const [was, is] = [before, after].map(({ rounds }) => rounds.map(ofRound).filter((value) => value !== null));
  const ratio = ratioOfSamples(is!, was!);
  return ratio === null || ratio.low === null ? null : ratio;
}

function sureWords(before: Side, after: Side, { low, high }: RatioInterval): string {
  const rounds = Math.min(before.rounds.length, after.rounds.length);
  return `that is sure: ${formatNumber(low!)} to ${formatNumber(high!)} times, over ${formatCount(rounds, 'round')} each`;
}

/** With more failed requests a run is a FAIL (docs/exit-codes.md). Those that are refused at once are in no latency. */
const failedMax = 0.01;

/** Whether the second run is worse than `--fail-if-worse` allows. */
function regressionOf([before, after]: readonly [Side, Side], subject: Subject, limit: number): Regression {
  const { name: figure, moreIsBetter, format, words, ofAll } = subject;
  const than = `worse by more than ${formatShare(limit)}`;
  const [hadFailed, hasFailed] = [before, after].map(({ summary }) => failedShare(summary)) as [number, number];
  const [was, is] = [ofAll(before), ofAll(after)];
  const { low = null, high = null } = spreadOf(before, after, subject) ?? {};
  const known = { limit, figure, before: was, after: is, low, high };
  if (hasFailed > failedMax && hadFailed <= failedMax) {
    const seen = `${formatShare(hasFailed)} of its requests failed instead of ${formatShare(hadFailed)}`;
    const figures = { figure: 'failed', before: hadFailed, after: hasFailed, low: null, high: null };
    return { limit, ...figures, outcome: 'worse', words: `${after.info.name} is worse: ${seen}` };
  }
  const unclear = (why: string): Regression => {
    return { ...known, outcome: 'unclear', words: `whether ${after.info.name} is ${than} is not sure: ${why}` };
  };
  const stopped = [before, after].find(({ judged }) => judged.verdict !== 'INVALID' && !decided.has(judged.verdict));
  if (stopped !== undefined) return unclear(`${stopped.info.name} is ${stopped.judged.verdict}`);
  if (was === null || is === null) return unclear('not all was measured');
  if (low === null || high === null) return unclear(oneRound);
  const edge = moreIsBetter ? 1 - limit : 1 + limit;
  const [isWorse, isHeld] = moreIsBetter ? [high < edge, low >= edge] : [low > edge, high <= edge];
  const times = `${formatNumber(low)} to ${formatNumber(high)} times`;
  const seen = `${words(format(is))} instead of ${format(was)}, ${times}`;
  if (!isWorse && !isHeld) return unclear(`${seen}; repeat both with more --rounds`);
  // A disturbance makes a run slower, never faster. So it is no excuse for the other one.
  const noise = disturbedWords(isWorse ? after : before);
  if (noise !== null) return unclear(`${seen}, and ${noise}`);
  return {
    ...known,
    outcome: isWorse ? 'worse' : 'held',
    words: `${after.info.name} is ${isWorse ? '' : 'not '}${than}: ${seen}`,
  };
}

function failedShare({ errors, completed }: TargetSummary): number {
  return errors / Math.max(1, errors + completed);
}

const decided = new Set(['PASS', 'MEASURED', 'FAIL']);
const oneRound = 'one round each does not tell: repeat both with --rounds 5';

/** Why the difference may have another reason than the change; null if it is sure. */
function doubtOf(before: Side, after: Side, spread: RatioInterval | null): string | null {
  for (const side of [before, after]) {
    const { info, judged } = side;
    if (judged.verdict !== 'INVALID' && !decided.has(judged.verdict)) return `${info.name} is ${judged.verdict}`;
    const noise = disturbedWords(side);
    if (noise !== null) return noise;
  }
  if (spread === null) return oneRound;
  if (differs(spread)) return null;
  const { low, high } = spread;
  return `the rounds differ too much to tell: ${formatNumber(low!)} to ${formatNumber(high!)} times`;
}

/** What made a run slower than its server is; null if nothing did. */
function disturbedWords({ info: { name }, judged }: Side): string | null {
  if (judged.verdict === 'INVALID')
    return `the load generator or its machine disturbed ${name}; repeat ${name} ${repeatWhenQuiet}`;
  const noise = disturbanceOf(judged, ['other-programs', 'cpu-steal']);
  return noise && `during ${name}, ${noise}; repeat ${name} ${repeatWhenQuiet}`;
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

function cellsOf({ summary, judged }: Side): readonly string[] {
  const { p50, p99, max } = summary.latency.summary;
  const latency = [p50, p99, max].map((ms) => (ms === null ? '–' : formatDurationMs(ms)));
  const rate = summary.achievedPerSec === null ? '–' : formatPerSecond(summary.achievedPerSec);
  return [rate, ...latency, formatNumber(summary.errors), judged.verdict];
}

export const repeatWhenQuiet = 'when nobody else uses the machine';

/**
 * `other programs used 1.1 of 2 cores (node 0.9)`; null if nobody else used the machine. Then a difference may have
 * another reason than the one that is tested. `checks` are the ids of those that tell it.
 */
export function disturbanceOf({ findings }: TargetVerdict, checks: readonly string[]): string | null {
  return findings.find(({ id, status }) => checks.includes(id) && status === 'warn')?.evidence ?? null;
}
