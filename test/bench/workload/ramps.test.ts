/** A ramp sends as many requests as a constant load at its average rate, whichever way it slopes. */
import { describe, expect, it } from 'vitest';
import { isDue } from '../../../src/bench/workload/shortened.ts';
import { readWorkload } from '../../../src/bench/workload/workload-file.ts';
import { describeLoad } from '../../../src/checks/suite/tested-loads.ts';

const s = await readWorkload('s');

describe.each([
  ['rising', 0, 200],
  ['falling', 200, 0],
])('a %s ramp between 0 and 200 requests per second', (_, fromPerSec, toPerSec) => {
  const arrival = { model: 'open', spacing: 'constant', fromPerSec, toPerSec } as const;
  const phase = { ...s.phases.at(-1)!, arrival, durationMs: 10_000 };

  it('is expected to send one operation in 1,000 within 10 s, but not one in 1,500', () => {
    const rare = { op: 'compact', keep: 0, weight: 1 } as const;
    const occurs = (oneIn: number) => isDue(rare, { ...phase, mix: [rare, { ...phase.mix[0]!, weight: oneIn - 1 }] });
    expect([occurs(1_000), occurs(1_500)]).toEqual([true, false]);
  });

  it('is reported by a suite as 100 requests per second', () => {
    const step = { name: 'load', workload: { ...s, phases: [phase] }, workloadFile: 'ramp.yaml', overrides: [] };
    expect(describeLoad([step]).at(-1)).toMatch(/\b100 requests per second/);
  });
});
