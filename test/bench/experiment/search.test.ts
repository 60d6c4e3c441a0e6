/**
 * Tests the search for the highest value of a workload parameter, against a simulated server that sustains up to 2,300.
 * The search runs short trials, and confirms its result with a full-length load.
 */
import { expect, it } from 'vitest';
import { searchHighest } from '../../../src/bench/experiment/search.ts';
import type { Workload } from '../../../src/bench/workload/workload.ts';

const carried = 2_300;

/** A load is its value. `takenMax`: the workload takes no higher one. */
function search(
  first: number,
  { takenMax = Infinity, wholeMax = carried, climbs = true, wholeLoadsPaid = Infinity } = {},
) {
  let wholeLoads = 0;
  return searchHighest<number>({
    climbs,
    first,
    triesMax: 12,
    near: (value) => Math.round(Number(value.toPrecision(2))),
    loadAt: (value, durationMs) => {
      if (value! > takenMax) throw new RangeError('no more keys');
      return { seed: value!, clients: durationMs === null ? wholeMax : carried, phases: [] } as unknown as Workload;
    },
    lengthAt: () => 20_000,
    measure: ({ seed, clients }) => Promise.resolve(seed <= clients ? seed : -seed),
    judge: (outcome, value) => {
      const probe = { ratePerSec: 1, achievedPerSec: 1, p99Ms: 1, errorFraction: 0, holds: outcome > 0, value: value! };
      return { probe, hadBadMoment: false };
    },
    disturbedBy: () => null,
    refusal: (thrown) => (thrown instanceof RangeError ? thrown.message : null),
    usedUp: () => (wholeLoads > wholeLoadsPaid ? '--max-bytes was used up' : null),
    nowMs: () => 0,
    onNext: ({ isWhole }) => void (wholeLoads += Number(isWhole)),
    onProbe: () => {},
  });
}

for (const { title, first, tries, whole, answer, ...limits } of [
  {
    title: 'doubles the load until a short trial fails, and then bisects',
    first: 1_000,
    tries: [1000, 2000, 4000, 3000, 2500, 2300],
    whole: [2300, 2500],
    answer: 2300,
  },
  {
    title: 'repeats its first trial if it fails, in case the servers were cold',
    first: 4_000,
    tries: [4000, 4000, 2000, 3000, 2500, 2300],
    whole: [2300, 2500],
    answer: 2300,
  },
  {
    title: 'tries lower loads if the full-length run fails after a short trial passed',
    first: 1_000,
    wholeMax: 2_000,
    whole: [2300, 2100, 1700, 1900, 2000],
    answer: 2000,
  },
  {
    title: 'tries higher loads if full-length runs sustain more than the short trials did',
    first: 1_000,
    wholeMax: 2_700,
    whole: [2300, 2500, 3100, 2800, 2600],
    answer: 2600,
  },
  {
    title: 'runs no full-length load above the best short trial on an existing cluster',
    first: 1_000,
    wholeMax: 2_700,
    climbs: false,
    whole: [2300],
    answer: 2300,
  },
  {
    title: 'returns the exact starting value, unrounded, if that is the limit',
    first: 1_750,
    wholeMax: 1_750,
    answer: 1750,
  },
]) {
  it(`the search for the highest sustainable load ${title}`, async () => {
    const { search: found, outcome } = await search(first, limits);
    const valuesOf = (isWhole: boolean) =>
      found.probes.flatMap(({ value, confirms = false }) => (confirms === isWhole ? value : []));
    expect(outcome).toBe(answer);
    if (tries !== undefined) expect(valuesOf(false)).toEqual(tries);
    if (whole !== undefined) expect(valuesOf(true)).toEqual(whole);
  });
}

it('the search keeps the last full-length load that passed when --max-bytes stops the next one', async () => {
  const { search: found, outcome } = await search(1_000, { wholeLoadsPaid: 1 });
  expect([outcome, found.notTried]).toEqual([2_300, '--max-bytes was used up']);
});

it('the search for the highest sustainable load reports why it did not try a higher value', async () => {
  const { search: found, outcome } = await search(1_000, { takenMax: 1_500 });
  expect([outcome, found.notTried]).toEqual([1_500, 'no more keys']);
});

it('the search for the highest sustainable load has no result when no trial passes', async () => {
  const { search: found, outcome } = await search(2_000_000_000);
  expect(outcome).toBeLessThan(0);
  expect(found.probes.some(({ holds, confirms }) => holds || confirms === true)).toBe(false);
});
