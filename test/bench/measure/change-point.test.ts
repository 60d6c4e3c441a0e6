import { expect, it } from 'vitest';
import { createRandom } from '../../../src/base/random.ts';
import { changePoints } from '../../../src/bench/measure/change-point.ts';

/** `count` values around `middle`, 10 % apart at most. */
function around(middle: number, count: number, seed: number): number[] {
  const random = createRandom(seed);
  return Array.from({ length: count }, () => middle * (0.95 + random.float() / 10));
}

for (const { what, values, at } of [
  { what: 'a series that steps down once', values: [...around(100, 12, 1), ...around(80, 8, 2)], at: [12] },
  {
    what: 'a series with two steps',
    values: [...around(100, 12, 1), ...around(80, 12, 2), ...around(95, 12, 3)],
    at: [12, 24],
  },
  { what: 'a series with one outlier', values: [...around(100, 9, 1), 5_000, ...around(100, 9, 2)], at: [] },
  { what: 'a series that is too short', values: [1, 1, 1, 2, 2, 2], at: [] },
  { what: 'a constant series', values: new Array<number>(20).fill(3), at: [] },
]) {
  it(`change-point detection finds ${at.length === 0 ? 'no change' : `a change at index ${at.join(' and ')}`} in ${what}`, () => {
    expect(changePoints(values).map((each) => each.at)).toEqual(at);
  });
}

it('change-point detection reports a false change point in at most 4 percent of series that have none', () => {
  const found = Array.from({ length: 200 }, (_, seed) => changePoints(around(100, 15, seed + 1)).length > 0);
  expect(found.filter(Boolean).length).toBeLessThanOrEqual(8);
});
