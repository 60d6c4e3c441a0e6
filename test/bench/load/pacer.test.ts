import { expect, it } from 'vitest';
import { createSchedule } from '../../../src/bench/plan/arrival.ts';
import { wakeIntervalUs, pace } from '../../../src/bench/load/pacer.ts';

/** A world in which a sleep takes as long as asked and then some. */
function pacedBy(rate: number, lanes: number, lateUs: number, stopAtUs = Infinity) {
  let nowUs = 1000;
  const wakeUps: { lane: number; atUs: number }[] = [];
  const schedule = createSchedule(
    { model: 'open', spacing: 'constant', fromPerSec: rate, toPerSec: rate },
    { durationMs: 20, count: null, seed: 1 },
  );
  pace(
    { schedule, startUs: 2000, lanes },
    {
      nowUs: () => nowUs,
      sleep: (us) => {
        nowUs += us + lateUs;
        return nowUs >= stopAtUs;
      },
      wake: (lane) => wakeUps.push({ lane, atUs: nowUs }),
    },
  );
  return wakeUps;
}

it('the pacer wakes the responsible load generator thread when each request is due', () => {
  expect(pacedBy(200, 2, 0)).toEqual([
    { lane: 0, atUs: 2000 },
    { lane: 1, atUs: 7000 },
    { lane: 0, atUs: 12_000 },
    { lane: 1, atUs: 17_000 },
  ]);
});

it('the pacer of the load generator does not accumulate delay when its wake-ups are late', () => {
  expect(pacedBy(200, 1, 150).map(({ atUs }) => atUs)).toEqual([2150, 7150, 12_150, 17_150]);
});

it('at high rates, the pacer wakes each load generator thread once per interval, not once per request', () => {
  const wakeUps = pacedBy(100_000, 3, 0);
  expect(wakeUps.length).toBeLessThanOrEqual(3 * (20_000 / wakeIntervalUs + 1));
  expect(new Set(wakeUps.map(({ lane }) => lane))).toEqual(new Set([0, 1, 2]));
  const times = [...new Set(wakeUps.map(({ atUs }) => atUs))];
  expect(times.every((atUs, i) => i === 0 || atUs - times[i - 1]! >= wakeIntervalUs)).toBe(true);
});

it('a stopped pacer wakes no more load generator threads', () => {
  expect(pacedBy(200, 1, 0, 11_000).map(({ atUs }) => atUs)).toEqual([2000, 7000]);
});
