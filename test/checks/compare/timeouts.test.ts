/** Which heartbeat interval and election timeout the timeouts experiment recommends, and on what evidence. */
import { describe, expect, it } from 'vitest';
import type { ClusterStalls } from '../../../src/bench/result/cluster-stalls.ts';
import { parseResult } from '../../../src/bench/result/result-file.ts';
import type { RunResult } from '../../../src/bench/result/result.ts';
import { summarizeRun } from '../../../src/bench/result/run-summary.ts';
import { recommend } from '../../../src/checks/compare/recommendation.ts';
import type { Recommendation } from '../../../src/checks/verdict.ts';
import { jsonSummary } from '../../../src/checks/verdicts/json-summary.ts';
import { tradeOffChart } from '../../../src/report/charts/trade-off-chart.ts';
import {
  afterLoadBegan,
  dayMs,
  election,
  gapOf,
  quiet,
  type Setting,
  stallsOf,
  sweepOf,
} from '../../tools/compared-timeouts.ts';
import { documentOf } from '../../tools/sample-report.ts';

/** The settings of 500, 1000 and 2000 ms, with these changes. */
function sweep(changes: Record<number, Partial<Setting>> = {}, length?: Parameters<typeof sweepOf>[1]): RunResult {
  return sweepOf(
    [500, 1_000, 2_000].map((timeoutMs) => ({ timeoutMs, ...changes[timeoutMs] })),
    length,
  );
}

function recommended(run: RunResult, stalls?: ClusterStalls): Recommendation {
  return recommend({ ...run, stalls }, summarizeRun(run))!;
}

const allText = ({ advice, details, notes = [] }: Recommendation): string => [advice, ...details, ...notes].join('\n');
const chosenIn = ({ rows }: Recommendation): string | undefined => rows.find(({ chosen }) => chosen)?.name;
const pasteable = /--election-timeout=|ETCD_ELECTION_TIMEOUT|extraArgs/;

const confirmed = { confirmation: quiet };
const unstable = { leadership: election };
const quick = sweep({}, { trials: 2 });
const shorterConfirmed = sweep({ 500: confirmed });
const longerConfirmed = sweep({ 2_000: confirmed });
const slowFsyncs = { minMs: 1_100, maxMs: 1_500, count: 12 };
const hungDisk = { minMs: 8_192, maxMs: null, count: 12 };

interface Case {
  readonly what: string;
  readonly run: RunResult;
  readonly stalls?: ClusterStalls;
  readonly says: string;
}

describe("the experiment that compares election timeouts advises keeping etcd's defaults, and prints no flags,", () => {
  const onBundle = (what: string, stalls: ClusterStalls, says: string): Case => ({
    what,
    run: shorterConfirmed,
    stalls,
    says,
  });
  const lateElection = { ...quiet, elections: [{ atMs: afterLoadBegan + 20_000, endpoint: 'x' }] };
  it.each<Case>([
    {
      what: 'a run with only 10 s of load',
      run: quick,
      says: 'in 10 s of load. That shows only that they are rarer than about one every 3 s',
    },
    {
      what: 'a shorter timeout was stable in the test, but no metrics of the real cluster were given',
      run: shorterConfirmed,
      says: '--stalls-from FILE',
    },
    { what: 'a run without load before the failure', run: sweep({}, { calmMs: 0 }), says: 'too short to say anything' },
    { what: 'only 1 of 5 rounds ran', run: { ...quick, roundsAsked: 5 }, says: 'based on 1 of 5 rounds' },
    {
      what: 'a heartbeat gap just below the election timeout',
      run: sweep({ 1_000: { leadership: gapOf(800) } }),
      says: 'failover took 1.4 s',
    },
    {
      what: 'an election that followed the kill of the leader, and so was not spurious',
      run: sweep({ 1_000: { leadership: lateElection } }),
      says: 'no spurious',
    },
    {
      what: 'a 1.2 s heartbeat gap in the 2,000 ms variant',
      run: sweep({ 2_000: { leadership: gapOf(1_200) } }),
      says: 'lasted 1.2 s',
    },
    {
      what: 'a shorter timeout that did not fail over sooner',
      run: sweep({ 500: { ...confirmed, failoverMs: 1_400 } }),
      stalls: stallsOf(),
      says: 'did not fail over sooner',
    },
    {
      what: 'a short run, although the metrics of the real cluster show no stalls',
      run: quick,
      stalls: stallsOf(),
      says: 'do not show reliably',
    },
    {
      what: 'a shorter timeout that has had no confirmation run',
      run: sweep(),
      stalls: stallsOf(),
      says: 'needs a confirmation run',
    },
    onBundle(
      'reading cluster metrics that cover only 20 days',
      stallsOf(undefined, { periodMs: 20 * dayMs }),
      'at least 21 days',
    ),
    onBundle(
      'reading cluster metrics that cover an unknown period',
      stallsOf(slowFsyncs, { periodMs: null }),
      'covers an unknown period',
    ),
    onBundle('reading cluster metrics that lack a member', stallsOf(undefined, { isComplete: false }), 'every member'),
    onBundle(
      'reading cluster metrics that show late heartbeats',
      stallsOf(undefined, { lateHeartbeats: 2 }),
      'already has late heartbeats',
    ),
    onBundle(
      'a stall that leaves too little margin for a shorter timeout',
      stallsOf({ minMs: 128, maxMs: 256, count: 1 }),
      'stalls of up to 256 ms',
    ),
    onBundle(
      'stalls in a histogram bucket that spans the tolerated duration',
      stallsOf({ minMs: 512, maxMs: 1_024, count: 99 }),
      'may exceed the 900 ms',
    ),
    onBundle('one very long stall', stallsOf({ ...hungDisk, count: 1 }), 'fix the disk of cp2: 1 WAL fsync took'),
    onBundle('less than one stall a week', stallsOf({ ...slowFsyncs, count: 4 }), 'to justify slower failover'),
  ])('after $what', ({ run, stalls, says }) => {
    const found = recommended(run, stalls);
    expect(chosenIn(found)).toBe('1000 ms');
    expect(found.advice).toMatch(/^Keep etcd's default timeouts/);
    expect(allText(found)).toContain(says);
    expect(allText(found)).not.toMatch(pasteable);
  });
});

it.each([
  ['no stalls', undefined],
  ['slow fsyncs', slowFsyncs],
])('timeouts that the user has already raised are not lowered if the metrics of the cluster show %s', (_, bucket) => {
  const found = recommended(longerConfirmed, stallsOf(bucket, { heartbeatMs: 500, timeoutMs: 5_000 }));
  expect(found.advice).toMatch(/^Keep .*500 ms.*5 s/);
  expect(allText(found)).not.toMatch(pasteable);
  expect(chosenIn(found)).toBeUndefined();
});

it('advice to raise the election timeout keeps an already raised heartbeat interval', () => {
  const found = recommended(longerConfirmed, stallsOf(slowFsyncs, { heartbeatMs: 250, timeoutMs: 1_250 }));
  expect(found.advice).toContain('--heartbeat-interval=250 --election-timeout=2000');
});

describe('the timeouts experiment recommends an election timeout', () => {
  it.each<Case & { readonly to: number }>([
    {
      what: 'a month without stalls',
      run: shorterConfirmed,
      stalls: stallsOf(),
      to: 500,
      says: 'no stall close to this timeout in 30 days',
    },
    {
      what: 'spurious elections',
      run: sweep({ 1_000: unstable, 2_000: confirmed }),
      to: 2_000,
      says: 'caused 1 spurious election in this run',
    },
    {
      what: 'a heartbeat gap longer than the timeout',
      run: sweep({ 1_000: { leadership: gapOf(1_100) }, 2_000: confirmed }),
      to: 2_000,
      says: 'no heartbeat for 1.1 s',
    },
    {
      what: 'distant members',
      run: longerConfirmed,
      stalls: stallsOf(undefined, { roundTripMs: 150 }),
      to: 2_000,
      says: 'ten peer round trips of 150 ms',
    },
    {
      what: 'frequent slow fsyncs',
      run: longerConfirmed,
      stalls: stallsOf(slowFsyncs),
      to: 2_000,
      says: 'Fix the disk of cp2: 12 WAL fsyncs took longer than 900 ms in 30 days. Until then',
    },
    {
      what: 'frequent pauses',
      run: longerConfirmed,
      stalls: stallsOf(slowFsyncs, { kind: 'heartbeat' }),
      to: 2_000,
      says: 'Find what stalls cp2',
    },
  ])('of $to ms after $what', ({ run, stalls, to, says }) => {
    const found = recommended(run, stalls);
    expect(chosenIn(found)).toBe(`${to} ms`);
    expect(found.advice).toContain(`--heartbeat-interval=${to / 10} --election-timeout=${to}`);
    expect(found.advice).toContain(says);
    expect(allText(found)).toContain(`ETCD_ELECTION_TIMEOUT=${to}`);
  });

  it.each([
    { gapMs: 300, chosen: '500 ms' },
    { gapMs: 400, chosen: '1000 ms' },
  ])('of $chosen after a heartbeat gap of $gapMs ms in the run that confirms 500 ms', ({ gapMs, chosen }) => {
    expect(chosenIn(recommended(sweep({ 500: { confirmation: gapOf(gapMs) } }), stallsOf()))).toBe(chosen);
  });
});

describe('the experiment that compares election timeouts recommends no timeout', () => {
  const onlyShorter = sweepOf([{ timeoutMs: 200 }, { timeoutMs: 500, ...confirmed }]);
  it.each<Case & { readonly verdict: string }>([
    {
      what: 'a short run in which the defaults failed',
      run: sweep({ 1_000: unstable }, { trials: 2 }),
      verdict: 'INCONCLUSIVE',
      says: 'Not sure yet',
    },
    {
      what: 'a short run with frequent stalls',
      run: quick,
      stalls: stallsOf(slowFsyncs),
      verdict: 'INCONCLUSIVE',
      says: 'Fix the disk of cp2',
    },
    {
      what: 'measuring only timeouts below the default',
      run: onlyShorter,
      stalls: stallsOf(),
      verdict: 'INCONCLUSIVE',
      says: 'Keep your current timeouts',
    },
    {
      what: 'spurious elections with every tested timeout',
      run: sweep({ 500: unstable, 1_000: unstable, 2_000: unstable }),
      verdict: 'FAIL',
      says: 'Check for a slow disk',
    },
    {
      what: 'a run in which only the shortest timeout was stable, by chance',
      run: sweep({ 500: confirmed, 1_000: unstable, 2_000: unstable }),
      verdict: 'FAIL',
      says: 'Check for a slow disk',
    },
    {
      what: 'stalls longer than any timeout',
      run: quick,
      stalls: stallsOf(hungDisk),
      verdict: 'FAIL',
      says: 'Fix the disk of cp2',
    },
    {
      what: 'very distant members',
      run: quick,
      stalls: stallsOf(undefined, { roundTripMs: 300 }),
      verdict: 'FAIL',
      says: 'Add longer timeouts',
    },
  ])('and is $verdict after $what', ({ run, stalls, verdict, says }) => {
    const { recommendation, ...document } = documentOf({ ...run, stalls });
    expect([document.verdict, document.exitCode]).toEqual([verdict, verdict === 'FAIL' ? 1 : 4]);
    expect(chosenIn(recommendation!)).toBeUndefined();
    expect(recommendation!.advice).toContain(says);
    expect(allText(recommendation!)).not.toMatch(pasteable);
  });

  it('and is INCONCLUSIVE if other processes were busy on this host, but FAIL if the real cluster stalls', () => {
    const run = sweep({ 1_000: unstable, 2_000: unstable }, { trials: 2 });
    const others = { cpuCores: 1.5, writtenBytesPerSec: 0 };
    const rounds = run.rounds.map((round) => ({
      ...round,
      host: { ...round.host, others },
      phases: round.phases.map((phase) => ({ ...phase, generator: { ...phase.generator, hostCpuFraction: 0.97 } })),
    }));
    expect(documentOf({ ...run, rounds }).verdict).toBe('INCONCLUSIVE');
    expect(documentOf({ ...run, rounds, stalls: stallsOf(hungDisk) }).verdict).toBe('FAIL');
  });
});

it("if etcd's defaults were not measured, the next longer timeout is presented only as the best one tested", () => {
  const found = recommended(sweepOf([{ timeoutMs: 500 }, { timeoutMs: 3_000 }, { timeoutMs: 2_000, ...confirmed }]));
  expect(chosenIn(found)).toBe('2000 ms');
  expect(found.advice).toMatch(/^etcd's defaults were not measured: .* keep them/);
  expect(allText(found)).not.toContain('extraArgs');
});

it('a heartbeat gap that the default timeout tolerates does not rule out a longer timeout', () => {
  const near = { leadership: gapOf(700) };
  const { rows } = recommended(sweep({ 500: { leadership: gapOf(170) }, 1_000: near, 2_000: near }));
  expect(rows.map(({ cells }) => cells.at(-1))).toEqual(['too little margin', 'recommended', 'stable here']);
});

it('a variant that served no requests is reported, and does not decide the verdict', () => {
  const [short, ...others] = quick.targets;
  const targets = [{ ...short!, gaveUp: 'no leader' }, ...others];
  const { verdict, recommendation } = documentOf({ ...quick, targets, rounds: quick.rounds.slice(1) });
  expect([verdict, chosenIn(recommendation!)]).toEqual([documentOf(quick).verdict, '1000 ms']);
  expect(recommendation!.details).toContain('500 ms did not serve requests: no leader');
});

it('the trade-off between failover time and stability appears in the text, the table and the chart', () => {
  const { details, columns, rows, tradeOff } = recommended(quick, stallsOf({ minMs: 512, maxMs: 800, count: 9 }));
  expect(details[0]).toBe(
    'an election timeout of 500 ms fails over 700 ms sooner than one of 1 s, but tolerates a leader stall of only 450 ms instead of 900 ms',
  );
  expect(rows.map(({ cells }) => [cells[columns.indexOf('tolerated stall')], cells.at(-1)])).toEqual([
    ['450 ms', 'cluster stalls'],
    ['900 ms', 'recommended'],
    ['1.8 s', 'stable here'],
  ]);
  expect(tradeOff!.points[0]).toMatchObject({ x: 700, y: 450 });
  expect(tradeOffChart(tradeOff!).text).toContain('longest stall of your cluster: 512 ms to 800 ms');
});

it("the recommendation in --json keeps its fields, and result.json stores the cluster's stalls", () => {
  const run = parseResult(JSON.stringify({ ...quick, stalls: stallsOf() }), 'result.json');
  expect(run.stalls).toEqual(stallsOf());
  const { recommendation } = jsonSummary(run, summarizeRun(run), documentOf(run), '/out');
  expect(Object.keys(recommendation!)).toEqual(['advice', 'variant', 'details']);
  expect(recommendation!.variant).toBe('1000 ms');
});
