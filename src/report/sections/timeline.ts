/** What happened when, in the round with the most usual rate: charts with one time axis. */
import { formatBytes, formatCount, formatNumber } from '../../base/figures.ts';
import type { RoundResult } from '../../bench/result/result.ts';
import type { TargetCurves } from '../../bench/result/run-summary.ts';
import type { MemberSummary, SeriesSummary } from '../../bench/result/server-summary.ts';
import type { Point } from '../charts/line.ts';
import { type Layouts, layoutsFor } from '../charts/svg.ts';
import type { TimePlace } from '../charts/time-chart.ts';
import { html, jsonBlock, type Markup, type MarkupValue } from '../markup.ts';
import { num, part, table } from '../page-parts.ts';
import type { ReportInput } from '../report-input.ts';
import { hasPreload, timeFrame } from '../timeline-series.ts';
import { duration, memberNames, shortLabels, targetName, unknown } from '../words.ts';
import { targetColor } from './percentiles.ts';
import { latencyLimits, type Strip, type StripId } from './strip.ts';
import { overlaidStrips, stripsOf } from './strips.ts';

/** Several targets in the same charts, and then each by itself. */
export function timelineSection(input: ReportInput): Markup {
  const several = input.curves.length > 1;
  const ofTargets = input.curves.map((curves, i) => {
    const own = targetTimeline(input, curves, i);
    if (!several) return own;
    return html`<details class="own">
      <summary>${targetName(input.summaries[i]!.label)}</summary>
      ${own}
    </details>`;
  });
  const lead = html`<p class="lead">${leadWords(input)}</p>`;
  return part('Timeline', lead, several && overlaidTimeline(input), ofTargets);
}

/** The first of these charts that the run of a single target has. */
export function timelinePicture(input: ReportInput, ids: readonly StripId[]): Markup | null {
  const { result, curves } = input;
  const round = result.rounds[curves[0]?.shownRound ?? -1];
  if (round === undefined) return null;
  const strips = targetStrips(input, round, curves[0]!.shownRound);
  const strip = ids.flatMap((id) => strips.find((each) => each.id === id) ?? [])[0];
  if (strip === undefined) return null;
  const frame = timeFrame(round, curves[0]!, hasPreload(result.workload));
  const layouts = layoutsFor(strip.lines.map(({ name }) => name));
  return drawStrip(result.workload.events.length > 0 ? { ...strip, notes: [] } : strip, {
    frame,
    layouts,
    id: 'answer',
    namesMarks: true,
  });
}

/** The round with the most usual rate of each target. */
function overlaidTimeline({ result, summaries, curves }: ReportInput): Markup {
  const labels = shortLabels(result, summaries);
  const shown = curves.flatMap((each, i) => {
    const round = result.rounds[each.shownRound];
    return round === undefined
      ? []
      : [
          {
            name: labels[i]!,
            color: targetColor(i),
            round,
            frame: timeFrame(round, each, hasPreload(result.workload)),
          },
        ];
  });
  const strips = overlaidStrips(shown);
  const [first] = shown;
  if (first === undefined) return html`<p class="lead">No round was run.</p>`;
  const endSec = Math.max(...shown.map(({ frame }) => frame.endSec));
  const frame = { endSec, warmUps: first.frame.warmUps, stalls: [], marks: [] };
  const layouts = layoutsFor(labels);
  return html`<div class="timeline">
    ${cursorData(strips, layouts, endSec)}
    ${strips.map((strip, i) => drawStrip(strip, { frame, layouts, id: `all${i}`, namesMarks: i === 0 }))}
  </div>`;
}

function leadWords({ result, curves }: ReportInput): string {
  const hasWarmUp = result.workload.phases.some((phase) => phase.warmUp);
  const hasStalls = curves.some(({ shownRound }) => (result.rounds[shownRound]?.network?.stalls.length ?? 0) > 0);
  return [
    'All charts have the same time axis.',
    ...(hasWarmUp ? ['The shaded warm-up is excluded from the results.'] : []),
    ...(curves.some(({ leaderChangesMs }) => leaderChangesMs.length > 0) ? ['A red line marks a leader change.'] : []),
    ...(hasStalls ? ['Yellow areas mark periods when all traffic between the members was blocked.'] : []),
  ].join(' ');
}

function targetTimeline(input: ReportInput, curves: TargetCurves, index: number): Markup {
  const { result, summaries } = input;
  const round = result.rounds[curves.shownRound];
  if (round === undefined) return html`<p class="lead">No round of this target was run.</p>`;
  const frame = timeFrame(round, curves, hasPreload(result.workload));
  const strips = targetStrips(input, round, curves.shownRound);
  const layouts = layoutsFor(strips.flatMap(({ lines }) => lines.map((line) => line.name)));
  const rounds = summaries[index]?.rounds ?? 1;
  return html`<div class="timeline">
    ${cursorData(strips, layouts, frame.endSec)}
    ${strips.map((strip, i) => drawStrip(strip, { frame, layouts, id: `t${index}s${i}`, namesMarks: i === 0 }))}
    ${memberTable(curves.members, rounds > 1 ? ` in round ${round.round + 1}` : '')}
    ${rounds > 1 && html`<p class="lead">These charts show round ${round.round + 1} of ${rounds}, whose throughput is closest to the mean of all rounds.</p>`}
    ${unavailableNote(round)}
  </div>`;
}

function targetStrips({ result, outages }: ReportInput, round: RoundResult, index: number): readonly Strip[] {
  return stripsOf({
    round,
    outages: outages[index] ?? [],
    limits: latencyLimits(result.workload.thresholds),
    cpuCount: result.environment.cpuCount,
  });
}

/** For the page's script: the lines of each chart, and where the plots are. */
function cursorData(strips: readonly Strip[], layouts: Layouts, end: number): Markup {
  const lines = strips.map((strip) =>
    strip.lines.filter((line) => line.name !== '').map((line) => [line.name, line.points.map(shortened)]),
  );
  const plots = layouts.map(({ width, left, right }) => ({ width, left, right }));
  return jsonBlock({ end, plots, strips: lines });
}

function shortened([at, value]: Point): Point {
  return [Number(at.toFixed(2)), value === null ? null : Number(value.toPrecision(4))];
}

function drawStrip({ title, unit, format, lines, draw, notes = [] }: Strip, place: Omit<TimePlace, 'label'>): Markup {
  const names = lines.map((line) => line.name).filter((name) => name !== '');
  return html`<figure class="strip" data-format="${format}">
    <header>
      <h3>${title}</h3>
      <span>${unit}</span><output></output>
    </header>
    ${draw({ ...place, label: `${title} over time, ${unit}: ${names.join(', ')}` })}
    ${notes.length > 0 && html`<figcaption>${notes.join(' ')}</figcaption>`}
  </figure>`;
}

function unavailableNote(round: RoundResult): Markup | null {
  const missing = round.server.series.filter((series) => series.unavailable !== null);
  if (missing.length === 0) return null;
  return html`<p class="lead">
    ${formatCount(missing.length, 'endpoint')} returned no metrics:
    ${missing.map((series) => `${series.endpoint} (${series.unavailable})`).join(', ')}.
  </p>`;
}

/** The figures of each member of a cluster. Nothing for a single server. */
function memberTable(members: readonly MemberSummary[], when: string): Markup | null {
  if (members.length < 2) return null;
  const names = memberNames(members.map(({ endpoint }) => endpoint));
  const lagKnown = members.some(({ behind }) => behind !== null);
  const entries = (count: number): string => formatNumber(Math.round(count));
  const columns = [
    'member',
    num(html`WAL fsync<small>p99; worst below</small>`),
    ...(lagKnown ? [num(html`Raft lag<small>entries; worst below</small>`)] : []),
    num(html`peer RTT<small>mean</small>`),
    num(html`CPU<small>cores</small>`),
    num(html`memory<small>peak</small>`),
  ];
  const rows = members.map(({ led, walFsyncP99Ms, behind, peerRoundTripMs, cpuCores, rssBytes }, i) => [
    html`${names[i]!}${led && html`<span class="below">leader</span>`}`,
    seriesCell(walFsyncP99Ms, duration),
    ...(lagKnown ? [seriesCell(behind, entries)] : []),
    duration(peerRoundTripMs),
    cpuCores === null ? unknown : formatNumber(cpuCores),
    rssBytes === null ? unknown : formatBytes(rssBytes),
  ]);
  return html`<h3 class="target">Members during the measurement${when}</h3>
    ${table(columns, rows)}`;
}

function seriesCell(series: SeriesSummary | null, format: (value: number) => string): MarkupValue {
  return series === null ? unknown : html`${format(series.median)}<span class="below">${format(series.max)}</span>`;
}
