import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  decodeHistogram,
  highestUs,
  LatencyRecorder,
  lowestEquivalentMs,
  mergeHistograms,
} from '../../../src/bench/measure/histogram.ts';
import type { EncodedHistogram } from '../../../src/bench/result/result.ts';
import { cases } from '../../tools/cases.ts';

function recorded(valuesUs: readonly number[]): EncodedHistogram {
  const recorder = new LatencyRecorder();
  for (const value of valuesUs) recorder.record(value);
  const encoded = recorder.encode();
  recorder.free();
  return encoded;
}

const values = fc.array(fc.integer({ min: 1, max: highestUs }), { maxLength: 200 });

describe('LatencyRecorder', () => {
  it('has no summary when nothing was recorded', () => {
    const empty = recorded([]);
    expect(empty.count).toBe(0);
    expect(Object.values(empty.summary)).toEqual([null, null, null, null, null, null, null]);
  });

  for (const { values, maxMs, clamped } of [
    { values: [0.2], maxMs: 0.001, clamped: 1 },
    { values: [-5], maxMs: 0.001, clamped: 1 },
    { values: [1], maxMs: 0.001, clamped: 0 },
    { values: [1499.6], maxMs: 1.5, clamped: 0 },
    { values: [90_000_000], maxMs: 90_000, clamped: 0 },
    { values: [highestUs], maxMs: highestUs / 1e3, clamped: 0 },
    { values: [highestUs + 1, 2 * highestUs], maxMs: (2 * highestUs) / 1e3, clamped: 2 },
  ]) {
    it(`given ${values.join(' and ')} µs, reports a maximum of ${maxMs} ms and counts ${clamped} value(s) as outside its range`, () => {
      const encoded = recorded(values);
      expect(encoded.count).toBe(values.length);
      expect(encoded.summary.max).toBe(maxMs);
      expect(encoded.clamped).toBe(clamped);
    });
  }

  it('reports a percentile beyond its range as the maximum, so that no threshold passes by accident', () => {
    const minute = 60_000_000;
    const { summary } = mergeHistograms([recorded([minute, minute, 2 * highestUs]), recorded([3 * highestUs])]);
    expect(summary).toMatchObject({
      p90: (3 * highestUs) / 1e3,
      p99: (3 * highestUs) / 1e3,
      max: (3 * highestUs) / 1e3,
    });
    expect(summary.p50).toBeLessThan(60_100);
  });

  it('is accurate to 0.1 % for every reported percentile and for the mean', () => {
    fc.assert(
      fc.property(fc.array(fc.integer({ min: 1, max: highestUs }), { minLength: 1, maxLength: 300 }), (us) => {
        const sorted = us.toSorted((a, b) => a - b);
        const { summary } = recorded(us);
        for (const [key, share] of [
          ['p50', 0.5],
          ['p90', 0.9],
          ['p99', 0.99],
          ['p999', 0.999],
        ] as const) {
          const truthMs = sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)]! / 1e3;
          expect(Math.abs(summary[key]! - truthMs)).toBeLessThanOrEqual(truthMs * 0.001 + 1e-9);
        }
        expect(summary.max).toBe(sorted.at(-1)! / 1e3);
        const meanMs = us.reduce((sum, value) => sum + value / 1e3, 0) / us.length;
        const stddevMs = Math.sqrt(us.reduce((sum, value) => sum + (value / 1e3 - meanMs) ** 2, 0) / us.length);
        expect(Math.abs(summary.mean! - meanMs)).toBeLessThanOrEqual(meanMs * 0.001);
        expect(Math.abs(summary.stddev! - stddevMs)).toBeLessThanOrEqual(stddevMs * 0.02 + meanMs * 0.001);
      }),
      { numRuns: cases(15, 60) },
    );
  });
});

it('lowestEquivalentMs agrees with the HDR histogram library', () => {
  fc.assert(
    fc.property(fc.integer({ min: 1, max: highestUs }), (us) => {
      expect(lowestEquivalentMs(us / 1e3)).toBe(decodeHistogram(recorded([us])).minNonZeroValue / 1e3);
    }),
  );
});

describe('mergeHistograms', () => {
  it('gives the same result as recording all values in one histogram', () => {
    fc.assert(
      fc.property(values, values, values, (a, b, c) => {
        const merged = mergeHistograms([recorded(a), recorded(b), recorded(c)]);
        const whole = recorded([...a, ...b, ...c]);
        expect(merged.count).toBe(whole.count);
        for (const key of ['p50', 'p90', 'p99', 'p999', 'max', 'mean', 'stddev'] as const) {
          if (whole.summary[key] === null) expect(merged.summary[key]).toBeNull();
          else expect(merged.summary[key]).toBeCloseTo(whole.summary[key], 6);
        }
      }),
      { numRuns: cases(8, 40) },
    );
  });

  it('returns a single histogram unchanged, and an empty histogram for no input', () => {
    const one = recorded([5, 6]);
    expect(mergeHistograms([one])).toBe(one);
    expect(mergeHistograms([]).count).toBe(0);
  });
});

describe('decodeHistogram', () => {
  const whole = recorded([1, 2, 3]);
  it.each([
    { what: 'not base64', base64: '%%%' },
    { what: 'empty', base64: '' },
    { what: 'truncated', base64: whole.base64.slice(0, 40) },
    { what: 'in another format', base64: Buffer.from('a histogram, honestly').toString('base64') },
    { what: 'far too long', base64: 'A'.repeat(2_000_000) },
  ])('rejects input that is $what with BROKEN_HISTOGRAM', ({ base64 }) => {
    expect(() => decodeHistogram({ ...whole, base64 })).toThrowError(
      expect.objectContaining({ name: 'Failure', code: 'BROKEN_HISTOGRAM' }) as Error,
    );
  });
});
