/** Tests when the throughput of a load counts as steady again. */
import { expect, it } from 'vitest';
import { isSteady } from '../../../src/bench/experiment/stability.ts';

/** Four rates of each second. */
const seconds = (...rates: readonly number[]) => rates.flatMap((rate) => [rate - 1, rate + 1, rate, rate]);

for (const { what, rates, steady } of [
  { what: 'a constant rate', rates: seconds(300, 300, 300), steady: true },
  { what: 'a rate that varies slightly', rates: seconds(300, 280, 330), steady: true },
  { what: 'a low rate that varies by one response', rates: seconds(4, 5, 3), steady: true },
  { what: 'an outage', rates: seconds(300, 40, 300), steady: false },
  { what: 'a burst of delayed responses', rates: seconds(300, 900, 300), steady: false },
  { what: 'a period without responses', rates: Array<number>(12).fill(0), steady: false },
  { what: 'a period that is too short', rates: seconds(300, 300), steady: false },
]) {
  it(`throughput ${steady ? 'counts' : 'does not count'} as steady for ${what}`, () =>
    expect(isSteady(rates)).toBe(steady));
}
