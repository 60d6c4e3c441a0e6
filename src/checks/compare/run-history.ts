/** How the same load went in many saved runs, and where something changed. */
import { formatNumber } from '../../base/figures.ts';
import { groupBy } from '../../base/group-by.ts';
import { sum } from '../../base/sum.ts';
import { changePoints, ordersTried } from '../../bench/measure/change-point.ts';
import { median, ratioOfSamples } from '../../bench/measure/statistics.ts';
import type { RunResult } from '../../bench/result/result.ts';
import { summarizeRun } from '../../bench/result/run-summary.ts';
import { loadKey } from '../../bench/result/side-by-side.ts';
import { text } from '../../troubles/text/comparison.gen.ts';
import type { Answer } from '../answer.ts';
import { effectOf, roundsNeeded, smallFactor } from './effect.ts';
import { subjectOf } from './subject.ts';

export interface RunSeries {
  readonly workload: string;
  readonly target: string;
  /** `rate` per second, `p99` or `stop` (of writes) in ms, or the parameter of a search. */
  readonly figure: string;
  readonly unit: 'count' | 'ms';
  /** The oldest first. */
  readonly runs: readonly HistoryRun[];
  /** Only significant ones, the oldest first. */
  readonly changes: readonly HistoryChange[];
  /** The last run lies beyond the others, on the bad side, and no change is significant yet; else null. */
  readonly suspicion: string | null;
}

export interface HistoryRun {
  /** The name of its folder. */
  readonly name: string;
  readonly startedAt: string;
  readonly value: number;
  /** As people read it. */
  readonly shown: string;
  /** What may be the reason for a change, by its name: the version of the server, the disk, the machine. */
  readonly setting: Readonly<Record<string, string>>;
}

export interface HistoryChange {
  /** The place of the first run after it. */
  readonly at: number;
  readonly isBetter: boolean;
  /** The medians of the runs before and after it, up to the next changes. */
  readonly before: number;
  readonly after: number;
  /** `put-max on etcd has been worse since put-max-2026…: rate 205/s instead of 247/s` */
  readonly words: string;
  /** What else changed with it, and how sure it is. */
  readonly details: readonly string[];
}

/** One target of a saved run. */
export interface KeyedRun extends HistoryRun, Pick<RunSeries, 'workload' | 'target' | 'figure' | 'unit'> {
  /** Equal for runs that can be compared. */
  readonly key: string;
  readonly moreIsBetter: boolean;
  readonly format: (value: number) => string;
  readonly words: (value: string) => string;
}

/** A smaller step helps nobody, however significant it is. */
const stepMin = 1.05;

/** Without targets that served nothing, and without variants: a run compares these itself. */
export function keyedRuns(name: string, result: RunResult): readonly KeyedRun[] {
  if (result.tookTurns === false) return [];
  const summaries = summarizeRun(result);
  return result.targets.flatMap((info, i) => {
    const summary = summaries[i]!;
    const rounds = result.rounds.filter(({ target }) => target === info.name);
    const loaded = { summary, rounds, search: result.search };
    const { name: figure, unit, words, format, moreIsBetter, ofAll } = subjectOf(result, loaded);
    const value = ofAll(loaded);
    if (value === null || value <= 0 || (info.variant ?? info.confirms) !== undefined) return [];
    // A run of one target may have another build of it each time.
    const target = result.targets.length === 1 ? info.name.replace(/@.*/s, '') : info.name;
    const { storage } = info;
    return [
      {
        ...{ name, startedAt: result.startedAt, value, shown: format(value), figure, format, moreIsBetter, target },
        ...{ unit, words },
        workload: result.workload.name,
        key: JSON.stringify([loadKey(result), target, figure]),
        setting: {
          'server version': summary.server.version ?? '',
          disk: storage === null ? '' : text.changed.diskName(storage),
          machine: `${result.environment.hostname}, ${result.environment.cpuModel}`,
          bench: result.tool.version,
        },
      },
    ];
  });
}

/** Those with the most runs first. */
export function seriesOf(all: readonly KeyedRun[]): readonly RunSeries[] {
  return [...groupBy(all, ({ key }) => key).values()]
    .map((group): RunSeries => {
      const runs = group.toSorted((a, b) => (a.startedAt < b.startedAt ? -1 : 1));
      const { workload, target, figure, unit } = runs[0]!;
      const changes = changesIn(runs);
      return {
        ...{ workload, target, figure, unit, changes, suspicion: suspicionOf(runs.slice(changes.at(-1)?.at ?? 0)) },
        runs: runs.map(({ name, startedAt, value, shown, setting }) => ({ name, startedAt, value, shown, setting })),
      };
    })
    .sort((a, b) => b.runs.length - a.runs.length);
}

function changesIn(runs: readonly KeyedRun[]): readonly HistoryChange[] {
  const steps = changePoints(runs.map(({ value }) => value));
  const { format, words, moreIsBetter, workload, target } = runs[0]!;
  return steps.flatMap(({ at, chance }, i) => {
    const middle = (from: number, to: number): number => median(runs.slice(from, to).map(({ value }) => value))!;
    const [before, after] = [middle(steps[i - 1]?.at ?? 0, at), middle(at, steps[i + 1]?.at ?? runs.length)];
    if (Math.max(before / after, after / before) < stepMin) return [];
    const isBetter = after > before === moreIsBetter;
    const [last, first] = [runs[at - 1]!, runs[at]!];
    const also = Object.entries(first.setting).flatMap(([name, is]) => {
      const was = last.setting[name] ?? '';
      return is === was || is === '' || was === '' ? [] : [text.change({ after: `${name} ${is}`, before: was })];
    });
    const values = { workload, target, isBetter, run: first, after: words(format(after)), before: format(before) };
    const details = [
      ...(also.length === 0 ? [] : [text.history.alsoChanged({ changes: also.join(', ') })]),
      text.history.significant({ chance, orders: ordersTried }),
    ];
    return [{ at, isBetter, before, after, words: text.history.step(values), details }];
  });
}

/** One or two runs make no step, whatever they are. `runs` are those since the last change. */
function suspicionOf(runs: readonly KeyedRun[]): string | null {
  const earlier = runs.slice(0, -2).map(({ value }) => value);
  const { value, shown, name, workload, target, moreIsBetter, format, words } = runs.at(-1)!;
  const worst = moreIsBetter ? Math.min(...earlier) : Math.max(...earlier);
  if (earlier.length < 3 || (moreIsBetter ? worst / value : value / worst) < stepMin) return null;
  const values = { value: words(shown), earlier: earlier.length, worst: format(worst) };
  return text.history.suspicion({ workload, target, run: name, ...values });
}

/** With fewer runs, no step can be significant. */
const enoughRuns = 10;

/** The newest change is the answer. */
export function historyAnswer(series: readonly RunSeries[]): Answer {
  const few = series.filter(({ runs }) => runs.length < enoughRuns).length;
  return {
    ...{ verdict: null, exitCode: 0, checkedAt: null, causes: [], findings: [], next: null },
    ...headlineOf(series),
    notes: few === 0 ? [] : [text.history.shortSeries({ enoughRuns, series: few })],
    names: series.map(({ workload }) => workload),
    blocks: [
      {
        ...{ kind: 'table', title: text.history.title, of: 'results' },
        columns: ['workload', 'runs', 'metric', 'first', 'last', 'changes'],
        rows: series.map(({ workload, target, runs, figure, changes }) => [
          ...[text.history.series({ workload, target }), formatNumber(runs.length), figure],
          ...[runs[0]!.shown, runs.at(-1)!.shown, formatNumber(changes.length)],
        ]),
      },
    ],
  };
}

function headlineOf(series: readonly RunSeries[]): Pick<Answer, 'word' | 'meaning' | 'facts'> {
  const [newest, ...others] = series
    .flatMap(({ runs, changes }) => changes.map((change) => ({ ...change, startedAt: runs[change.at]!.startedAt })))
    .sort((a, b) => (a.startedAt > b.startedAt ? -1 : 1));
  const [suspicion, ...more] = series.flatMap((each) => each.suspicion ?? []);
  const older = others.map(({ words }) => words);
  if (newest !== undefined && (!newest.isBetter || suspicion === undefined)) {
    const facts = [...newest.details, ...(suspicion === undefined ? [] : [suspicion, ...more]), ...older];
    return { word: newest.isBetter ? 'BETTER' : 'WORSE', meaning: newest.words, facts };
  }
  if (suspicion !== undefined) {
    const facts = [text.history.runAgain, ...more, ...(newest ? [newest.words] : []), ...older];
    return { word: 'NOT SURE', meaning: suspicion, facts };
  }
  const count = (of: readonly RunSeries[]) => ({ runs: sum(of, ({ runs }) => runs.length), series: of.length });
  const long = series.filter(({ runs }) => runs.length >= enoughRuns);
  const [noisy] = long.flatMap((each) => hiddenChange(each) ?? []);
  if (noisy !== undefined) return { word: 'NOT SURE', ...noisy };
  if (long.length > 0) return { meaning: text.history.unchanged(count(long)), facts: [] };
  return { word: 'NOT SURE', meaning: text.history.tooFew(count(series)), facts: [text.history.compareTwo] };
}

/** No significant step does not mean no change: noise can hide a large one. Null if both halves of the runs are alike. */
function hiddenChange({ workload, target, figure: metric, runs }: RunSeries): Pick<Answer, 'meaning' | 'facts'> | null {
  const values = runs.map(({ value }) => value);
  const later = Math.floor(values.length / 2);
  const ratio = ratioOfSamples(values.slice(-later), values.slice(0, -later))!;
  if (effectOf(ratio, smallFactor) === 'small') return null;
  const halves = { later, earlier: values.length - later, low: ratio.low!, high: ratio.high! };
  const more = 2 * roundsNeeded(ratio, later) - values.length;
  return {
    meaning: text.history.noisy({ workload, target, metric, ...halves }),
    facts: [more === Infinity ? text.history.tooNoisy : text.history.moreRuns({ runs: more })],
  };
}
