import fc from 'fast-check';
import { expect, it } from 'vitest';
import { indexRangeDeletions } from '../../src/salvage/range-deletions.ts';

const keys = fc.string({ unit: fc.constantFrom('\0', 'a', 'b', '\xff'), minLength: 1, maxLength: 3 });

it('in salvage, the index of DeleteRange requests finds the same deletion for a key as a linear search', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(keys, keys)), keys, (ranges, wanted) => {
      const deletions = ranges.map(([key, rangeEnd], i) => ({ index: i + 1, key, rangeEnd }));
      const last = deletions.findLast(({ key, rangeEnd }) => wanted >= key && (rangeEnd === '\0' || wanted < rangeEnd));
      expect(indexRangeDeletions(deletions)(wanted)).toBe(last?.index ?? 0);
    }),
    { numRuns: 1_000 },
  );
});
