/** The answer of `--search PARAMETER`: how much of it the target sustains. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatNumber } from '../../base/figures.ts';
import { sum } from '../../base/sum.ts';
import { plannedBytesOf } from '../../bench/plan/planned-data.ts';
import type { RateSearch } from '../../bench/result/result.ts';
import type { TargetSummary } from '../../bench/result/run-summary.ts';
import { peakRate, prefixesOf, type Workload } from '../../bench/workload/workload.ts';
import type { Recommendation } from '../verdict.ts';
import { carriedOf } from '../../bench/result/carried.ts';
import { probeTable, type SearchedTarget, sizingDetails, sizingOf } from './sizing.ts';
import { text } from '../../troubles/text/search.gen.ts';

export type Parameter = NonNullable<RateSearch['parameter']>;

/** `2.4 times this load` for `speed`, `2,300 nodes`, `podsPerSec=20` */
export function valueWords({ name }: Pick<Parameter, 'name'>, value: number): string {
  if (name === 'speed') return value === 1 ? text.parameter.thisLoad : text.parameter.multiple({ value });
  return /^[a-z]+s$/.test(name) ? `${formatNumber(value)} ${name}` : `${name}=${value}`;
}

export function parameterAdvice(
  search: RateSearch & { readonly parameter: Parameter },
  summary: TargetSummary,
  target: SearchedTarget,
): Recommendation {
  const { parameter, probes } = search;
  const { held, isLeast } = carriedOf(search);
  const nameOf = (value: number): string => valueWords(parameter, value);
  const sizing = sizingOf(search, { summary, target, nameOf });
  const { verdict, tested } = target;
  const hasResult = verdict === (held === null ? 'FAIL' : 'PASS');
  const value = nameOf((held ?? probes.at(-1))?.value ?? 0);
  const values = { tested, isLeast, value, p99Ms: summary.latency.summary.p99 };
  return {
    advice: hasResult ? text.parameter[verdict === 'PASS' ? 'sustains' : 'noneFound'](values) : sizing.headline,
    notes: describeAssumptions(parameter.name, search.assumed),
    details: [
      ...(search.notTheLimit ? [text.parameter.notTheLimit({ ...search.notTheLimit, name: parameter.name })] : []),
      ...(hasResult && held !== null ? [sizing.headline] : []),
      ...sizingDetails(sizing),
    ],
    title: text.table.values,
    of: parameter.name,
    ...probeTable(search, 'thresholds', ({ value = 0, p99Ms, broken = text.table.met }) => [
      formatNumber(value),
      p99Ms === null ? '–' : formatDurationMs(p99Ms),
      broken,
    ]),
    sizing,
  };
}

export function describeAssumptions(name: string, assumed: RateSearch['assumed']): readonly string[] {
  return assumed && assumed.scaled.length + assumed.fixed.length > 0
    ? [text.parameter.assumed({ name, ...assumed })]
    : [];
}

/** What the value of the workload stands for, from the loads `at` it and at `twice` as much. Null if neither requests nor keys follow it. */
export function unitWords(parameter: Parameter, at: Workload, twice: Workload): string | null {
  const more = (of: (workload: Workload) => number): number => of(twice) - of(at);
  const [rate, keys] = [more(peakRate), more(keysOf)];
  const parts = [
    ...(rate > 0 ? [text.parameter.requests({ rate })] : []),
    ...(keys > 0 ? [text.parameter.keys({ keys, sizeBytes: more(bytesOf) })] : []),
  ];
  if (parts.length === 0) return null;
  const rest = peakRate(at) - rate;
  const value = valueWords(parameter, parameter.value);
  return text.parameter.unit({ value, parts, fixedRate: rest < 0.5 ? null : rest, name: parameter.name });
}

function keysOf(workload: Workload): number {
  return sum(prefixesOf(workload), ({ preload }) => preload);
}

function bytesOf(workload: Workload): number {
  return sum(prefixesOf(workload), ({ preload, values }) => preload * plannedBytesOf(values));
}
