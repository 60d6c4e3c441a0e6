/** The first screen of a search. */
import { expect, it } from 'vitest';
import type { Probe } from '../../src/bench/result/result.ts';
import { sizingOf, sizingSection } from '../../src/report/sizing.ts';
import { reportOf } from '../tools/sample-report.ts';
import { sampleResult } from '../tools/sample-result.ts';

function whole(value: number, holds: boolean): Probe {
  return { value, holds, confirms: true, ratePerSec: 100, achievedPerSec: 100, p99Ms: 20, errorFraction: 0 };
}

it.each([
  { probes: [whole(2300, true), whole(2500, false)], tone: 'pass', says: 'yes, with headroom: 2.3 times', red: 1 },
  {
    probes: [whole(800, true), whole(860, false)],
    tone: 'fail',
    says: 'no; the highest load sustained for 1 minute was 800 nodes',
    red: 1,
  },
  {
    probes: [{ ...whole(4000, true), confirms: undefined }, whole(4000, false), whole(3600, false)],
    tone: 'unsure',
    says: 'not sure',
    red: 2,
  },
])('is green only if the value that was asked about is carried: $says', ({ probes, tone, says, red }) => {
  const goal = { p99Ms: 100, errorFraction: 0.01, probeMs: 20_000 };
  const parameter = { name: 'nodes', value: 1000, unit: '1,000 <nodes>' };
  const input = reportOf({ ...sampleResult('pass'), search: { goal, parameter, probes } });
  const { text } = sizingSection(sizingOf(input)!, input);
  expect(text).toContain(`class="verdict ${tone}"`);
  expect(text).toContain(`<h1>1,000 nodes: ${says}`);
  expect(text).toContain('1,000 &lt;nodes&gt;');
  expect(text.match(/<tr class="is-fail"/g)).toHaveLength(red);
});
