/**
 * Finds the figures of a report that stand in several places: the terminal, the page, `--json`, `--openmetrics`, the history, and
 * the sentences of the verdict. A reader who finds two numbers for one thing believes neither.
 */
import { formatDurationMs } from '../../src/base/duration.ts';
import { formatNumber, formatPerSecond } from '../../src/base/figures.ts';
import { savedMetrics } from '../../src/bench/result/saved-metrics.ts';
import { keyedRuns } from '../../src/checks/compare/run-history.ts';
import { type JsonTarget, jsonSummary } from '../../src/checks/verdicts/json-summary.ts';
import { verdictDocument } from '../../src/checks/verdicts/verdict-document.ts';
import { parseExposition } from '../../src/metrics/exposition.ts';
import { renderHtml } from '../../src/report/html.ts';
import type { ReportInput } from '../../src/report/report-input.ts';
import { renderText } from './sample-report.ts';

interface Seen {
  /** `etcd: p99` */
  readonly what: string;
  readonly value: string;
  readonly place: string;
}

/**
 * All places of each figure that stands in more than one: `etcd: p99` → `7.63 ms` → where. `inputs` show the same runs: alone, and
 * beside others.
 */
export async function figuresTwice(
  ...inputs: readonly ReportInput[]
): Promise<ReadonlyMap<string, ReadonlyMap<string, readonly string[]>>> {
  const figures = new Map<string, Map<string, string[]>>();
  for (const input of inputs) {
    const text = renderText(input, { width: 1_000 });
    const shown = [...ofTerminal(text), ...ofPage(input), ...ofSearch(input, text), ...ofHistory(input)];
    for (const { what, value, place } of [
      ...shown,
      ...ofJson(input),
      ...ofVerdict(input),
      ...(await ofMetrics(input)),
    ]) {
      const values = figures.get(what) ?? new Map<string, string[]>();
      figures.set(what, values.set(value, [...(values.get(value) ?? []), place]));
    }
  }
  return new Map([...figures].filter(([, values]) => [...values.values()].flat().length > 1));
}

/** The same figure by all its names. */
const names: Readonly<Record<string, string>> = {
  ...{ achieved: 'rate', served: 'rate', 'puts/s': 'rate', 'requests/s': 'rate', rate: 'rate' },
  ...{ p50: 'p50', p90: 'p90', p99: 'p99', 'p99.9': 'p99.9', slowest: 'slowest', errors: 'errors', failed: 'errors' },
  ...{ throughput: 'rate', 'p50 latency': 'p50', 'p99 latency': 'p99', 'p99.9 latency': 'p99.9' },
  ...{ 'max latency': 'slowest', mean: 'mean', 'std. deviation': 'std. deviation', 'worst fsync': 'worst fsync' },
};

function seen(who: string, title: string, value: string, place: string): readonly Seen[] {
  const name = names[title];
  return name === undefined || value === '–' || value === '' ? [] : [{ what: `${who}: ${name}`, value, place }];
}

const tableStarts = /^(?: {2})?(target|variant|run) {2,}/;

function ofTerminal(text: string): readonly Seen[] {
  const lines = text.split('\n');
  return lines.flatMap((line, at) => {
    if (!tableStarts.test(line)) return [];
    const titles = cellsOf(line);
    const end = lines.indexOf('', at);
    return lines.slice(at + 1, end).flatMap((row) => {
      const cells = cellsOf(row.replace(/^\* /, ''));
      // A part of a target has no name of its own, and fewer cells.
      return cells.length === titles.length
        ? cells.slice(1).flatMap((cell, i) => seen(cells[0]!, titles[i + 1]!, cell, 'terminal'))
        : [];
    });
  });
}

function cellsOf(line: string): readonly string[] {
  return line.trim().split(/ {2,}/);
}

function ofPage(input: ReportInput): readonly Seen[] {
  const page = renderHtml(input).replace(/<(style|script|svg)\b.*?<\/\1>/gs, '');
  const only = input.summaries.length === 1 ? input.summaries[0]!.label : null;
  const tables = [...page.matchAll(/<table.*?<\/table>/gs)].flatMap(([table]) => {
    const [titles = [], ...rows] = rowsOf(table);
    const place = `table of ${titles.join(', ')}`;
    if (titles.includes('phase') || titles.includes('operation')) return [];
    if (/^(?:target|variant|run)$/.test(titles[0] ?? ''))
      return rows.flatMap((cells) => cells.slice(1).flatMap((cell, i) => seen(cells[0]!, titles[i + 1]!, cell, place)));
    if (titles[0] === 'metric')
      return rows.flatMap(([name = '', ...cells]) =>
        cells.flatMap((cell, i) => seen(titles[i + 1]!, name, cell, place)),
      );
    const ofLatency = only !== null && titles[1]?.startsWith('latency') === true;
    return ofLatency ? rows.flatMap(([name = '', cell = '']) => seen(only, name, cell, place)) : [];
  });
  const figures = [...page.matchAll(/<dt>([^<]+)<\/dt>\s*<dd[^>]*>([^<]+)</g)];
  const keyFigures =
    only === null ? [] : figures.flatMap(([, name, value]) => seen(only, name!, plain(value!), 'key figures'));
  return [...tables, ...keyFigures];
}

function rowsOf(table: string): readonly (readonly string[])[] {
  return [...table.matchAll(/<tr.*?<\/tr>/gs)].map(([row]) =>
    [...row.matchAll(/<t[hd][^>]*>(.*?)<\/t[hd]>/gs)].map(([, cell]) => plain(cell!)),
  );
}

function plain(markup: string): string {
  const text = markup.replace(/<(small|span class="below").*?<\/(?:small|span)>/gs, '').replace(/<[^>]+>/g, '');
  return text.replaceAll('&#39;', "'").replace(/\s+/g, ' ').trim();
}

function ofJson({ result, summaries, verdict }: ReportInput): readonly Seen[] {
  return jsonSummary(result, summaries, verdictDocument(verdict), '').targets.flatMap((target, i) =>
    valuesOf(target).flatMap(([name, value]) => seen(summaries[i]!.label, name, value ?? '–', '--json')),
  );
}

function valuesOf({ achievedPerSec, errors, latencyMs }: JsonTarget): readonly (readonly [string, string | null])[] {
  const { p50, p90, p99, p999, max, mean, stddev } = latencyMs;
  const latencies = { p50, p90, p99, 'p99.9': p999, slowest: max, mean, 'std. deviation': stddev };
  return [
    ['rate', achievedPerSec === null ? null : formatPerSecond(achievedPerSec)],
    ['errors', formatNumber(errors)],
    ...Object.entries(latencies).map(([name, ms]) => [name, ms === null ? null : formatDurationMs(ms)] as const),
  ];
}

const thresholdNames: Readonly<Record<string, string>> = {
  ...{ rate: 'rate', 'latency-p50': 'p50', 'latency-p99': 'p99', 'latency-max': 'slowest' },
  'latency-stddev': 'std. deviation',
};

/** The thresholds, the picture, and what terminal, page and JSON say as a sentence. */
function ofVerdict({ verdict }: ReportInput): readonly Seen[] {
  const { title = '', unit, rows = [] } = verdict.dots ?? {};
  const format = unit === 'ms' ? formatDurationMs : formatPerSecond;
  const figure = { Throughput: 'rate', Latency: 'p99' }[title] ?? '';
  const bars = rows.flatMap(({ name, ofAll }) => (ofAll === null ? [] : seen(name, figure, format(ofAll), 'picture')));
  const said = verdict.targets.flatMap(({ label, found, why, thresholds, findings }) => [
    ...thresholds.flatMap(({ id, evidence }) => seen(label, thresholdNames[id] ?? '', evidence, 'thresholds')),
    ...[
      ...found
        .join('; ')
        .matchAll(/(?<!(?<!\ban)\w )\b(p50|p99|slowest)(?: latency was| request:?)? ([\d.,]+ (?:µs|m?s))/g),
    ].flatMap(([, name, value]) => seen(label, name!, value!, 'cause')),
    ...seen(
      label,
      'worst fsync',
      /WAL fsync p99 (?:of \S+ )?rose to ([\d.]+ m?s)/.exec(why.join())?.[1] ?? '',
      'cause',
    ),
    ...findings.flatMap(({ id, evidence }) =>
      id === 'wal-fsync-latency'
        ? seen(label, 'worst fsync', /at worst ([\d.]+ m?s)/.exec(evidence)?.[1] ?? '', id)
        : [],
    ),
  ]);
  const [, name = '', p99, is = '', was = ''] =
    /^(\w+): (p99 )?([\d,.]+(?:\/s| m?s)) instead of ([\d,.]+(?:\/s| m?s))/.exec(verdict.meaning) ?? [];
  const headline = [
    seen(name, p99 ? 'p99' : 'rate', is, 'headline'),
    seen(verdict.targets[0]?.label ?? '', p99 ? 'p99' : 'rate', was, 'headline'),
  ];
  return [...bars, ...said, ...headline.flat()];
}

/** The load that a search is answered by stands among its tries, and in its sentences. */
function ofSearch(
  { result: { search }, verdict: { recommendation, targets } }: ReportInput,
  text: string,
): readonly Seen[] {
  if (search === undefined || recommendation?.sizing === undefined) return [];
  const { label } = targets[0]!;
  const row = recommendation.rows.find(({ chosen }) => chosen) ?? recommendation.rows.at(-1)!;
  const said = [...text.matchAll(/(?:with a p99 of|(?:fails at [^(]*|lowest value tested )\(p99) ([\d.]+ m?s)/g)].slice(
    0,
    row.chosen ? 1 : 2,
  );
  return [
    ...[0, 1].flatMap((i) => seen(label, recommendation.columns[i]!, row.cells[i]!, 'tries')),
    ...said.flatMap(([, value]) => seen(label, 'p99', value!, 'answer of the search')),
  ];
}

function ofHistory({ result, summaries }: ReportInput): readonly Seen[] {
  const runs = result.search === undefined && summaries.length === 1 ? keyedRuns('run', result) : [];
  return runs.flatMap(({ figure, shown }) => seen(summaries[0]!.label, figure, shown, 'history'));
}

const quantiles = { p50: '0.5', p90: '0.9', p99: '0.99', 'p99.9': '0.999', slowest: '1' };

async function ofMetrics({ result, summaries }: ReportInput): Promise<readonly Seen[]> {
  const metrics = parseExposition((await savedMetrics(result, 'run')).replace(/^([^#].*) \S+$/gm, '$1'));
  return summaries.flatMap(({ target, label }) => {
    const figure = (name: string, value: number | null, format: (value: number) => string): readonly Seen[] =>
      value === null ? [] : seen(label, name, format(value), '--openmetrics');
    return [
      ...figure('rate', metrics.value('bench_result_requests_per_second', { target }), formatPerSecond),
      ...figure('errors', metrics.sum('bench_request_errors_total', { target }), formatNumber),
      ...Object.entries(quantiles).flatMap(([name, quantile]) =>
        figure(name, metrics.value('bench_result_duration_seconds', { target, quantile }), (seconds) =>
          formatDurationMs(seconds * 1e3),
        ),
      ),
    ];
  });
}
