import { describe, expect, it } from 'vitest';
import type { RoundResult } from '../../src/bench/result/result.ts';
import { bucketPoints, ratePoints, counterPoints, timeFrame } from '../../src/report/timeline-series.ts';
import { sampleResult } from '../tools/sample-result.ts';

const bucket = { offered: 100, completed: 100, errors: 0, p50Ms: 1, p90Ms: 1, p99Ms: 1, maxMs: 1 };
const nothing = { ...bucket, offered: 0, completed: 0 };

it('an error that occurs after the measured period is drawn at the time when it occurred', () => {
  const [first] = sampleResult('pass').rounds;
  const buckets = [bucket, bucket, nothing, { ...nothing, errors: 100 }];
  const phase = { ...first!.phases[1]!, offsetMs: 0, elapsedMs: 2000, scheduledMs: 2000 };
  const round: RoundResult = { ...first!, phases: [{ ...phase, timeline: { bucketMs: 1000, buckets } }] };
  const curves = {
    target: '',
    shownRound: 0,
    isWorstRound: false,
    achievedPerSec: [],
    leaderChangesMs: [],
    members: [],
    maintenance: [],
    errors: [],
    failedByEvent: [],
    hungByEvent: [],
    latency: [],
    service: [],
  };
  expect(timeFrame(round, curves).endSec).toBe(4);
  expect(bucketPoints(round, 'p99Ms').map(([at]) => at)).toEqual([0.5, 1.5, 2.5, 3.5]);
  expect(ratePoints(round, ({ errors }) => errors, 'elapsedMs')).toEqual([
    [0.5, 0],
    [1.5, 0],
    [2.5, 0],
    [3.5, 100],
  ]);
  expect(ratePoints(round, ({ offered }) => offered, 'scheduledMs')).toHaveLength(2);
});

describe('the charted values of the CPU cores that a member used', () => {
  const [first] = sampleResult('pass').rounds;
  const [single] = first!.server.series;

  /** CPU seconds until a second of the round. */
  it.each([
    { what: 'come from the difference of two scrapes', used: { 0: 0, 1: 0.5, 2: 2 }, cores: { 1: 0.5, 2: 1.5 } },
    { what: 'are averaged if a scrape is missing', used: { 0: 0, 2: 3, 3: 3 }, cores: { 2: 1.5, 3: 0 } },
    { what: 'are unknown across a restart', used: { 0: 9, 1: 1, 2: 2 }, cores: { 1: null, 2: 1 } },
    { what: 'need scrapes more than a quarter of a second apart', used: { 0: 0, 0.1: 0, 1: 1 }, cores: { 1: 1 } },
  ])('$what', ({ used, cores }) => {
    const samples = Object.entries(used)
      .map(([sec, cpuSecondsTotal]) => ({ ...single!.samples[0]!, atMs: Number(sec) * 1e3, cpuSecondsTotal }))
      .sort((a, b) => a.atMs - b.atMs);
    const server = { ...first!.server, series: [{ ...single!, samples }] };
    const [points] = counterPoints({ ...first!, server }, 'cpuSecondsTotal');
    expect(points).toEqual(Object.entries(cores).map(([sec, value]) => [Number(sec), value]));
  });
});
