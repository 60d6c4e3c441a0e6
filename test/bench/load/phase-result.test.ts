import { describe, expect, it } from 'vitest';
import { mergeHistograms } from '../../../src/bench/measure/histogram.ts';
import type { LanePhaseReport } from '../../../src/bench/load/lane-host.ts';
import { LaneCounters, LoadProgressMeter } from '../../../src/bench/load/load-progress.ts';
import { phaseResult } from '../../../src/bench/load/phase-result.ts';
import { PhaseRecorder } from '../../../src/bench/load/recorder.ts';
import type { Phase, Workload } from '../../../src/bench/workload/workload.ts';
import { Code } from '../../../src/wire/status.ts';

const phase: Phase = {
  name: 'p',
  warmUp: false,
  arrival: { model: 'open', spacing: 'constant', fromPerSec: 10, toPerSec: 10 },
  durationMs: 2000,
  count: null,
  mix: [{ op: 'put', weight: 1 }],
};
const context = { offsetMs: 5, cpuUs: 300, stealFraction: 0.1, hostCpuFraction: 0.5 };

function laneReport(latenciesUs: readonly number[], changes: Partial<LanePhaseReport['load']> = {}): LanePhaseReport {
  const recorder = new PhaseRecorder(false, [{ op: 'put' }]);
  latenciesUs.forEach((us, i) => {
    recorder.released(i * 100_000, us / 10);
    recorder.ended(0, Code.OK, i * 100_000 + us, us, us, us / 2);
  });
  const count = latenciesUs.length;
  return {
    load: {
      ...recorder.report(),
      planned: count + 1,
      released: count,
      sent: count,
      requestBytes: count * 10,
      plannedBytes: count * 20,
      lastReplyUs: 1_900_000,
      endUs: 2_000_000,
      lastIntendedUs: 1_800_000,
      stoodStillUs: count * 10_000,
      scheduleUs: 2_000_000,
      seconds: [{ slipMsMax: count, stoodStillMs: 5 }],
      members: [{ endpoint: 'a', sent: [count], completed: [0, count], failed: [], waitedMs: [0, 7] }],
      failures: [],
      acknowledged: null,
      revisions: null,
      stop: null,
      ...changes,
    },
    loop: { lagP99Ms: count, lagMaxMs: count * 2, gcPauseMaxMs: 3, gcPauseTotalMs: 4 },
    connections: [],
  };
}

describe('the result of a benchmark phase', () => {
  it('is the sum over the load generator threads, with merged histograms and the worst generator health', () => {
    const parts = [laneReport([1000, 2000]), laneReport([9000])];
    const result = phaseResult(phase, parts, context);
    expect(result).toMatchObject({ planned: 5, released: 3, sent: 3, completed: 3, requestBytes: 30, offsetMs: 5 });
    expect(result).toMatchObject({ elapsedMs: 2000, scheduledMs: 2000, errors: {} });
    expect(result.latency).toEqual(mergeHistograms(parts.map((part) => part.load.operations[0]!.latency)));
    expect(result.latency.summary).toMatchObject({ p50: 2, max: 9 });
    expect(result.service.summary.max).toBe(4.5);
    expect(result.members).toEqual([
      { endpoint: 'a', sent: [3, 0], completed: [0, 3], failed: [0, 0], waitedMs: [0, 14] },
    ]);
    expect(result.generator).toMatchObject({
      lanes: 2,
      cpuUsPerOp: 100,
      eventLoopLagMsP99: 2,
      eventLoopLagMsMax: 4,
      stoodStillMs: 15,
      gcPauseMsMax: 3,
      gcPauseMsTotal: 8,
      stealFraction: 0.1,
      hostCpuFraction: 0.5,
      seconds: [{ slipMsMax: 2, stoodStillMs: 5 }],
    });
    expect(result.generator.scheduleSlip).toMatchObject({ count: 3, summary: { max: 0.9 } });
  });

  it('lasts until the last response if that arrives after the schedule ends', () => {
    expect(phaseResult(phase, [laneReport([1], { lastReplyUs: 2_500_000 })], context).elapsedMs).toBe(2500);
  });

  it('covers the whole sending time of a closed loop, even if the responses stop earlier', () => {
    const closed: Phase = { ...phase, arrival: { model: 'closed' } };
    const hung = laneReport([1], { lastReplyUs: 300_000, endUs: 2_000_000 });
    expect(phaseResult(closed, [hung, laneReport([1], { endUs: 1_000_000 })], context).elapsedMs).toBe(2000);
  });

  it('ends its schedule at the time when the phase was stopped', () => {
    const stop = { why: 'stopped', atUs: 700_000 } as const;
    const result = phaseResult(phase, [laneReport([1], { stop, lastReplyUs: 710_000 })], context);
    expect([result.scheduledMs, result.elapsedMs]).toEqual([700, 710]);
  });

  it('lasts until the last request if the phase has no fixed duration', () => {
    const result = phaseResult(phase, [laneReport([1], { scheduleUs: null })], context);
    expect([result.scheduledMs, result.elapsedMs]).toEqual([1800, 1900]);
  });

  it('has no CPU cost per operation if no request completed', () => {
    expect(phaseResult(phase, [laneReport([])], context).generator.cpuUsPerOp).toBeNull();
  });
});

it('the progress display counts from the start of the phase, shows the latest interval, and accumulates over phases', () => {
  const workload = {
    preload: 0,
    phases: [
      { ...phase, durationMs: 1000 },
      { ...phase, durationMs: 3000 },
    ],
  } as unknown as Workload;
  const lanes = [new LaneCounters(), new LaneCounters()];
  const meter = new LoadProgressMeter(workload, lanes);
  meter.startPhase(0, 1000);
  lanes[0]!.ended(2000, true);
  lanes[1]!.ended(2000, true);
  lanes[1]!.ended(2000, false);
  expect(meter.read(1500)).toMatchObject({ completed: 2, errors: 1, ratePerSec: 4, fraction: 0.125 });
  expect(meter.read(1750)).toMatchObject({ completed: 2, ratePerSec: 0 });
  // The p99 covers four reads, and nothing of an earlier phase.
  expect([1800, 1850, 1900].map((ms) => meter.read(ms).latencyP99Ms === null)).toEqual([false, false, true]);
  lanes[0]!.ended(900_000, true);
  meter.read(1950);
  meter.startPhase(1, 2000);
  lanes[0]!.ended(8000, true);
  const progress = meter.read(5000);
  expect(progress).toMatchObject({ completed: 1, errors: 0, fraction: 1 });
  expect(progress.latencyP99Ms).toBeCloseTo(8, 0);
});

it.each([
  { what: 'a rate ramp', rates: { fromPerSec: 100, toPerSec: 500 }, offered: 400 },
  {
    what: 'a rate that varies by weighted intervals',
    rates: { fromPerSec: 100, toPerSec: 100, shape: [1, 3] },
    offered: 150,
  },
])('the progress display shows the rate that $what currently offers', ({ rates, offered }) => {
  const phases = [{ ...phase, durationMs: 1000, arrival: { ...phase.arrival, ...rates } }];
  const meter = new LoadProgressMeter({ preload: 0, phases } as unknown as Workload, []);
  meter.startPhase(0, 0);
  expect(meter.read(750).offeredPerSec).toBe(offered);
});
