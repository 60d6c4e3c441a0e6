/** Tests how the servers' CPU time during a phase is computed. */
import { expect, it } from 'vitest';
import { cpuSecondsBetween } from '../../../src/bench/experiment/round-watch.ts';

for (const { what, begins, ends, seconds } of [
  { what: 'if all three kept running', begins: [1, 1, 1], ends: [5, 6, 7], seconds: 15 },
  {
    what: 'if one restarted, even though the sum of the counters rose',
    begins: [1, 1, 1],
    ends: [5, 6, 0.5],
    seconds: null,
  },
  { what: 'if one is down at the end', begins: [1, 1], ends: [5, null], seconds: null },
  { what: 'if no member is known', begins: [], ends: [], seconds: null },
]) {
  it(`the CPU time that the members used in a benchmark round is ${seconds === null ? 'unknown' : 'the sum of their counter increases'} ${what}`, () => {
    expect(cpuSecondsBetween(begins, ends)).toBe(seconds);
  });
}
