import { describe, expect, it } from 'vitest';
import { LatencyRecorder } from '../../src/bench/measure/histogram.ts';
import type { EncodedHistogram } from '../../src/bench/result/result.ts';
import { summarizeRun, type TargetSummary } from '../../src/bench/result/run-summary.ts';
import { parseWorkload } from '../../src/bench/workload/workload-file.ts';
import { judgeThresholds } from '../../src/checks/run/thresholds.ts';
import { jsonSummary } from '../../src/checks/verdicts/json-summary.ts';
import type { Thresholds } from '../../src/bench/workload/workload.ts';
import { renderHtml } from '../../src/report/html.ts';
import { documentOf, reportOf } from '../tools/sample-report.ts';
import { sampleResult } from '../tools/sample-result.ts';
import { renderText } from '../tools/sample-report.ts';

/** A hundred requests of `ms`, and a slow one, so that no percentile below the maximum is cut to it. */
function latencies(ms: number): EncodedHistogram {
  const recorder = new LatencyRecorder();
  for (let i = 0; i < 100; i++) recorder.record(ms * 1e3);
  recorder.record(9e6);
  const encoded = recorder.encode();
  recorder.free();
  return encoded;
}

function summary(changes: Partial<TargetSummary>): TargetSummary {
  return { ...summarizeRun(sampleResult('pass'))[0]!, ...changes };
}

for (const { ms, holds, evidence } of [
  { ms: 50, holds: true, evidence: '50 ms' },
  { ms: 50.04, holds: false, evidence: '50.05 ms' },
]) {
  it(`a median latency of ${ms} ms ${holds ? 'meets' : 'misses'} a threshold of 50 ms`, () => {
    const latency = latencies(ms);
    const [outcome] = judgeThresholds({ maxP50Ms: 50 }, summary({ latency, fromRelease: latency }));
    expect(outcome).toMatchObject({ holds, finding: { evidence } });
  });
}

it('an error rate just above its threshold is printed with enough digits to differ from the threshold', () => {
  const [outcome] = judgeThresholds({ maxErrorFraction: 0.01 }, summary({ errors: 1040, errorFraction: 0.0104 }));
  expect(outcome).toMatchObject({ holds: false, finding: { evidence: '1,040, 1.04 %' } });
});

it('a rate just below its threshold is printed with enough digits to differ from the threshold', () => {
  const [outcome] = judgeThresholds({ minRatePerSec: 450 }, summary({ achievedPerSec: 449.99 }));
  expect(outcome).toMatchObject({ holds: false, finding: { evidence: '449.99/s' } });
});

for (const { holds, ...rates } of [
  { offeredPerSec: 280, achievedPerSec: 278, holds: true },
  { offeredPerSec: 280, achievedPerSec: 252, holds: false },
  { offeredPerSec: 280, achievedPerSec: 50, holds: false },
]) {
  it(`achieving ${rates.achievedPerSec}/s of the offered ${rates.offeredPerSec}/s ${holds ? 'meets' : 'misses'} a minimum rate of 90 percent in a workload with two phases`, () => {
    // As when a count ends the second phase after half a second, which the file's durations do not show.
    const text = `clients: 1
phases:
  - { name: a, duration: 2s, arrival: { model: open, rate: 100 } }
  - { name: b, duration: 60s, count: 500, arrival: { model: open, rate: 1000 } }
thresholds: { minRate: 90% }`;
    const [outcome] = judgeThresholds(parseWorkload(text, 'w').thresholds, summary(rates));
    expect(outcome).toMatchObject({ holds, finding: { figure: { limit: 252 } } });
  });
}

describe('the note that a PASS has little headroom', () => {
  const result = sampleResult('pass'); // a p99 of 7.63 ms at 150/s
  const withLimits = (thresholds: Thresholds) => ({ ...result, workload: { ...result.workload, thresholds } });

  for (const { thresholds, words } of [
    { thresholds: { maxP99Ms: 8 }, words: 'p99 was 7.63 ms, against a limit of 8 ms' },
    { thresholds: { minRatePerSec: 140 }, words: null },
    { thresholds: { minRateFraction: 0.99 }, words: null },
    { thresholds: { maxP99Ms: 9 }, words: null },
  ]) {
    it(`${words === null ? 'is omitted' : 'appears'} for a p99 of 7.63 ms at 150/s with the thresholds ${JSON.stringify(thresholds)}`, () => {
      const input = reportOf(withLimits(thresholds));
      const { verdict, meaning, cause } = documentOf(input.result);
      expect({ verdict, isClose: meaning.endsWith(', with little headroom') }).toEqual({
        verdict: 'PASS',
        isClose: words !== null,
      });
      const { cause: inJson } = jsonSummary(input.result, input.summaries, documentOf(input.result), '');
      const places = [cause, inJson, renderText(input, { width: 1000 }), renderHtml(input).replaceAll('\u00a0', ' ')];
      for (const place of places) {
        if (words === null) expect(place).not.toMatch(/little headroom/i);
        else expect(place).toMatch(new RegExp(`little headroom: ${words}`, 'i'));
      }
    });
  }

  it('comes with a line for the limit in the latency chart', () => {
    const [, picture = ''] = renderHtml(reportOf(withLimits({ maxP99Ms: 8 }))).split('<h3>Latency</h3>');
    expect(picture.split('</figure>')[0]).toContain('p99 limit 8 ms');
  });

  it('also appears for the highest rate that a capacity search found', () => {
    const search = { goal: { p99Ms: 8, errorFraction: 0, probeMs: 1 }, probes: [] };
    const { recommendation } = reportOf({ ...withLimits({ maxP99Ms: 8 }), search }).verdict;
    expect(recommendation!.details[0]).toBe(
      'little headroom (p99 was 7.63 ms, against a limit of 8 ms): plan for half of this rate',
    );
  });
});
