import { describe, expect, it } from 'vitest';
import { mergeHistograms } from '../../../src/bench/measure/histogram.ts';
import { PhaseRecorder } from '../../../src/bench/load/recorder.ts';
import { LoadMeters } from '../../../src/bench/measure/load-meters.ts';
import { mergeTimelines } from '../../../src/bench/measure/timeline.ts';
import { Code } from '../../../src/wire/status.ts';

const put = 0;
const range = 1;

describe('the latency recorder of a benchmark phase', () => {
  it('records latency, time since release and service time separately for each operation', () => {
    const recorder = new PhaseRecorder(false, [{ op: 'put' }, { op: 'range' }]);
    recorder.released(0, 250);
    recorder.released(10, 0.2);
    recorder.ended(put, Code.OK, 5_000, 4_000, 3_000, 2_000);
    recorder.ended(range, Code.OK, 6_000, 1_000, 900, 800);
    const report = recorder.report();
    expect(report.completed).toBe(2);
    expect(
      report.operations.map(({ op, completed, latency, service }) => [
        op,
        completed,
        latency.summary.max,
        service.summary.max,
      ]),
    ).toEqual([
      ['put', 1, 4, 2],
      ['range', 1, 1, 0.8],
    ]);
    expect(report.fromRelease.summary.max).toBe(3);
    expect(report.slip).toMatchObject({ count: 2, clamped: 0, summary: { max: 0.25 } });
  });

  for (const { how, code, waitedMs, counts } of [
    { how: 'a client-side timeout', code: Code.DeadlineExceeded, waitedMs: 100, counts: true },
    { how: 'a server-side timeout', code: Code.Unavailable, waitedMs: 5_000, counts: true },
    {
      how: 'a server-side timeout that is as short as the request timeout',
      code: Code.Unavailable,
      waitedMs: 200,
      counts: true,
    },
    { how: 'a call that is cancelled after a while', code: Code.Canceled, waitedMs: 700, counts: true },
    { how: 'an immediate rejection', code: Code.ResourceExhausted, waitedMs: 1, counts: false },
    { how: 'a lost connection', code: Code.Unavailable, waitedMs: 20, counts: false },
  ]) {
    it(`${counts ? 'includes' : 'omits'} the duration of ${how} in the latency histograms`, () => {
      const meters = new LoadMeters();
      const recorder = new PhaseRecorder(false, [{ op: 'put' }], ['http://127.0.0.1:1'], meters, 200_000);
      const us = waitedMs * 1e3;
      recorder.members.sent(0, 0);
      recorder.members.ended(0, code, us, us);
      expect(recorder.ended(put, code, us, us, us, us)).toBe(counts);
      const { operations, fromRelease, timeline, members } = recorder.report();
      const slowest = counts ? waitedMs : null;
      expect(operations[0]).toMatchObject({ errors: 1, latency: { summary: { max: slowest } } });
      expect(operations[0]!.service.summary.max).toBe(slowest);
      expect(fromRelease.summary.max).toBe(slowest);
      expect(Math.max(...mergeTimelines([timeline]).buckets.map(({ maxMs }) => maxMs ?? 0))).toBe(slowest ?? 0);
      expect(Math.max(0, ...members[0]!.waitedMs)).toBe(slowest ?? 0);
      expect(meters.operations[put]!.latency.observations).toBe(counts ? 1 : 0);
    });
  }

  it('counts errors by status code, and adds only requests that hung to the histograms', () => {
    const recorder = new PhaseRecorder(false, [{ op: 'put' }]);
    recorder.ended(put, Code.DeadlineExceeded, 0, 5_000_000, 5_000_000, 5_000_000);
    recorder.ended(put, Code.Unavailable, 0, 10, 10, 10);
    recorder.ended(put, Code.Unavailable, 0, 10, 10, 10);
    recorder.ended(put, 99, 0, 10, 10, 10);
    const report = recorder.report();
    expect(report.errors).toEqual({ DeadlineExceeded: 1, Unavailable: 2, Unknown: 1 });
    expect(report.operations[0]).toMatchObject({
      completed: 0,
      errors: 4,
      latency: { count: 1, summary: { p50: 5000 } },
    });
  });

  it('uses the service time as the latency of a closed loop, and records no generator delay', () => {
    const recorder = new PhaseRecorder(true, [{ op: 'put' }]);
    recorder.ended(put, Code.OK, 0, 700, 700, 700);
    const report = recorder.report();
    expect(report.slip).toBeNull();
    expect(report.operations[0]!.latency).toEqual(report.operations[0]!.service);
    expect(report.fromRelease).toEqual(report.operations[0]!.service);
  });

  it('records latencies of more than a minute', () => {
    const recorder = new PhaseRecorder(false, [{ op: 'put' }]);
    recorder.ended(put, Code.OK, 0, 90_000_000, 1_000, 1_000);
    const { operations, timeline } = recorder.report();
    expect(operations[0]!.latency).toMatchObject({ count: 1, clamped: 0, summary: { p50: 90_000, max: 90_000 } });
    expect(mergeTimelines([timeline]).buckets[0]).toMatchObject({ p99Ms: 90_000, maxMs: 90_000 });
  });

  it('counts a request that was never sent as a timeout, with the time that it waited', () => {
    const recorder = new PhaseRecorder(false, [{ op: 'put' }]);
    recorder.unsent(put, 150_000, { latencyUs: 2_000_000, fromReleaseUs: 1_500_000 }, 'not sent');
    const report = recorder.report();
    expect(report).toMatchObject({ completed: 0, errors: { DeadlineExceeded: 1 } });
    expect([...report.timeline.errors.subarray(0, 3)]).toEqual([0, 1, 0]);
    expect(report.operations[0]).toMatchObject({ errors: 1, latency: { count: 1, summary: { max: 2000 } } });
    expect(report.operations[0]!.service.count).toBe(0);
  });
});

it('merging the recordings of several load generator threads gives the same histogram as a single recorder', () => {
  const whole = new PhaseRecorder(false, [{ op: 'put' }]);
  const parts = [0, 1, 2].map(() => new PhaseRecorder(false, [{ op: 'put' }]));
  for (let i = 0; i < 3000; i++) {
    const us = (i * 7919) % 100_000;
    whole.ended(put, Code.OK, 0, us, us, us);
    parts[i % 3]!.ended(put, Code.OK, 0, us, us, us);
  }
  const merged = mergeHistograms(parts.map((part) => part.report().operations[0]!.latency));
  expect(merged.summary).toEqual(whole.report().operations[0]!.latency.summary);
});
