import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { mixSeed } from '../../../src/base/random.ts';
import { KeySource, pickBytes } from '../../../src/bench/plan/keys-and-values.ts';
import type { KeySpace, SizeSpec } from '../../../src/bench/workload/workload.ts';

const numbered: KeySpace = { sizeBytes: { kind: 'fixed', bytes: 16 }, count: 1000, order: 'uniform', zipfTheta: 0.99 };
const seeds = { seed: 5, spaceSeed: 6 };
const prefix = utf8('/p/');

function keyOf(source: KeySource, index: number, sub = 0): string {
  const target = new Uint8Array(source.bytesMax);
  return utf8Text(target.subarray(0, source.write(target, 0, source.numberOf(index, sub))));
}

describe('the numbered keys of a workload', () => {
  it.each([
    { order: 'sequential' as const, numbers: [0, 1, 2, 999, 0] },
    { order: 'uniform' as const, numbers: null },
    { order: 'zipfian' as const, numbers: null },
  ])('in $order order have numbers that are in range and reproducible', ({ order, numbers }) => {
    const source = new KeySource({ ...numbered, order }, prefix, seeds);
    const again = new KeySource({ ...numbered, order }, prefix, seeds);
    fc.assert(
      fc.property(fc.nat(), fc.nat(127), (index, sub) => {
        const number = source.numberOf(index, sub);
        expect(number).toBe(again.numberOf(index, sub));
        expect(number).toBeGreaterThanOrEqual(0);
        expect(number).toBeLessThan(1000);
      }),
    );
    if (numbers !== null) expect([0, 1, 2, 999, 1000].map((i) => source.numberOf(i, 0))).toEqual(numbers);
  });

  it('contain the prefix and the number, are printable, and depend only on the number', () => {
    const uniform = new KeySource(numbered, prefix, { seed: 5, spaceSeed: 6 });
    const sequential = new KeySource({ ...numbered, order: 'sequential' }, prefix, { seed: 77, spaceSeed: 6 });
    for (let index = 0; index < 500; index++) {
      const number = uniform.numberOf(index, 0);
      const key = keyOf(uniform, index);
      expect(key).toMatch(/^\/p\/[0-9]{8}[0-o]{8}$/);
      expect(Number(key.slice(3, 11))).toBe(number);
      expect(key).toBe(keyOf(sequential, number));
    }
  });

  it('are all distinct, even when their sizes vary', () => {
    const sized = {
      ...numbered,
      sizeBytes: { kind: 'uniform', minBytes: 3, maxBytes: 40 },
      order: 'sequential',
    } as const;
    const source = new KeySource(sized, prefix, seeds);
    const keys = Array.from({ length: 1000 }, (_, i) => keyOf(source, i));
    expect(new Set(keys).size).toBe(1000);
    expect(new Set(keys.map((key) => key.length)).size).toBe(38);
    keys.forEach((key, i) => expect(key.length).toBe(source.bytesOf(i)));
  });

  it('are distinct within one transaction', () => {
    fc.assert(
      fc.property(
        fc.constantFrom('sequential' as const, 'uniform' as const, 'zipfian' as const),
        fc.nat(),
        (order, i) => {
          const source = new KeySource({ ...numbered, count: 128, order }, prefix, seeds);
          expect(new Set(Array.from({ length: 128 }, (_, sub) => source.numberOf(i, sub))).size).toBe(128);
        },
      ),
      { numRuns: 50 },
    );
  });

  it('in uniform order are chosen equally often', () => {
    const source = new KeySource({ ...numbered, count: 10 }, prefix, seeds);
    const counts = new Array<number>(10).fill(0);
    for (let i = 0; i < 100_000; i++) counts[source.numberOf(i, 0)]!++;
    for (const count of counts) expect(count / 10_000).toBeCloseTo(1, 1);
  });
});

describe('the random keys of a workload', () => {
  const random: KeySpace = { ...numbered, sizeBytes: { kind: 'fixed', bytes: 12 }, count: null };

  it('are distinct for every request and for every key of a transaction', () => {
    const source = new KeySource(random, prefix, seeds);
    const keys = new Set<string>();
    for (let i = 0; i < 100_000; i++) keys.add(keyOf(source, i));
    for (let sub = 1; sub < 100; sub++) for (let i = 0; i < 100; i++) keys.add(keyOf(source, i, sub));
    expect(keys.size).toBe(109_900);
  });

  it('are printable, and change with the seed', () => {
    const key = keyOf(new KeySource(random, prefix, seeds), 3);
    expect(key).toMatch(/^\/p\/[0-o]{12}$/);
    expect(keyOf(new KeySource(random, prefix, { ...seeds, seed: 8 }), 3)).not.toBe(key);
  });
});

it('sizes that are specified as percentiles are drawn with those percentiles', () => {
  const points = [
    { share: 0.5, bytes: 4000 },
    { share: 0.99, bytes: 20_000 },
  ];
  const size: SizeSpec = { kind: 'percentiles', minBytes: 100, points, maxBytes: 64_000 };
  const sorted = Array.from({ length: 10_000 }, (_, i) => pickBytes(size, mixSeed(1, i))).toSorted((a, b) => a - b);
  for (const { share, bytes } of points) expect(sorted[share * 10_000]! / bytes).toBeCloseTo(1, 1);
  expect([sorted[0]! >= 100, sorted[9999]! <= 64_000, sorted[9999]! > 40_000]).toEqual([true, true, true]);
});
