/** The answer of a search for the highest rate. */
import { formatPerSecond } from '../../base/figures.ts';
import type { RateSearch } from '../../bench/result/result.ts';
import type { TargetSummary } from '../../bench/result/run-summary.ts';
import type { Recommendation } from '../verdict.ts';
import { carriedOf } from '../../bench/result/carried.ts';
import { formatP99, probeTable, type SearchedTarget, sizingDetails, sizingOf } from './sizing.ts';
import { text } from '../../troubles/text/search.gen.ts';

export function capacityAdvice(search: RateSearch, summary: TargetSummary, target: SearchedTarget): Recommendation {
  const [unthrottled] = search.probes;
  const sizing = sizingOf(search, { summary, target, nameOf: formatPerSecond });
  const maximum = unthrottled === undefined ? [] : [text.rate.maximum(unthrottled)];
  return {
    advice: adviceOf(search, summary, target) ?? sizing.headline,
    details: [...sizingDetails(sizing), ...maximum],
    title: text.table.rates,
    ...probeTable(search, text.table.meetsGoal, ({ ratePerSec, p99Ms, holds }) => [
      ratePerSec === null ? text.table.unthrottled : formatPerSecond(ratePerSec),
      p99Ms === null ? '–' : formatP99(p99Ms, search),
      holds ? 'yes' : 'no',
    ]),
    sizing,
  };
}

/** Null if the search has no result. */
function adviceOf(search: RateSearch, summary: TargetSummary, { verdict, tested }: SearchedTarget): string | null {
  const { held, isLeast } = carriedOf(search);
  const { p99 } = summary.latency.summary;
  const rate = summary.offeredPerSec === null ? text.rate.unknown : formatPerSecond(summary.offeredPerSec);
  const values = {
    tested,
    isLeast,
    rate,
    goalMs: search.goal.p99Ms,
    p99: p99 === null ? null : formatP99(p99, search),
  };
  if (held === null) return verdict === 'FAIL' ? text.rate.noneFound(values) : null;
  return verdict === 'PASS' ? text.rate.sustains(values) : null;
}
