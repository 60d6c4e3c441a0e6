import { describe, expect, it } from 'vitest';
import { LatencyRecorder } from '../../src/bench/measure/histogram.ts';
import type { EncodedHistogram, PhaseResult, RunResult } from '../../src/bench/result/result.ts';
import { parseResult } from '../../src/bench/result/result-file.ts';
import { sampleResult } from '../tools/sample-result.ts';
import { documentOf } from '../tools/sample-report.ts';

type Health = Partial<PhaseResult['generator']>;

/** Rounds of one measured phase of 10 s each, whose generator was well but for what is changed. */
function runOf(healths: readonly Health[], phase: Partial<PhaseResult> = {}): RunResult {
  const healthy = sampleResult('pass');
  const [round] = healthy.rounds;
  const measured = round!.phases[1]!;
  const rounds = healths.map((health) => {
    const generator = { ...measured.generator, eventLoopLagMsP99: 2.7, ...health };
    return { ...round!, phases: [{ ...measured, elapsedMs: 10_000, scheduledMs: 10_000, ...phase, generator }] };
  });
  return { ...healthy, rounds };
}

function run(health: Health, phase: Partial<PhaseResult> = {}): RunResult {
  return runOf([health], phase);
}

function hundredOf(ms: number): EncodedHistogram {
  const recorder = new LatencyRecorder();
  for (let i = 0; i < 100; i++) recorder.record(ms * 1e3);
  const encoded = recorder.encode();
  recorder.free();
  return encoded;
}

function lagOf(result: RunResult) {
  return documentOf(result).targets[0]!.findings.find(({ id }) => id === 'event-loop-lag');
}

function judgedRate(result: RunResult, minRatePerSec: number) {
  return documentOf({ ...result, workload: { ...result.workload, thresholds: { minRatePerSec } } });
}

/** 1,500/s. */
const closed = { model: 'closed', planned: 15_000, released: 15_000, completed: 15_000 } as const;
const noSlip = { scheduleSlip: null };

describe('stalls of the load generator', () => {
  it('are a warning, even if they do not show in the p99 of the event loop lag', () => {
    const { status, evidence } = lagOf(run({ stoodStillMs: 2510 }))!;
    expect(status).toBe('warn');
    expect(evidence).toContain('stalled for a total of 2.51 s in one round');
  });

  it('are not reported when they are short', () => {
    expect(lagOf(run({ stoodStillMs: 99 }))).toMatchObject({ status: 'pass' });
  });

  it.each([
    { what: 'a closed loop that would have been fast enough', model: 'closed', completed: 15_000, verdict: 'INVALID' },
    { what: 'a closed loop that would still have been too slow', model: 'closed', completed: 14_000, verdict: 'FAIL' },
    { what: 'an open loop, which catches up', model: 'open', completed: 15_000, verdict: 'FAIL' },
  ] as const)('in $what give a run that missed its rate the verdict $verdict', ({ model, completed, verdict }) => {
    const result = run({ stoodStillMs: 2510 }, { model, planned: completed, released: completed, completed });
    const judged = judgedRate(result, 2000);
    expect(judged.verdict).toBe(verdict);
    // The generator is never the reason for a FAIL.
    expect(judged.targets[0]!.causes.some(({ id }) => id === 'generator-stopped')).toBe(verdict === 'INVALID');
    expect(judged.cause.includes('stalled for 2.51 s')).toBe(verdict === 'INVALID');
  });

  it('are added up, however short each one was', () => {
    const many = { ...noSlip, eventLoopLagMsMax: 30, stoodStillMs: 1000 };
    const { verdict, cause } = judgedRate(run(many, closed), 1600);
    expect(verdict).toBe('INVALID');
    expect(cause).toContain('stalled for 1 s');
  });

  it('are named as the cause of a missed rate even if they took less than 1 % of the time', () => {
    const few = { ...noSlip, eventLoopLagMsMax: 50, stoodStillMs: 50 };
    const { verdict, cause } = judgedRate(run(few, closed), 1505);
    expect(verdict).toBe('INVALID');
    expect(cause).toContain('stalled for 50 ms');
    expect(judgedRate(run(few, closed), 1510).verdict).toBe('FAIL');
  });

  it('are judged separately in each round', () => {
    const [well, stopped] = [{ ...noSlip }, { ...noSlip, stoodStillMs: 1000 }];
    expect(judgedRate(runOf([stopped, stopped, well], closed), 1600).verdict).toBe('INVALID');
    expect(judgedRate(runOf([stopped, well, well], closed), 1600).verdict).toBe('FAIL');
  });

  it('explain why planned requests were not sent', () => {
    const { cause, verdict } = documentOf(run({ stoodStillMs: 1010 }, { planned: 5000, released: 4500 }));
    expect(verdict).toBe('INVALID');
    expect(cause).toContain('stalled for 1.01 s');
  });

  it.each([
    { label: 'are named as the reason for requests sent 70 ms late', slipMs: 70, why: /stalled for 70 ms/ },
    {
      label: 'are not named as the reason for requests sent 300 ms late',
      slipMs: 300,
      why: /more than bench can send/,
    },
  ])('of at most 71 ms $label', ({ slipMs, why }) => {
    const stopped = { eventLoopLagMsMax: 71, stoodStillMs: 70, scheduleSlip: hundredOf(slipMs) };
    const result = run(stopped, { latency: hundredOf(310), fromRelease: hundredOf(10) });
    const thresholds = { maxLatencyMs: 300 };
    const { verdict, cause } = documentOf({ ...result, workload: { ...result.workload, thresholds } });
    expect(verdict).toBe('INVALID');
    expect(cause).toMatch(why);
  });
});

describe('in a result of format 1, which records only the longest generator stall', () => {
  it.each([
    { longestMs: 2510, verdict: 'INVALID' },
    { longestMs: 99, verdict: 'FAIL' },
  ])('a stall of $longestMs ms makes a missed rate $verdict', ({ longestMs, verdict }) => {
    const result = run({ ...noSlip, eventLoopLagMsMax: longestMs }, closed);
    const rounds = result.rounds.map((round) => ({ ...round, stoppedBecause: null }));
    const old = JSON.stringify({ ...result, rounds, formatVersion: 1 }, (key, value: unknown) =>
      key === 'stoodStillMs' || key === 'earlyEnd' ? undefined : value,
    );
    expect(judgedRate(parseResult(old, 'x'), 1510).verdict).toBe(verdict);
  });
});
