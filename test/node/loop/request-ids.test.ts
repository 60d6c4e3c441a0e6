import { describe, expect, it } from 'vitest';
import { RequestIds } from '../../../src/node/loop/request-slab.ts';

const member = 0x8e9e05c52164694dn;

function idOf({ low, high }: RequestIds): bigint {
  return (BigInt(high) << 32n) | BigInt(low);
}

describe('a request ID', () => {
  it.each([
    { name: 'carries into the high 32 bits', start: 0x00_00ff_ffff_ff00, steps: 256, id: 0x694d_0100_0000_0000n },
    {
      name: 'wraps around, without changing the member ID bits',
      start: 2 ** 48 - 256,
      steps: 256,
      id: 0x694d_0000_0000_0000n,
    },
  ])('maps back to its position in the proposal queue when the counter $name', ({ start, steps, id }) => {
    const ids = new RequestIds(member, start);
    for (let i = 0; i < steps; i++) {
      ids.advance();
      expect(ids.positionOf({ low: ids.low, high: ids.high })).toBe(i);
    }
    expect(idOf(ids)).toBe(id);
  });

  it.each([
    { name: 'this member before a restart', other: new RequestIds(member, 1_000) },
    { name: 'another member', other: new RequestIds(member + 1n, 2_000) },
    { name: 'no member (the ID is zero)', other: { low: 0, high: 0 } },
  ])('has no queue position if it comes from $name', ({ other }) => {
    if (other instanceof RequestIds) other.advance();
    expect(new RequestIds(member, 2_000).positionOf(other)).toBe(-1);
  });
});
