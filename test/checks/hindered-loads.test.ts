/**
 * Simulates a server with a request queue, and pauses of the load generator, the host or the server. The tests check
 * which of them is blamed for each missed threshold.
 */
import { describe, expect, it } from 'vitest';
import { LatencyRecorder } from '../../src/bench/measure/histogram.ts';
import { mergeTimelines, TimelineRecorder } from '../../src/bench/measure/timeline.ts';
import type { RunResult } from '../../src/bench/result/result.ts';
import { summarizeRun } from '../../src/bench/result/run-summary.ts';
import type { Thresholds } from '../../src/bench/workload/workload.ts';
import { whyAgain } from '../../src/checks/decision/bad-moment.ts';
import { judgeRun } from '../../src/checks/verdicts/run-verdict.ts';
import { runRules } from '../../src/troubles/rules.gen.ts';
import { during, runWith } from './cause-cases.ts';

type Who = 'generator' | 'steal' | 'program' | 'server';
type Pause = readonly [who: Who, atMs: number, ms: number];

interface Day {
  readonly pauses: readonly Pause[];
  /** What each request takes beside its time in the queue. */
  readonly replyMs?: number;
  readonly timeoutMs?: number;
  /** The server can do no more. */
  readonly mostPerSec?: number;
}

const [seconds, perSec] = [20, 100];

function loadOn({ pauses, replyMs = 2, timeoutMs = 10_000, mostPerSec = 400 }: Day, thresholds: Thresholds): RunResult {
  const pausedMs = (who: Who, fromMs: number, toMs: number): number =>
    pauses
      .filter(([whose]) => whose === who)
      .reduce((sum, [, atMs, ms]) => sum + Math.max(0, Math.min(toMs, atMs + ms) - Math.max(fromMs, atMs)), 0);
  const [all, released, timeline] = [new LatencyRecorder(), new LatencyRecorder(), new TimelineRecorder()];
  const timedOut: number[] = [];
  let freeMs = 0;
  for (let dueMs = 0; dueMs < seconds * 1e3; dueMs += 1e3 / perSec) {
    freeMs = Math.max(freeMs, dueMs);
    for (const [, atMs, ms] of pauses) if (freeMs >= atMs && freeMs < atMs + ms) freeMs = atMs + ms;
    freeMs += 1e3 / mostPerSec;
    const endMs = freeMs + replyMs;
    const us = (endMs - dueMs) * 1e3;
    all.record(us);
    released.record(us - pausedMs('generator', dueMs, endMs) * 1e3);
    if (us <= timeoutMs * 1e3) timeline.completed(endMs * 1e3, us);
    else {
      timeline.failed(endMs * 1e3, us);
      timedOut.push(Math.floor(endMs / 1e3));
    }
  }
  const [latency, fromRelease] = [all.encode(), released.encode()];
  for (const recorder of [all, released]) recorder.free();
  const shareOf = (who: Who, second: number): number => pausedMs(who, second * 1e3, (second + 1) * 1e3) / 1e3;
  return runWith({
    thresholds,
    workload: { requestTimeoutMs: timeoutMs },
    failures: timedOut.map((second) => ({ code: 'DeadlineExceeded', seconds: [{ second, count: 1 }] })),
    phase: {
      ...{ latency, fromRelease, timeline: mergeTimelines([timeline.data()]) },
      ...{ planned: seconds * perSec, released: seconds * perSec, completed: seconds * perSec - timedOut.length },
      elapsedMs: Math.max(seconds * 1e3, freeMs),
    },
    generator: (second) => ({ stoodStillMs: shareOf('generator', second) * 1e3 }),
    member: (second) => ({ cpuSecondsTotal: second / 100 }),
    host: (second) => ({
      stealFraction: shareOf('steal', second),
      otherCores: 2 * shareOf('program', second),
      fullFraction: shareOf('program', second),
    }),
  });
}

function verdictOf(day: Day, thresholds: Thresholds) {
  return judgeRun(loadOn(day, thresholds)).targets[0]!;
}

function again(day: Day, thresholds: Thresholds): string | null {
  const result = loadOn(day, thresholds);
  return whyAgain({ ...result, target: result.targets[0]!, summary: summarizeRun(result)[0]! });
}

const everySecond = (who: Who, ms: number): Pause[] =>
  Array.from({ length: seconds }, (_, i) => [who, i * 1e3 + 300, ms]);
const blames = [
  { what: 'a stall of the load generator', who: 'generator', verdict: 'INVALID', cause: 'generator-stopped' },
  { what: 'CPU steal', who: 'steal', verdict: 'INCONCLUSIVE', cause: 'cpu-steal' },
  { what: 'other busy processes', who: 'program', verdict: 'INCONCLUSIVE', cause: 'other-programs' },
] as const;

it.each([
  { stallMs: 40, crowdedSecond: 8, cause: 'other-programs' },
  { stallMs: 40, crowdedSecond: 15, cause: 'generator-stopped' },
  { stallMs: 600, crowdedSecond: 8, cause: 'generator-stopped' },
])(
  'a load generator stall of $stallMs ms in second 8, with other processes busy in second $crowdedSecond, makes the run INVALID with the cause $cause',
  ({ stallMs, crowdedSecond, cause }) => {
    const result = loadOn({ pauses: [['generator', 8_400, stallMs]] }, { maxLatencyMs: 20 });
    const [round] = result.rounds;
    const samples = round!.host.samples.map((sample, second) =>
      second === crowdedSecond ? { ...sample, cpuFraction: 1, otherCores: 1.8, fullFraction: 1 } : sample,
    );
    const rounds = [{ ...round!, host: { ...round!.host, samples } }];
    expect(judgeRun({ ...result, rounds }).targets[0]).toMatchObject({ verdict: 'INVALID', causes: [{ id: cause }] });
  },
);

describe.each(blames)('a pause in a benchmark run, caused by $what,', ({ who, verdict, cause }) => {
  const pause: Pause = [who, 8_400, 1_500];

  it.each<Thresholds>([{ maxLatencyMs: 100 }, { maxP99Ms: 50 }, { maxStddevMs: 20 }])(
    `that misses the thresholds %j is ${verdict}, and the load is repeated`,
    (thresholds) => {
      expect(verdictOf({ pauses: [pause] }, thresholds)).toMatchObject({ verdict, causes: [{ id: cause }] });
      expect(again({ pauses: [pause] }, thresholds)).not.toBeNull();
    },
  );

  it('that causes timeouts and lowers the rate fails both thresholds, but the verdict blames the pause', () => {
    const thresholds = { maxErrorFraction: 0, minRatePerSec: 98 };
    const judged = verdictOf({ pauses: [pause], timeoutMs: 500 }, thresholds);
    expect(judged.thresholds.map(({ status }) => status)).toEqual(['fail', 'fail']);
    expect(judged.verdict).toBe(verdict);
  });

  it.each<{ what: string; day: Partial<Day>; thresholds: Thresholds }>([
    { what: 'is always too slow', day: { replyMs: 30 }, thresholds: { maxP99Ms: 20 } },
    {
      what: 'sustains only half the rate',
      day: { mostPerSec: 50, timeoutMs: 60_000 },
      thresholds: { minRatePerSec: 90 },
    },
    { what: 'pauses too', day: { pauses: [pause, ['server', 15_000, 800]] }, thresholds: { maxLatencyMs: 500 } },
    { what: 'pauses too', day: { pauses: [pause, ['server', 15_000, 800]] }, thresholds: { maxP99Ms: 100 } },
    { what: 'pauses too', day: { pauses: [pause, ['server', 15_000, 800]] }, thresholds: { maxStddevMs: 20 } },
    {
      what: 'pauses too',
      day: { pauses: [pause, ['server', 15_000, 800]], timeoutMs: 500 },
      thresholds: { maxErrorFraction: 0 },
    },
    {
      what: 'pauses for much longer at the same time',
      day: {
        pauses: [
          [who, 8_000, 100],
          ['server', 8_100, 2_000],
        ],
      },
      thresholds: { maxLatencyMs: 500 },
    },
  ])('does not prevent a FAIL for a server that $what and misses the threshold $thresholds', ({ day, thresholds }) => {
    const { verdict, causes } = verdictOf({ pauses: [pause], ...day }, thresholds);
    expect(verdict).toBe('FAIL');
    expect(causes.map(({ id }) => id)).not.toContain(cause);
  });
});

describe('a constant CPU steal of 4 %', () => {
  const pauses = everySecond('steal', 40);

  it('makes a narrowly missed p99 threshold inconclusive', () =>
    expect(verdictOf({ pauses }, { maxP99Ms: 20 }).verdict).toBe('INCONCLUSIVE'));

  it.each<[string, Partial<Day>, Thresholds]>([
    ['misses the p99 threshold because every response is slow', { replyMs: 30 }, { maxP99Ms: 20 }],
    ['cannot reach the minimum rate', { mostPerSec: 80 }, { minRatePerSec: 90 }],
    [
      'misses the p99 threshold because it pauses every second',
      { pauses: [...pauses, ...everySecond('server', 300)] },
      { maxP99Ms: 100 },
    ],
    [
      'misses the standard deviation threshold because it pauses every second',
      { pauses: [...pauses, ...everySecond('server', 300)] },
      { maxStddevMs: 20 },
    ],
  ])('does not prevent a FAIL for a server that %s', (_, day, thresholds) => {
    expect(verdictOf({ pauses, ...day }, thresholds).verdict).toBe('FAIL');
    expect(again({ pauses, ...day }, thresholds)).toBeNull();
  });
});

it('of two missed thresholds, the server is not blamed for the one that a generator pause explains', () => {
  const judged = verdictOf({ pauses: [['generator', 8_400, 1_500]], replyMs: 30 }, { maxP50Ms: 20, maxLatencyMs: 100 });
  expect(judged).toMatchObject({ verdict: 'FAIL', excused: ['latency-max'] });
  expect(judged.found[0]).toContain('p50');
});

it('a faster disk is not advised if the disk was slow while other processes saturated the host', () => {
  const burst = during(7, 10)({ cpuFraction: 1, otherCores: 1.8, fullFraction: 1 });
  const disk = during(7, 10)({ walFsyncP99Ms: 600 });
  const member = (second: number) => ({ cpuSecondsTotal: second / 100, ...disk(second) });
  expect(judgeRun(runWith({ late: [8, 10], host: burst, member })).targets[0]).toMatchObject({
    verdict: 'INCONCLUSIVE',
    causes: [{ id: 'wal-fsync-latency', remedy: runRules['other-programs'].remedy }],
  });
});
