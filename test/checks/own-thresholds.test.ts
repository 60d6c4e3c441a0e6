/** Tests thresholds that apply to a single operation, and thresholds on the server's metrics. */
import { expect, it } from 'vitest';
import type { ServerSample } from '../../src/bench/result/result.ts';
import { parseWorkload } from '../../src/bench/workload/workload-file.ts';
import { judgeRun } from '../../src/checks/verdicts/run-verdict.ts';
import { histogram, run } from './run-cases.ts';

const parse = (thresholds: string) =>
  parseWorkload(
    `clients: 10
keys: { size: 32B }
values: { size: 32B }
prefixes: { pods: { keys: { size: 32B, count: 10 }, values: { size: 32B }, preload: 10 } }
phases: [{ name: load, duration: 1m, mix: [{ op: range, prefix: pods, rate: 99 }, { op: range, prefix: pods, span: prefix, rate: 1 }] }]
thresholds: ${thresholds}`,
    'load.yaml',
  ).thresholds;

function judge(thresholds: string, changeSample: (i: number) => Partial<ServerSample> = () => ({})) {
  const row = (count: number, ms: number) => {
    const latency = histogram(count, ms);
    return { op: 'range', prefix: 'pods', completed: count, errors: 0, latency, service: latency } as const;
  };
  const result = run({
    thresholds: parse(thresholds),
    phase: { operations: [row(5_980, 2), { ...row(20, 900), isList: true }] },
  });
  const rounds = result.rounds.map((round) => {
    const series = round.server.series.map((each) => ({
      ...each,
      samples: each.samples.map((sample, i) => ({ ...sample, ...changeSample(i) })),
    }));
    return { ...round, server: { ...round.server, series } };
  });
  const { verdict, targets } = judgeRun({ ...result, rounds });
  return [verdict, ...targets[0]!.thresholds.map(({ id, status }) => `${id} ${status}`)];
}

it.each([
  [
    'fails a p90 threshold of 500 ms for lists, although its overall p99 passes',
    '{ maxP99: 50ms, operations: { list: { maxP90: 500ms } } }',
    ['FAIL', 'latency-p99 pass', 'latency-p90:list fail'],
  ],
  [
    'passes a maximum latency of 1 s for lists of one prefix',
    '{ operations: { list pods: { maxLatency: 1s } } }',
    ['PASS', 'latency-max:list:pods pass'],
  ],
  [
    'passes a maximum latency of 5 ms for range requests, which excludes lists',
    '{ operations: { range: { maxLatency: 5ms } } }',
    ['PASS', 'latency-max:range pass'],
  ],
  [
    'is inconclusive for a p99 threshold for lists, because there are too few',
    '{ operations: { list: { maxP99: 1s } } }',
    ['INCONCLUSIVE', 'latency-p99:list skip'],
  ],
])('a run whose 20 list requests take 900 ms, and whose other reads take 2 ms, %s', (_, thresholds, expected) =>
  expect(judge(thresholds)).toEqual(expected),
);

it.each([
  [
    'name an operation that the workload does not have',
    '{ operations: { put: { maxP99: 1s } } }',
    'range pods, list pods',
  ],
  ['set no limit for an operation', '{ operations: { list: {} } }', 'maxP99'],
  ['name no operation', '{ operations: {} }', 'operations'],
])('a workload file is rejected if its per-operation thresholds %s', (_, thresholds, hint) =>
  expect(() => parse(thresholds)).toThrow(hint),
);

it('maxFsyncP99 applies to the whole run, so that a few bad seconds can fail it', () => {
  const fsyncs = (fromMs: number) => ({ walFsyncs: [{ fromMs, toMs: 2 * fromMs, count: 100 }] });
  expect(judge('{ maxFsyncP99: 10ms }', () => fsyncs(2))).toEqual(['PASS', 'server-fsync-p99 pass']);
  expect(judge('{ maxFsyncP99: 10ms }', (i) => fsyncs(i % 10 === 0 ? 64 : 2))).toEqual([
    'FAIL',
    'server-fsync-p99 fail',
  ]);
});

it('maxLeaderChanges and maxDatabaseSize fail a run that exceeds them', () => {
  const limits = '{ maxLeaderChanges: 0, maxDatabaseSize: 1MiB }';
  expect(judge(limits, () => ({ leaderChangesTotal: 1, dbSizeBytes: 2 ** 20 }))[0]).toBe('PASS');
  expect(judge(limits, (i) => ({ leaderChangesTotal: i < 20 ? 1 : 2, dbSizeBytes: 2 ** 20 + 1 }))).toEqual([
    'FAIL',
    'server-leader-changes fail',
    'server-database-size fail',
  ]);
});

it('a threshold on a server metric is inconclusive if the metric is missing', () =>
  expect(judge('{ maxFsyncP99: 10ms }')).toEqual(['INCONCLUSIVE', 'server-fsync-p99 skip']));
