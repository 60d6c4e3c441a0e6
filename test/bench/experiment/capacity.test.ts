/**
 * Tests the search for the highest sustainable rate, against a simulated server whose p99 latency rises with the rate.
 */
import { expect, it } from 'vitest';
import { searchRate } from '../../../src/bench/experiment/capacity.ts';
import type { PhaseResult, RoundResult } from '../../../src/bench/result/result.ts';
import { parseWorkload } from '../../../src/bench/workload/workload-file.ts';
import type { Workload } from '../../../src/bench/workload/workload.ts';
import { sampleResult } from '../../tools/sample-result.ts';

const workload = parseWorkload(
  '{clients: 1, phases: [{name: a, arrival: {model: open, rate: 1}, duration: 60s}]}',
  'capacity.yaml',
);
const goal = { p99Ms: 50, errorFraction: 0, probeMs: 5_000 };

const sample = sampleResult('pass').rounds[0]!;
const none = (): null => null;
const quiet = {
  climbs: false,
  disturbedBy: none,
  refusal: none,
  usedUp: none,
  nowMs: () => 0,
  onNext: none,
  onProbe: none,
};

/** It serves up to 10,000/s, and needs 1 ms for each 100/s. Over a whole load it is `slower` times as slow. */
function roundOf({ phases: [phase] }: Workload, slower: number): RoundResult {
  const { arrival, durationMs } = phase!;
  const rate = arrival.model === 'closed' ? 10_000 : arrival.fromPerSec;
  const p99 = (rate / 100) * (durationMs === 60_000 ? slower : 1);
  const latency = { summary: { p99 } };
  const measured = { warmUp: false, completed: rate * 5, errors: {}, elapsedMs: 5_000, latency, fromRelease: latency };
  const served = { ...sample.phases[1]!, ...measured } as unknown as PhaseResult;
  return { ...sample, phases: [served] };
}

for (const { title, slower, from, to } of [
  { title: 'the highest rate that meets the latency goal', slower: 1, from: 4_600, to: 5_000 },
  { title: 'a lower rate if the full-length run is slower than the trials', slower: 1.2, from: 3_700, to: 4_200 },
]) {
  it(`the search for the maximum request rate finds ${title}`, async () => {
    const measure = (load: Workload) => Promise.resolve(roundOf(load, slower));
    const found = await searchRate({
      workload,
      goal,
      measure,
      roundsOf: (round) => [round],
      ...quiet,
    });
    const arrival = found.workload.phases[0]!.arrival;
    const rate = arrival.model === 'open' ? arrival.fromPerSec : 0;
    expect(rate).toBeGreaterThanOrEqual(from);
    expect(rate).toBeLessThanOrEqual(to);
    expect(found.search.probes.filter(({ confirms }) => confirms !== true).length).toBeLessThanOrEqual(9);
    expect(found.search.probes).toContainEqual(
      expect.objectContaining({ ratePerSec: rate, holds: true, confirms: true }),
    );
  });
}

it('the rate search repeats a trial that failed because of a brief latency spike', async () => {
  let tries = 0;
  const measure = (load: Workload): Promise<RoundResult> => {
    const round = roundOf(load, 1);
    if (++tries !== 2) return Promise.resolve(round);
    const [phase] = round.phases;
    const latency = { ...phase!.latency, summary: { ...phase!.latency.summary, p90: 8, p99: 180 } };
    return Promise.resolve({ ...round, phases: [{ ...phase!, latency }] });
  };
  // 5,000/s needs exactly the 50 ms of the goal, and its first try had a slow second.
  const { search } = await searchRate({ workload, goal, measure, roundsOf: (round) => [round], ...quiet });
  expect(search.probes[1]).toMatchObject({ ratePerSec: 5_000, holds: false });
  expect(search.probes[2]).toMatchObject({ ratePerSec: 5_000, holds: true, again: true });
  expect(search.probes.at(-1)).toMatchObject({ ratePerSec: 5_000, confirms: true, holds: true });
});

it('the rate search stops without recording a trial when its load is aborted', async () => {
  const measure = (load: Workload) => Promise.resolve(load);
  const found = await searchRate({ workload, goal, measure, roundsOf: () => null, ...quiet });
  expect(found.search.probes).toEqual([]);
});

it('the rate search measures latency from when a request was due, even if other processes use the CPU', async () => {
  const late = { ...sample.phases[1]!.latency, summary: { ...sample.phases[1]!.latency.summary, p99: 900 } };
  const measure = (load: Workload): Promise<RoundResult> => {
    const round = roundOf(load, 1);
    return Promise.resolve({ ...round, phases: round.phases.map((phase) => ({ ...phase, latency: late })) });
  };
  const endedBy = 'other processes used 1.5 of 2 cores';
  const beside = { ...quiet, disturbedBy: () => endedBy };
  const { search } = await searchRate({ workload, goal, measure, roundsOf: (round) => [round], ...beside });
  expect(search).toEqual({ goal, probes: search.probes.filter(({ holds }) => !holds), endedBy });
});
