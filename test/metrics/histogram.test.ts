import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  createHistogram,
  histogramQuantile,
  histogramSince,
  observations,
  type Histogram,
} from '../../src/metrics/exposition.ts';

function histogram(buckets: readonly (readonly [bound: number, cumulative: number])[], sum = 0): Histogram {
  return createHistogram(new Map(buckets), sum)!;
}

const ten = histogram([
  [1, 5],
  [2, 9],
  [Infinity, 10],
]);

describe('histogram quantiles', () => {
  for (const { q, value } of [
    { q: 0, value: 0 },
    { q: 0.25, value: 0.5 },
    { q: 0.5, value: 1 },
    { q: 0.7, value: 1.5 },
    { q: 0.9, value: 2 },
    { q: 0.95, value: 2 },
    { q: 1, value: 2 },
  ])
    it(`the ${q} quantile of 5 values up to 1, 4 up to 2 and 1 above 2 is estimated as ${value}`, () =>
      expect(histogramQuantile(q, ten)).toBeCloseTo(value, 12));

  for (const { what, of, value } of [
    {
      what: 'no observations',
      of: histogram([
        [1, 0],
        [Infinity, 0],
      ]),
      value: null,
    },
    { what: 'only a +Inf bucket', of: histogram([[Infinity, 3]]), value: null },
    {
      what: 'all observations above the last bound',
      of: histogram([
        [1, 0],
        [Infinity, 3],
      ]),
      value: 1,
    },
    {
      what: 'a first bound below zero',
      of: histogram([
        [-1, 3],
        [Infinity, 3],
      ]),
      value: -1,
    },
    {
      what: 'an empty first bucket',
      of: histogram([
        [1, 0],
        [3, 4],
        [Infinity, 4],
      ]),
      value: 2,
    },
  ])
    it(`the median of a histogram with ${what} is ${value ?? 'unknown'}`, () =>
      expect(histogramQuantile(0.5, of)).toBe(value));
});

it('a quantile of the observations between two scrapes lies in the same bucket as the exact quantile', () => {
  const bounds = [0.001, 0.002, 0.004, 0.008, 0.016, Infinity];
  const seconds = fc.double({ min: 1e-6, max: 0.03, noNaN: true });
  const scrape = (values: readonly number[]): Histogram =>
    histogram(bounds.map((bound) => [bound, values.filter((value) => value <= bound).length]));
  const property = fc.property(
    fc.array(seconds, { maxLength: 50 }),
    fc.array(seconds, { minLength: 1, maxLength: 200 }),
    (before, since) => {
      const quantile = histogramQuantile(0.99, histogramSince(scrape(before), scrape([...before, ...since])));
      const exact = since.toSorted((a, b) => a - b)[Math.ceil(0.99 * since.length - 1e-9) - 1]!;
      const bucket = bounds.findIndex((bound) => exact <= bound);
      expect(quantile).toBeGreaterThanOrEqual((bounds[bucket - 1] ?? 0) - 1e-12);
      expect(quantile).toBeLessThanOrEqual(Math.min(0.016, bounds[bucket]!) + 1e-12);
    },
  );
  fc.assert(property, { numRuns: 200 });
});

describe('a scraped histogram', () => {
  it('has its bounds sorted and decreasing counts corrected, and requires a +Inf bucket', () => {
    const odd = histogram([
      [Infinity, 6],
      [2, 4],
      [1, 5],
    ]);
    expect(odd).toMatchObject({ bounds: [1, 2, Infinity], cumulative: [5, 5, 6] });
    expect(createHistogram(new Map([[1, 5]]), 0)).toBeNull();
    expect(
      observations(
        histogram([
          [NaN, 1],
          [1, NaN],
          [Infinity, 2],
        ]),
      ),
    ).toBe(2);
  });

  it('counts entirely as new when there is no previous scrape', () => expect(histogramSince(null, ten)).toBe(ten));

  it('yields the observations since the previous scrape', () => {
    const more = histogram(
      [
        [1, 6],
        [2, 12],
        [Infinity, 14],
      ],
      30,
    );
    expect(histogramSince(ten, more)).toEqual({ bounds: [1, 2, Infinity], cumulative: [1, 3, 4], sum: 30 });
  });

  it('counts entirely as new when the server restarted or its buckets changed', () => {
    const fewer = histogram([
      [1, 1],
      [2, 1],
      [Infinity, 1],
    ]);
    const others = histogram([
      [1, 6],
      [4, 12],
      [Infinity, 14],
    ]);
    expect(histogramSince(ten, fewer)).toBe(fewer);
    expect(histogramSince(ten, others)).toBe(others);
  });
});
