/**
 * Compares the reported latency with the true latency, which the test servers log: the time from a request's scheduled
 * time until its response was sent.
 *
 * The reported value also includes the return trip and the reading of the response, about 0.1 ms on an idle host. It
 * may therefore never be below the true value, and may exceed it by 2 % or 0.2 ms. On a busy host, the high percentiles
 * exceed that tolerance, so the trial is repeated. If no trial is close enough, the difference must be explained by the
 * event loop's delay (from libuv's histogram) and by the time for which the server could not write (from its log). The
 * test is then skipped because the host is too busy. A larger difference fails the test.
 */
import { describe, expect, it, type TestContext } from 'vitest';
import { createRandom } from '../../src/base/random.ts';
import type { LatencySummary } from '../../src/bench/result/result.ts';
import { skipAsTooBusy } from '../tools/too-busy.ts';
import {
  measure,
  percentileOf,
  percentiles,
  toleranceMs,
  type Behaviour,
  type Measured,
  type Percentile,
  type Trial,
} from './truth.ts';

/** HDR's own: three significant digits. */
const resolution = 0.001;

const constant = (perSec: number) =>
  ({ model: 'open', spacing: 'constant', fromPerSec: perSec, toPerSec: perSec }) as const;
const poisson = (perSec: number) => ({ ...constant(perSec), spacing: 'poisson' }) as const;

/** 90 % in 5 to 20 ms, 9 % in 20 to 80, 1 % in 150 to 300. */
function longTail(): number[] {
  const random = createRandom(5);
  return Array.from({ length: 1000 }, () => {
    const part = random.float();
    if (part < 0.9) return 5 + random.float() * 15;
    return part < 0.99 ? 20 + random.float() * 60 : 150 + random.float() * 150;
  });
}

interface Difference {
  readonly percentile: Percentile;
  readonly truthMs: number;
  readonly reportedMs: number;
}

function differences({ phase, truthMs }: Measured): Difference[] {
  return percentiles.map((percentile) => {
    const reportedMs = phase.latency.summary[percentile];
    if (reportedMs === null) throw new Error('nothing was reported');
    return { percentile, truthMs: percentileOf(truthMs, percentile), reportedMs };
  });
}

/** grpc-js takes this much longer than the wire engine to read a reply (measured: 0.3 ms). That time is part of the latency. */
const readMs = { wire: 0, 'grpc-js': 0.4 } as const;

function isNear({ truthMs, reportedMs }: Difference, extraMs: number): boolean {
  return reportedMs - truthMs <= toleranceMs(truthMs) + extraMs;
}

/** By how much the machine itself may have moved a percentile. */
function lateMs({ phase, truthMs, writtenMs }: Measured, percentile: Percentile): number {
  const { eventLoopLagMsP99, eventLoopLagMsMax } = phase.generator;
  const heldMs = percentileOf(writtenMs, percentile) - percentileOf(truthMs, percentile);
  return heldMs + ((percentile === 'p50' ? eventLoopLagMsP99 : eventLoopLagMsMax) ?? 0);
}

const attempts = 3;

/** The first trial that is near in the `judged` percentiles. */
async function nearTrial(
  context: TestContext,
  trial: Trial,
  judged: readonly Percentile[] = percentiles,
): Promise<Measured> {
  let excuse: string | null = null;
  let unexplained = '';
  for (let attempt = 0; attempt < attempts; attempt++) {
    const measured = await measure(trial);
    if (measured === null) {
      excuse ??= 'the plan could not be sent in time';
      continue;
    }
    const all = differences(measured);
    for (const { percentile, truthMs, reportedMs } of all) {
      expect(reportedMs, `${percentile} is below the truth`).toBeGreaterThanOrEqual(truthMs * (1 - resolution) - 0.002);
    }
    const far = all.filter((each) => judged.includes(each.percentile) && !isNear(each, readMs[trial.transport]));
    if (far.length === 0) return measured;
    const late = far.map((each) => ({ ...each, lateMs: lateMs(measured, each.percentile) }));
    if (late.every((each) => isNear(each, readMs[trial.transport] + each.lateMs))) excuse = JSON.stringify(late);
    else unexplained = JSON.stringify(late);
  }
  expect(excuse, unexplained).not.toBeNull();
  return skipAsTooBusy(context, `${excuse}`);
}

async function expectTruth(context: TestContext, trial: Trial, judged = percentiles): Promise<LatencySummary> {
  const { phase } = await nearTrial(context, trial, judged);
  expect(phase).toMatchObject({ errors: {}, completed: phase.planned });
  return phase.latency.summary;
}

const stall: Behaviour = { kind: 'stall', fromMs: 4000, forMs: 1000, everyMs: 10_000 };

describe('a server that stalls for 1 s in 10 s', () => {
  it('has the stall reported for every delayed request, not only for the few that were in flight', async (context) => {
    const trial: Trial = {
      behaviour: stall,
      arrival: constant(400),
      durationMs: 10_000,
      clients: 50,
      transport: 'wire',
    };
    const measured = await nearTrial(context, trial, ['p99', 'p999', 'max']); // a stall is nothing that a median shows
    // A tenth of all requests fell into the stall, and waited half of it on average. A tool that times from the send sees
    // only its 50 clients wait.
    const { latency, service } = measured.phase;
    expect(latency.summary.p99!).toBeGreaterThan(800);
    expect(percentileOf(measured.truthMs, 'p99')).toBeGreaterThan(800);
    expect(service.summary.mean!).toBeLessThan(latency.summary.mean! / 2);
  });
});

describe('a server that responds after 5 ms', () => {
  it.for([
    { arrival: constant(500), transport: 'wire' },
    { arrival: poisson(500), transport: 'wire' },
  ] as const)(
    'has its median latency reported accurately when requests have $arrival.spacing spacing and use the gRPC transport $transport',
    async ({ arrival, transport }, context) => {
      const trial: Trial = { behaviour: { kind: 'delay', ms: 5 }, arrival, durationMs: 2000, clients: 50, transport };
      // This server has no tail of its own. Its slowest replies are those that the host delayed, also on their way back.
      await expectTruth(context, trial, ['p50']);
    },
  );
});

describe('a server with a long latency tail', () => {
  const behaviour: Behaviour = { kind: 'delays', ms: longTail() };

  it('has its percentiles reported accurately, and both transports agree', async (context) => {
    const trial = { behaviour, arrival: constant(300), durationMs: 2500, clients: 100 };
    const overWire = await expectTruth(context, { ...trial, transport: 'wire' });
    const overGrpcJs = await expectTruth(context, { ...trial, transport: 'grpc-js' });
    for (const percentile of percentiles) {
      const [a, b] = [overWire[percentile]!, overGrpcJs[percentile]!];
      // The truths themselves differ by the server's timers, which are 1 ms coarse.
      expect(Math.abs(a - b), percentile).toBeLessThan(2 * toleranceMs(Math.max(a, b)) + 2);
    }
  });
});
