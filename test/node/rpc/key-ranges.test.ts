import { expect, it } from 'vitest';
import { compareBytes } from '../../../src/base/bytes.ts';
import { createRandom } from '../../../src/base/random.ts';
import { type KeyRange, KeyRanges } from '../../../src/node/rpc/watch/key-ranges.ts';

it('a lookup in a set of key ranges finds exactly the ranges that contain a key, while ranges are added and removed', () => {
  const random = createRandom(7);
  const keyOf = (): Uint8Array => Uint8Array.from({ length: 1 + random.below(2) }, () => random.below(6));
  const tree = new KeyRanges();
  const all: KeyRange[] = [];
  let sum = 0;
  for (let step = 0; step < 20_000; step++) {
    if (random.below(3) > 0 || all.length === 0) {
      const range = { first: keyOf(), end: random.below(10) === 0 ? null : keyOf() };
      tree.add(range);
      all.push(range);
    } else tree.remove(all.splice(random.below(all.length), 1)[0]!);
    if (all.length > 200) for (const range of all.splice(0, 150)) tree.remove(range);
    const key = keyOf();
    const expected = all.filter(({ first, end }) => {
      return compareBytes(first, key) <= 0 && (end === null || compareBytes(key, end) < 0);
    });
    const got: KeyRange[] = [];
    tree.find(key, (range) => got.push(range));
    const found = new Set(got);
    const hasAll = expected.every((range) => found.has(range));
    expect([got.length, found.size, hasAll]).toEqual([expected.length, expected.length, true]);
    sum += got.length;
  }
  expect(sum).toBeGreaterThan(20_000);
});
