/** Tests what the HTML report of a run shows before any section is expanded. */
import { expect, it } from 'vitest';
import type { RunResult, ServerSeries } from '../../src/bench/result/result.ts';
import { renderHtml } from '../../src/report/html.ts';
import { sourceName } from '../../src/report/words.ts';
import { lostMemberResult } from '../tools/sample-cluster.ts';
import { reportOf } from '../tools/sample-report.ts';
import { sampleResult } from '../tools/sample-result.ts';

function withSeries(change: (series: ServerSeries) => ServerSeries): RunResult {
  const result = sampleResult('pass');
  const rounds = result.rounds.map((round) => ({
    ...round,
    server: { ...round.server, series: round.server.series.map(change) },
  }));
  return { ...result, rounds };
}

it.each([
  {
    what: 'a healthy run',
    result: sampleResult('pass'),
    charts: ['Latency', 'Throughput', 'WAL fsync latency', 'Database size', 'Leader'],
    says: [/p99 latency 7\.63 ms/, /leader changes 0/],
    notes: [],
  },
  {
    what: 'a cluster that lost a member',
    result: lostMemberResult(3),
    charts: ['Latency', 'Throughput', 'Failed requests', 'Members', 'WAL fsync latency', 'Database size'],
    says: [/10\.0\.0\.5 was down for 8 s/],
    notes: [],
  },
  {
    what: 'two targets',
    result: sampleResult('two-targets'),
    charts: ['Latency', 'Throughput', 'WAL fsync latency', 'Database size'],
    says: [/leader changes 0 0/, /There was no leader change/],
    notes: [],
  },
  {
    what: 'a server without metrics',
    result: withSeries(({ endpoint }) => ({ endpoint, samples: [], failures: [], unavailable: 'HTTP 404' })),
    charts: ['Latency', 'Throughput'],
    says: [/leader changes – not measured/, /returned no metrics: HTTP 404/],
    notes: ['Not measured: WAL fsync latency, database size and leader changes. This run has no server metrics.'],
  },
  {
    what: 'a run without an fsync',
    result: withSeries((each) => ({ ...each, samples: each.samples.map((one) => ({ ...one, walFsyncP99Ms: null })) })),
    charts: ['Latency', 'Throughput', 'Database size', 'Leader'],
    says: [/WAL fsync p99 – not measured/],
    notes: ['Not measured: WAL fsync latency. The server reported no values in this run.'],
  },
])('the report of $what begins with its verdict, key metrics and timeline', ({ result, charts, says, notes }) => {
  const [open = ''] = renderHtml(reportOf(result)).split('<details class="part">');
  const [, timeline = ''] = open.split('<h2>Timeline</h2>');
  const text = open.replace(/<(style|script|svg)\b.*?<\/\1>|<[^>]+>/gs, ' ').replace(/\s+/g, ' ');
  expect(open.match(/<h1>/g)).toHaveLength(1);
  expect(timeline.match(/(?<=<h3>)[^<]+/g)).toEqual(charts);
  expect(timeline.match(/Not measured[^<]+/g) ?? []).toEqual(notes);
  for (const pattern of says) expect(text).toMatch(pattern);
});

it('the report shows no empty metrics or charts for a run that was interrupted during its preload', () => {
  const result = sampleResult('pass');
  const rounds = result.rounds.map((round) => ({ ...round, phases: [] }));
  expect(renderHtml(reportOf({ ...result, rounds, interrupted: 'SIGINT' }))).not.toMatch(
    /<h2>(?:Key metrics|Timeline)/,
  );
});

it.each([
  { source: 'own', name: 'quorumbench' },
  { source: "etcd's tuning guide; own", name: "etcd's tuning guide; quorumbench" },
  { source: "etcd's own tests", name: "etcd's own tests" },
])('a threshold whose source is stored as $source is credited to $name in the report', ({ source, name }) =>
  expect(sourceName(source)).toBe(name),
);
