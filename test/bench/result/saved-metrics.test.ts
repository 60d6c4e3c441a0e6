/** Exports a saved result as OpenMetrics text, which must have the same values as the result's summary. */
import { describe, expect, it } from 'vitest';
import { measuredPhases, summarizeRun } from '../../../src/bench/result/run-summary.ts';
import { savedMetrics } from '../../../src/bench/result/saved-metrics.ts';
import { histogramQuantile, observations, parseExposition } from '../../../src/metrics/exposition.ts';
import { sampleResult, scenarios } from '../../tools/sample-result.ts';

describe.each(scenarios)('the OpenMetrics export of the sample benchmark result named "%s"', (scenario) => {
  const result = sampleResult(scenario);
  const summaries = summarizeRun(result);

  it('has the request counts for each target', async () => {
    const metrics = withoutTimes(await savedMetrics(result, 'run-1'));
    for (const { target, completed, errors } of summaries) {
      const phases = result.rounds.filter((round) => round.target === target).flatMap(measuredPhases);
      const planned = phases.reduce((sum, phase) => sum + phase.planned, 0);
      expect(metrics.value('bench_run_info', { target, run: 'run-1', workload: result.workload.name })).toBe(1);
      expect(metrics.value('bench_requests_due_total', { target })).toBe(planned);
      expect(metrics.sum('bench_requests_total', { target })).toBe(completed);
      expect(metrics.sum('bench_request_errors_total', { target })).toBe(errors);
    }
  });

  it('has exact latency quantiles, and histogram buckets that agree with them', async () => {
    const metrics = withoutTimes(await savedMetrics(result, 'run-1'));
    for (const { target, latency } of summaries) {
      const p99 = latency.summary.p99! / 1e3;
      expect(metrics.value('bench_result_duration_seconds', { target, quantile: '0.99' })).toBeCloseTo(p99, 9);
      const histogram = metrics.histogram('bench_request_duration_seconds', { target })!;
      expect(observations(histogram)).toBe(latency.count);
      const bucket = histogram.bounds.findIndex((bound) => bound >= p99);
      const estimate = histogramQuantile(0.99, histogram)!;
      expect(estimate).toBeGreaterThanOrEqual(histogram.bounds[bucket - 1]!);
      expect(estimate).toBeLessThanOrEqual(histogram.bounds[bucket]!);
      expect(histogram.sum / latency.count / (latency.summary.mean! / 1e3)).toBeCloseTo(1, 2);
    }
  });

  it("has the run's name and end time on every sample", async () => {
    const lines = (await savedMetrics(result, 'run-1')).split('\n').filter((line) => !/^(#|$)/.test(line));
    const seconds = Date.parse(result.endedAt) / 1e3;
    expect(lines.filter((line) => !line.includes('run="run-1"') || !line.endsWith(` ${seconds}`))).toEqual([]);
  });
});

/** Times are seconds in OpenMetrics, which the parser of the older format does not take. */
function withoutTimes(text: string): ReturnType<typeof parseExposition> {
  return parseExposition(text.replace(/^([^#].*) \S+$/gm, '$1'));
}
