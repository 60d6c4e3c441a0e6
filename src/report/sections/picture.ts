/** The one chart on the first screen: the one that shows the answer, or its cause. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatNumber, formatPerSecond } from '../../base/figures.ts';
import type { RateSearch } from '../../bench/result/result.ts';
import type { Dots, TradeOff } from '../../checks/verdict.ts';
import { latencyLabel } from '../charts/axes.ts';
import { pairsChart } from '../charts/pairs-chart.ts';
import { dotChart } from '../charts/rounds-chart.ts';
import { tradeOffChart } from '../charts/trade-off-chart.ts';
import { html, type Markup } from '../markup.ts';
import type { ReportInput } from '../report-input.ts';
import { percentileFigure, targetColor } from './percentiles.ts';
import type { StripId } from './strip.ts';
import { timelinePicture } from './timeline.ts';

export function picture(input: ReportInput): Markup | null {
  const { result, verdict, summaries } = input;
  const { narrowing } = verdict;
  if (result.pairs !== undefined) return narrowing && titled(narrowing.title, narrowing.legend, pairsChart(narrowing));
  const tradeOff = verdict.recommendation?.tradeOff ?? null;
  if (tradeOff !== null) return html`<figure class="strip">${tradeOffChart(tradeOff)}</figure>`;
  if (result.search !== undefined && summaries.length === 1) {
    return searchPicture(result.search) ?? timelinePicture(input, ['latency']);
  }
  if (summaries.length < 2) return timelinePicture(input, stripsFor(input));
  return verdict.dots === null
    ? titled('Latency', 'by percentile, log scale on both axes', percentileFigure(input, 'answer'))
    : dotPicture(verdict.dots);
}

function dotPicture({ title, legend, unit, rows }: Dots): Markup | null {
  const format = unit === 'ms' ? formatDurationMs : formatNumber;
  const said = rows.map(({ name, values }) => `${name}: ${values.map(format).join(', ')}`);
  const colored = rows.map((row, i) => ({ ...row, color: targetColor(i) }));
  return titled(title, legend, dotChart({ id: 'answer', label: `${title}. ${said.join('; ')}`, rows: colored }, unit));
}

function titled(title: string, unit: string, chart: Markup | null): Markup | null {
  if (chart === null) return null;
  return html`<figure class="strip">
    <header>
      <h3>${title}</h3>
      <span>${unit}</span>
    </header>
    ${chart}
  </figure>`;
}

/** Causes that the chart of the members shows, and those that the one of the disk does. */
const ofMembers = ['member-down', 'member-restarted', 'member-silent', 'member-cut', 'member-slow', 'quorum-lost'];
const ofDisk = [
  'wal-fsync-latency',
  'backend-commit-latency',
  'other-writers',
  'disk-full',
  'read-only-disk',
  'broken-disk',
];

/** The first one that the run has is shown. */
function stripsFor({ result, verdict }: ReportInput): readonly StripId[] {
  const [target] = verdict.targets;
  const cause = target?.causes[0]?.id ?? '';
  const isOfMembers = result.workload.events.length > 0 || [...ofMembers, 'leader-changes'].includes(cause);
  if (isOfMembers) return ['members', 'throughput'];
  if (ofDisk.includes(cause)) return ['disk', 'latency'];
  const failed = target?.thresholds.find(({ status }) => status === 'fail')?.id;
  if (failed === 'rate') return ['throughput'];
  return failed === 'error-rate' ? ['failures', 'throughput'] : ['latency', 'throughput'];
}

/** What was served, and how fast, at each rate or value that was tried. As fast as replies come the latency says nothing. */
function searchPicture({ goal, probes, parameter }: RateSearch): Markup | null {
  const nameOf = parameter === undefined ? formatPerSecond : formatNumber;
  const points = probes.flatMap(({ ratePerSec, value = ratePerSec, p99Ms, confirms, holds }) => {
    if (p99Ms === null || value === null) return [];
    const chosen = confirms === true && holds;
    // The axis has the rates, and tries near the goal leave no room for names.
    return [{ name: chosen ? nameOf(value) : '', chosen, x: value, low: null, high: null, y: p99Ms }];
  });
  if (points.length < 2) return null;
  const tried: TradeOff = {
    x: { title: parameter?.name ?? 'requests per second', unit: 'count' },
    y: { title: 'p99', unit: 'ms' },
    points: points.toSorted((a, b) => Number(b.chosen) - Number(a.chosen)),
  };
  const limit = { value: goal.p99Ms, name: `goal ${latencyLabel(goal.p99Ms)}` };
  return html`<figure class="strip">${tradeOffChart(tried, limit)}</figure>`;
}
