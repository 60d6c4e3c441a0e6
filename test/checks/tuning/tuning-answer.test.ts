/** What `bench run tune` concludes from rounds with chosen measurements. */
import { describe, expect, it } from 'vitest';
import type { RoundResult, RunResult } from '../../../src/bench/result/result.ts';
import { baselineName, confirmationOf } from '../../../src/bench/result/tuning.ts';
import {
  confirmationSoFar,
  isFutile,
  mayWin,
  screenedTrials,
  type Tuned,
  winnersOf,
} from '../../../src/checks/tuning/trials.ts';
import { documentOf, renderText, reportOf } from '../../tools/sample-report.ts';
import { load, p99 } from '../../tools/simulated-runs.ts';

const base = load('s');
const MiB = 2 ** 20;
const candidate = (name: string, env: Record<string, string>, flags = {}) => ({ name, env, flags, caveats: [] });
const gc = candidate('GOGC=400', { GOGC: '400' });
const otherGc = candidate('GOGC=200', { GOGC: '200' });
const batch = candidate('--backend-batch-limit=1000', {}, { 'backend-batch-limit': '1000' });

/** A round is its p99 in ms, or an object with more. */
type Round =
  number | (Partial<RoundResult> & { ms: number; rssBytes?: number; compacts?: boolean; elections?: number });

function roundOf(target: string, each: Round, round: number): RoundResult {
  const {
    ms,
    rssBytes = 100 * MiB,
    compacts = true,
    elections = 0,
    ...more
  } = typeof each === 'number' ? { ms: each } : each;
  const first = base.rounds[0]!;
  const member = first.server.series[0]!;
  const samples = [0, 1].map((i) => ({
    ...member.samples[0]!,
    ...{ atMs: 1_000 * (i + 1), rssBytes, compactionsTotal: compacts ? i : 0, leaderChangesTotal: i * elections },
  }));
  const server = { ...first.server, series: [{ ...member, samples }] };
  return { ...first, round, target, server, phases: [{ ...first.phases[0]!, ...p99(ms) }], ...more };
}

function tuned(roundsByTarget: Record<string, Round[]>, tuning = {}, more = {}): RunResult & Tuned {
  const entries = Object.entries(roundsByTarget);
  const candidates = [gc, otherGc, batch].filter(({ name }) => name in roundsByTarget);
  return {
    ...base,
    workload: { ...base.workload, thresholds: { maxP99Ms: 100 } },
    targets: entries.map(([name]) => ({ ...base.targets[0]!, name })),
    rounds: entries.flatMap(([name, rounds]) => rounds.map((each, i) => roundOf(name, each, i))),
    tuning: { goal: 'latency', load: 's', withinMs: 1_200_000, memoryBytes: 1_000 * MiB, candidates, ...tuning },
    ...more,
  };
}

/** Eight rounds that differ by a few percent. */
const around = (ms: number, more = {}, noise = [1, 1.02, 0.98, 1.01, 0.99, 1.03, 0.97, 1]) =>
  noise.map((factor) => ({ ms: ms * factor, ...more }));
const steady = (ms: number, more = {}) => around(ms, more, Array<number>(8).fill(1));

/** GOGC=400 has won the screening by far. */
function confirmed(before: Round[], after: Round[], tuning = {}, more = {}) {
  const confirmation = { [confirmationOf(baselineName)]: before, [confirmationOf(gc.name)]: after };
  return tuned({ baseline: [20, 20], [gc.name]: [5, 5], ...confirmation }, { finalist: gc, ...tuning }, more);
}

const outcomeOf = (result: RunResult) => documentOf(result).recommendation!.tuning!;

describe('the confirmation stage of bench run tune', () => {
  it('recommends a significant gain, with its cost and the steps to apply it', () => {
    const result = confirmed(steady(20), around(10, { rssBytes: 300 * MiB }));
    const { verdict, exitCode, recommendation } = documentOf(result);
    expect([verdict, exitCode]).toEqual(['MEASURED', 0]);
    expect(recommendation!.tuning).toMatchObject({
      outcome: 'change',
      change: { env: { GOGC: '400' }, flags: {} },
      pairs: 8,
      price: [{ metric: 'memory' }],
    });
    expect(recommendation!.tuning!.price[0]!.after / MiB).toBeCloseTo(300);
    expect(recommendation!.tuning!.high).toBeLessThan(1);
    expect(recommendation!.steps!.map(({ id }) => id)).toEqual(['roll-out', 'set', 'restart', 'roll-back']);
    expect(renderText(reportOf(result))).toContain('300 MiB');
  });

  it.each([
    ['a gain in the screening stage that does not repeat', steady(20), around(20)],
    ['a significant gain below 5 %', steady(20), steady(19.6)],
    [
      'a mean gain whose confidence interval includes zero',
      steady(20),
      around(15, {}, [0.5, 2, 0.6, 1.7, 1, 0.5, 2, 1]),
    ],
    ['a gain that needs nearly all memory', steady(20), around(10, { rssBytes: 900 * MiB })],
    ['a gain with more elections', steady(20), around(10, { elections: 1 })],
    ['a gain from postponing the compaction', steady(20), around(10, { compacts: false })],
  ])('advises keeping the current settings after %s', (_, before, after) => {
    const { exitCode, recommendation } = documentOf(confirmed(before, after));
    expect([exitCode, recommendation!.steps]).toEqual([0, undefined]);
    expect(recommendation!.tuning).toMatchObject({ outcome: 'keep', change: null });
  });

  it.each([
    ['accepts a memory saving if the latency stays within the thresholds', 20, 80, 'change'],
    ['rejects a memory saving if the latency crosses a threshold', 80, 120, 'keep'],
    ['accepts a memory saving if the baseline misses the latency threshold by as much', 120, 120, 'change'],
    ['rejects a memory saving that misses the latency threshold by more than the baseline', 120, 240, 'keep'],
  ])('%s', (_, beforeMs, afterMs, outcome) => {
    const result = confirmed(steady(beforeMs), steady(afterMs, { rssBytes: 50 * MiB }), { goal: 'memory' });
    expect(outcomeOf(result).outcome).toBe(outcome);
  });

  it('counts as futile if there is no gain, or too little time remains for a conclusive result', () => {
    const noisy = confirmationSoFar(confirmed(steady(20), around(15, {}, [0.5, 2, 0.6, 1.7, 1, 0.5, 2, 1])));
    expect([isFutile(noisy!, 2), isFutile(noisy!, 100)]).toEqual([true, false]);
    expect(isFutile(confirmationSoFar(confirmed(steady(20), around(21)))!, 100)).toBe(true);
  });

  it('says so if the load still misses a threshold', () => {
    const detailsAt = (ms: number) => documentOf(confirmed(steady(400), around(ms))).recommendation!.details.join();
    expect(detailsAt(200)).toContain('100 ms');
    expect(detailsAt(50)).not.toContain('100 ms');
  });

  it.each([
    ['an interrupt', {}, { interrupted: 'SIGINT' }, 130],
    ['too little time', { neededMs: 1_800_000 }, {}, 4],
  ])('reports an unfinished tuning after %s', (_, tuning, more, exitCode) => {
    const result = confirmed(steady(20), around(10), tuning, more);
    expect([documentOf(result).exitCode, outcomeOf(result).outcome]).toEqual([exitCode, 'unfinished']);
  });
});

describe('the screening stage of bench run tune', () => {
  const baseline = [20, 20, 20];

  it('combines significant gains in different settings', () => {
    const result = tuned({
      baseline,
      [gc.name]: [10, 11, 10],
      [otherGc.name]: [12, 13, 12],
      [batch.name]: [15, 15, 16],
    });
    expect(winnersOf(result)).toEqual([gc, batch]);
  });

  it('chooses the runner-up once the best candidate was not confirmed', () => {
    const rounds = { baseline, [gc.name]: [10, 11, 10], [batch.name]: [10, 24, 19] };
    expect(winnersOf(tuned(rounds, { unconfirmed: [gc.name] }))).toEqual([batch]);
  });

  it('does not add a setting whose gain may be noise', () => {
    expect(winnersOf(tuned({ baseline, [gc.name]: [10, 11, 10], [batch.name]: [10, 24, 19] }))).toEqual([gc]);
  });

  it('rules out a candidate that usually misses a threshold, but not for one stall', () => {
    const result = tuned({ baseline, [gc.name]: [5, 200, 5], [batch.name]: [200, 200, 5] });
    expect(screenedTrials(result).map(({ objection }) => objection?.id)).toEqual([undefined, 'threshold']);
  });

  it('keeps a candidate whose loss may be noise, but drops one that clearly gains nothing', () => {
    const result = tuned({ baseline, [gc.name]: [16, 26, 21], [batch.name]: [22, 22.1, 22] });
    expect(screenedTrials(result).map(mayWin)).toEqual([true, false]);
  });

  it('rules out a candidate whose member crashed', () => {
    const earlyEnd = { reason: 'server-ended', words: 'signal SIGKILL' } as const;
    const result = tuned({ baseline, [gc.name]: [10, { ms: 10, earlyEnd }], [batch.name]: [20, 20] });
    expect(screenedTrials(result).map(({ objection }) => objection?.id)).toEqual(['failed', undefined]);
    expect([winnersOf(result), outcomeOf(result).outcome]).toEqual([[], 'keep']);
  });

  it('names a candidate that was not tried, and the flag that enables it', () => {
    const result = tuned({ baseline, [batch.name]: [20, 20] }, { untried: ['GOGC=400 GOMEMLIMIT=50%'] });
    expect(documentOf(result).recommendation!.details).toEqual([expect.stringMatching(/GOMEMLIMIT=50%.*--config/)]);
  });

  it('does not advise keeping the settings if no candidate could finish a compaction', () => {
    const result = tuned({ baseline, [gc.name]: [{ ms: 10, compacts: false }] });
    expect(outcomeOf(result).outcome).toBe('unfinished');
  });
});
