import { describe, expect, it } from 'vitest';
import { LatencyRecorder, percentileCurve } from '../../../src/bench/measure/histogram.ts';
import type {
  EncodedHistogram,
  PhaseResult,
  RoundResult,
  RunResult,
  ServerSample,
} from '../../../src/bench/result/result.ts';
import { curvesOf, summarizeRun } from '../../../src/bench/result/run-summary.ts';
import { increments, summarizeMembers } from '../../../src/bench/result/server-summary.ts';
import { lostMemberResult } from '../../tools/sample-cluster.ts';
import { sampleResult } from '../../tools/sample-result.ts';

const base = sampleResult('pass');
const [round] = base.rounds;
const phase = round!.phases[1]!;

function histogram(...valuesMs: readonly number[]): EncodedHistogram {
  const recorder = new LatencyRecorder();
  for (const ms of valuesMs) recorder.record(ms * 1e3);
  const encoded = recorder.encode();
  recorder.free();
  return encoded;
}

function run(...rounds: readonly Partial<RoundResult>[]): RunResult {
  return { ...base, rounds: rounds.map((changes, at) => ({ ...round!, round: at, phases: [phase], ...changes })) };
}

function phases(...changes: readonly Partial<PhaseResult>[]): Partial<RoundResult> {
  return { phases: changes.map((each) => ({ ...phase, ...each })) };
}

const perSec = (completed: number): Partial<PhaseResult> => ({
  completed,
  elapsedMs: 10_000,
  planned: completed + 100,
  scheduledMs: 10_000,
});

describe('the summary of a run', () => {
  it('takes the geometric mean of the rounds for rates', () => {
    const [summary] = summarizeRun(run(phases(perSec(100)), phases(perSec(400)), phases(perSec(200))));
    expect(summary).toMatchObject({
      rounds: 3,
      achievedPerSec: expect.closeTo(20, 9) as unknown,
      offeredPerSec: 30,
      completed: 700,
      measuredMs: 30_000,
    });
  });

  it('does not hide a round that served nothing', () => {
    const [summary] = summarizeRun(run(phases(perSec(0)), phases(perSec(300)), phases(perSec(300))));
    expect(summary!.achievedPerSec).toBe(20);
  });

  it('merges latencies instead of averaging percentiles', () => {
    const [summary] = summarizeRun(run(phases({ latency: histogram(1, 1, 1) }), phases({ latency: histogram(100) })));
    expect(summary!.latency.summary).toMatchObject({ p50: 1, max: 100 });
    expect(summary!.latency.count).toBe(4);
  });

  it('excludes warm-up phases from all values', () => {
    const warmUp = { warmUp: true, completed: 9e9, errors: { Unavailable: 7 }, latency: histogram(50_000) };
    const [summary] = summarizeRun(run(phases(warmUp, { latency: histogram(2) })));
    expect(summary).toMatchObject({ completed: phase.completed, errors: 0 });
    expect(summary!.latency.summary.max).toBe(2);
  });

  it('sums errors by status code, with the most frequent first', () => {
    const [summary] = summarizeRun(
      run(phases({ completed: 90, errors: { A: 1, B: 4 } }, { completed: 0, errors: { A: 5 } })),
    );
    expect(Object.entries(summary!.errorsByCode)).toEqual([
      ['A', 6],
      ['B', 4],
    ]);
    expect(summary).toMatchObject({ errors: 10, errorFraction: 0.1 });
  });

  for (const { models, model, offered, behind } of [
    { models: ['open'] as const, model: 'open', offered: true, behind: true },
    { models: ['closed'] as const, model: 'closed', offered: false, behind: false },
    { models: ['open', 'closed'] as const, model: 'mixed', offered: false, behind: true },
  ]) {
    it(`reports the load model "${model}" for ${models.join('-loop and ')}-loop phases`, () => {
      const [summary] = summarizeRun(run(phases(...models.map((each) => ({ model: each })))));
      expect(summary!.model).toBe(model);
      expect(summary!.offeredPerSec !== null).toBe(offered);
      expect(summary!.generator.behindFraction !== null).toBe(behind);
    });
  }

  it('has separate values for each phase when a closed loop and a fixed rate follow each other', () => {
    const busy = { ...perSec(10_000), name: 'busy', model: 'closed', latency: histogram(263) } as const;
    const calm = { ...perSec(650), name: 'loss', model: 'open', latency: histogram(7) } as const;
    const [summary] = summarizeRun(run(phases(busy, calm), phases(busy, calm)));
    expect(summary).toMatchObject({ offeredPerSec: null, completed: 21_300 });
    expect(
      summary!.phases.map(({ name, offeredPerSec, achievedPerSec, latency }) => {
        return [name, offeredPerSec, achievedPerSec, latency.summary.p50];
      }),
    ).toEqual([
      ['busy', null, 1_000, expect.closeTo(263, 0)],
      ['loss', 75, 65, expect.closeTo(7, 1)],
    ]);
  });

  it('has null rates when there are no rounds', () => {
    const [summary] = summarizeRun({ ...base, rounds: [] });
    expect(summary).toMatchObject({
      rounds: 0,
      achievedPerSec: null,
      offeredPerSec: null,
      errorFraction: null,
      completed: 0,
    });
    expect(curvesOf(base, summary!)).toMatchObject({ latency: [], service: [] });
  });
});

describe('the round that the report shows', () => {
  it('is the one whose rate is closest to the overall rate', () => {
    const result = run(phases(perSec(100)), phases(perSec(400)), phases(perSec(200)));
    expect(curvesOf(result, summarizeRun(result)[0]!).shownRound).toBe(2);
  });
});

describe('the server metrics in a summary', () => {
  const sample = round!.server.series[0]!.samples[3]!;
  const scraped = (samples: readonly Partial<ServerSample>[]): Partial<RoundResult> => ({
    ...phases({ offsetMs: 1000, elapsedMs: 3000 }),
    server: {
      ...round!.server,
      series: [
        {
          endpoint: 'e',
          unavailable: null,
          failures: [],
          samples: samples.map((each, i) => ({ ...sample, atMs: i * 1000, ...each })),
        },
      ],
    },
  });

  it('cover only the time in which requests were measured', () => {
    const [summary] = summarizeRun(run(scraped([0, 5, 7, 8, 9].map((walFsyncP99Ms) => ({ walFsyncP99Ms })))));
    expect(summary!.server.walFsyncP99Ms).toEqual({ median: 8, max: 9 });
  });

  it('exclude the scrape at the start of the load, which reflects the preload', () => {
    const samples = [{ atMs: 400 }, { atMs: 1004, walFsyncP99Ms: 417 }, { atMs: 1400, walFsyncP99Ms: 7 }];
    expect(summarizeRun(run(scraped(samples)))[0]!.server.walFsyncP99Ms).toEqual({ median: 7, max: 7 });
  });

  it('have the maximum over all rounds, even if another round has the worse median', () => {
    const roundOf = (...values: readonly number[]) =>
      scraped([0, 0, ...values].map((walFsyncP99Ms) => ({ walFsyncP99Ms })));
    const [summary] = summarizeRun(run(roundOf(8, 8, 9), roundOf(2, 2, 400)));
    expect(summary!.server.walFsyncP99Ms).toEqual({ median: 8, max: 400 });
  });

  for (const { what, totals, changes } of [
    { what: 'before the measured window', totals: [3, 4, 4, 4, 4, 4], changes: 0 },
    { what: 'at the start of the window, compared with the previous scrape', totals: [3, 3, 4, 4, 4, 4], changes: 1 },
    { what: 'during the drain period', totals: [3, 3, 3, 3, 3, 5], changes: 2 },
    { what: 'whose metric is missing during the window', totals: [3, 3, null, null, null, null], changes: null },
    { what: 'that no scrape reports', totals: [null, null, null], changes: null },
  ]) {
    it(`report ${changes ?? 'an unknown number of'} leader change(s) for elections ${what}`, () => {
      const [summary] = summarizeRun(run(scraped(totals.map((leaderChangesTotal) => ({ leaderChangesTotal })))));
      expect(summary!.server.leaderChanges).toBe(changes);
    });
  }

  /** Half a second from 100 ms on. */
  const short = (samples: readonly Partial<ServerSample>[]): RunResult =>
    run({ ...scraped(samples), ...phases({ offsetMs: 100, elapsedMs: 500 }) });

  it('are available for a run that falls between two scrapes', () => {
    const [summary] = summarizeRun(
      short([
        { atMs: 80, leaderChangesTotal: 1, walFsyncP99Ms: null },
        { atMs: 610, leaderChangesTotal: 2, walFsyncP99Ms: 7, hasLeader: false },
      ]),
    );
    const walFsyncP99Ms = { median: 7, max: 7 };
    expect(summary!.server).toMatchObject({ leaderChanges: 1, lostLeader: true, walFsyncP99Ms });
  });

  it('have no count of leader changes when there is only one scrape', () => {
    expect(summarizeRun(short([{ atMs: 610 }]))[0]!.server.leaderChanges).toBeNull();
  });

  it('exclude a warm-up between two measured phases', () => {
    const open = { offsetMs: 0, elapsedMs: 1900 };
    const between = { warmUp: true, offsetMs: 2000, elapsedMs: 1900 };
    const last = { offsetMs: 4000, elapsedMs: 1900 };
    const totals = [1, 1, 1, 2, 2, 2, 2].map((leaderChangesTotal) => ({ leaderChangesTotal }));
    const [summary] = summarizeRun(run({ ...scraped(totals), ...phases(open, between, last) }));
    expect(summary!.server.leaderChanges).toBe(0);
  });

  it('do not treat a round without scrapes as a round without leader changes', () => {
    const known = scraped([1, 1, 1, 1].map((leaderChangesTotal) => ({ leaderChangesTotal })));
    const unknown = scraped([]);
    expect(summarizeRun(run(known, unknown))[0]!.server.leaderChanges).toBeNull();
    const changed = scraped([1, 1, 2, 2].map((leaderChangesTotal) => ({ leaderChangesTotal })));
    expect(summarizeRun(run(changed, unknown))[0]!.server.leaderChanges).toBe(1);
  });

  for (const { totals, steps } of [
    { totals: [1, 1, 3], steps: [[2000, 2]] },
    { totals: [5, 0, 1], steps: [[2000, 1]] }, // a restart starts the counter anew
    { totals: [1, null, 2], steps: [[2000, 1]] },
    { totals: [null, null], steps: [] },
  ]) {
    it(`turn the per-second counter samples ${JSON.stringify(totals)} into ${steps.length === 0 ? 'no increments' : `the [time in ms, increase] pairs ${JSON.stringify(steps)}`}`, () => {
      const samples = totals.map((leaderChangesTotal, i) => ({ ...sample, atMs: i * 1000, leaderChangesTotal }));
      expect(increments(samples, 'leaderChangesTotal').map(({ toMs, by }) => [toMs, by])).toEqual(steps);
    });
  }
});

it('each member of a cluster is summarized separately, from its metrics during the measurement', () => {
  const [round] = lostMemberResult(3).rounds;
  const members = summarizeMembers(round!);
  expect(members.map(({ led }) => led)).toEqual([true, true, false]);
  expect(members.map(({ peerRoundTripMs }) => peerRoundTripMs)).toEqual([0.4, 0.5, 0.6]);
  const medians = members.map(({ walFsyncP99Ms }) => walFsyncP99Ms!.median);
  expect(medians).toEqual(medians.toSorted((a, b) => a - b));
  const load = round!.phases.find((phase) => !phase.warmUp)!;
  expect(members[2]!.cpuCores).toBeCloseTo((load.planned / load.scheduledMs) * 1e3 * 58e-6, 2);
});

it("a member's lag is measured against the applied index that another member had at the same time", () => {
  const [round] = lostMemberResult(2).rounds;
  const [first, second] = round!.server.series.map((series, i) => {
    // Asked half a second later than the first, which applies 1,000 entries a second, and 200 entries behind it by then.
    const at = (atMs: number) => ({ atMs: atMs + 500 * i, appliedIndex: i === 0 ? atMs : atMs + 300 });
    return { ...series, samples: series.samples.map((sample) => ({ ...sample, ...at(sample.atMs) })) };
  });
  const members = summarizeMembers({ ...round!, server: { ...round!.server, series: [first!, second!] } });
  expect(members.map(({ behind }) => behind?.median)).toEqual([0, 200]);
  expect(summarizeMembers(round!).map(({ behind }) => behind)).toEqual([null, null]);
});

describe('a percentile curve', () => {
  it('rises monotonically, and ends with the maximum latency at the 1-in-N percentile for N requests', () => {
    const curve = percentileCurve(histogram(...Array.from({ length: 1000 }, (_, i) => i + 1)));
    expect(curve[0]!.oneIn).toBe(1);
    expect(curve.at(-1)).toEqual({ oneIn: 1000, ms: 1000 });
    for (const [i, point] of curve.entries()) {
      if (i > 0) expect(point.ms).toBeGreaterThanOrEqual(curve[i - 1]!.ms);
    }
    const p90 = curve.find((point) => Math.abs(point.oneIn - 10) < 1e-9);
    expect(Math.abs(p90!.ms - 900)).toBeLessThanOrEqual(1);
  });

  for (const { values, points } of [
    { values: [], points: 0 },
    { values: [7], points: 1 },
  ]) {
    it(`has ${points} point(s) for a histogram of ${values.length} latency value(s)`, () =>
      expect(percentileCurve(histogram(...values))).toHaveLength(points));
  }
});
