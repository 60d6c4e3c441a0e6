/**
 * Tests the metrics that a lane (one load generator thread) exposes on /metrics while it runs, and their sum over all
 * lanes.
 */
import { describe, expect, it } from 'vitest';
import { RunMeters } from '../../../src/bench/load/live-meters.ts';
import { LoadMeters } from '../../../src/bench/measure/load-meters.ts';
import type { OpenArrival } from '../../../src/bench/plan/arrival.ts';
import { Code } from '../../../src/wire/status.ts';
import { LaneBed } from '../../tools/lane-bed.ts';

const open = (rate: number): OpenArrival => ({ model: 'open', spacing: 'constant', fromPerSec: rate, toPerSec: rate });
const put = 0;
const shown = ({ meters }: LaneBed): number[] => [meters.due, meters.inFlight, meters.completed[put]!];

describe('the live metrics of a load generator thread', () => {
  it('track the due, in-flight and completed requests of an open loop', () => {
    const bed = new LaneBed({ arrival: open(100), durationMs: 30 });
    expect(shown(bed)).toEqual([0, 0, 0]);
    bed.at(0).at(10); // due at 0, 10 and 20 ms, for two clients
    expect(shown(bed)).toEqual([2, 2, 0]);
    bed.at(20).reply(0).at(25);
    expect(shown(bed)).toEqual([3, 2, 1]);
    bed.reply(1).reply(2).at(31);
    expect(bed.done.planned).toBe(3);
    expect(shown(bed)).toEqual([3, 0, 3]);
    const { latency } = bed.meters.operations[put]!;
    expect(latency.observations).toBe(3);
    expect(latency.sum).toBeCloseTo(0.02 + 0.015 + 0.005);
    expect(bed.meters.delay.observations).toBe(3);
  });

  it('count a request as due even when the thread is too busy to send it', () => {
    const bed = new LaneBed({ arrival: open(1000), durationMs: 100 }, { clients: 1 });
    bed.run.exhausted = true;
    bed.at(0).at(50);
    expect(shown(bed)).toEqual([51, 1, 0]);
    bed.run.stop(0);
    bed.at(51);
    expect(bed.meters.due).toBe(bed.done.planned);
  });

  it('count the requests of a closed loop when they start', () => {
    const bed = new LaneBed({ count: 3 }).at(0);
    expect(shown(bed)).toEqual([2, 2, 0]);
    bed.at(1).reply(0).reply(1).reply(2).at(5);
    expect(shown(bed)).toEqual([3, 0, 3]);
    expect(bed.meters.delay.observations).toBe(0);
  });

  it('count failures by status code, and include only timeouts in the latency histogram', () => {
    const bed = new LaneBed({ count: 2 }).at(0);
    bed.reply(0, Code.ResourceExhausted).reply(1, Code.DeadlineExceeded).at(1);
    const { errors, operations } = bed.meters;
    expect([errors[Code.ResourceExhausted], errors[Code.DeadlineExceeded]]).toEqual([1, 1]);
    expect(operations[put]!.latency.observations).toBe(1);
  });
});

it('the live metrics are summed over all load generator threads and rounds, separately for each target', () => {
  const run = new RunMeters(['a', 'b'], 3);
  for (let round = 0; round < 2; round++) {
    for (const buffer of run.buffersOf('a')!) new LoadMeters(buffer).ended(put, Code.OK, 2_000, 1_000);
  }
  const lanes = run.buffersOf('a')!.length;
  const [a, b] = run.read();
  expect([a!.target, a!.meters.completed[put], a!.meters.operations[put]!.service.sum]).toEqual([
    'a',
    2 * lanes,
    expect.closeTo(0.002 * lanes),
  ]);
  expect([b!.target, b!.meters.completed[put]]).toEqual(['b', 0]);
});
