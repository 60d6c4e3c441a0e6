/** Tests the first screen of the report of a search. */
import { describe, expect, it } from 'vitest';
import type { Probe } from '../../src/bench/result/result.ts';
import { searchChart } from '../../src/report/charts/search-chart.ts';
import { sizingOf, sizingSection, trialsSection } from '../../src/report/sizing.ts';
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
])('the sizing report for 1,000 nodes has a $tone banner when its result is $says', ({ probes, tone, says, red }) => {
  const goal = { p99Ms: 100, errorFraction: 0.01, probeMs: 20_000 };
  const parameter = { name: 'nodes', value: 1000, unit: '1,000 <nodes>' };
  const input = reportOf({ ...sampleResult('pass'), search: { goal, parameter, probes } });
  const { text } = sizingSection(sizingOf(input)!, input);
  expect(text).toContain(`class="verdict ${tone}"`);
  expect(text).toContain(`<h1>1,000 nodes: ${says}`);
  expect(text).toContain('1,000 &lt;nodes&gt;');
  expect(text.match(/<tr class="is-fail"/g)).toHaveLength(red);
});

describe('a rate search that passed at one rate and failed at two', () => {
  const at = (ratePerSec: number, holds: boolean): Probe => ({ ...whole(0, holds), value: undefined, ratePerSec });
  const probes = [{ ...at(400, false), confirms: undefined }, at(200, false), at(150, true)];
  const search = { goal: { p99Ms: 30, errorFraction: 0.001, probeMs: 5_000 }, probes };
  const input = reportOf({ ...sampleResult('pass'), search });

  it('is not green, and names the failed rate and the goal', () => {
    const [banner, rest] = sizingSection(sizingOf(input)!, input).text.split('</section>');
    expect(banner).toContain('class="verdict unsure"');
    expect(banner).toContain('MEASURED');
    expect(banner).toContain('failed at 200/s');
    expect(rest).toMatch(/at most 30\sms/);
  });

  it('marks each failed rate in the chart and in the table', () => {
    const [wide] = searchChart(search)!.text.split('</svg>');
    expect(wide!.match(/fill="var\(--(?:pass|fail)/g)?.map((fill) => fill.slice(-4))).toEqual(['fail', 'fail', 'pass']);
    expect(trialsSection(input)!.text.match(/(?<=is-)(?:pass|fail)/g)).toEqual(['fail', 'fail', 'pass']);
  });
});
