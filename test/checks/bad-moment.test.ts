/**
 * Tests the verdict for a load that missed its thresholds during only a few seconds (a "bad moment"), and was therefore
 * run a second time.
 */
import { expect, it } from 'vitest';
import { summarizeRun } from '../../src/bench/result/run-summary.ts';
import type { RunResult } from '../../src/bench/result/result.ts';
import { savedMetrics } from '../../src/bench/result/saved-metrics.ts';
import { badMoment, decidingLoad } from '../../src/checks/decision/bad-moment.ts';
import { jsonSummary } from '../../src/checks/verdicts/json-summary.ts';
import { decidingPart } from '../../src/checks/verdicts/run-verdict.ts';
import { during, late, runWith } from './cause-cases.ts';
import { histogram, run } from './run-cases.ts';
import { documentOf } from '../tools/sample-report.ts';

const thresholds = { maxLatencyMs: 500 };
const slow = histogram(6000, 2, 900);
const once = run({ thresholds, phase: { latency: slow, fromRelease: slow, service: slow } });
const stopped = run({ thresholds, phase: { latency: slow } });
const well = run({ thresholds });

function twice(first: RunResult, second: RunResult): RunResult {
  const [target] = first.targets;
  const name = `${target!.name}, once more`;
  return {
    ...first,
    targets: [target!, { ...second.targets[0]!, name, confirms: target!.name }],
    rounds: [...first.rounds, ...second.rounds.map((round) => ({ ...round, target: name }))],
  };
}

it('badMoment detects a failed load whose slow requests all fall within a few seconds', () => {
  const { rounds, workload } = once;
  const load = { rounds, workload, summary: summarizeRun(once)[0]! };
  expect(badMoment(load)).toEqual({ badSeconds: 2, allSeconds: 60 });
  const [phase] = rounds[0]!.phases;
  const buckets = phase!.timeline.buckets.map((bucket) => ({ ...bucket, maxMs: 900 }));
  const always = { ...phase!, timeline: { ...phase!.timeline, buckets } };
  expect(badMoment({ ...load, rounds: [{ ...rounds[0]!, phases: [always] }] })).toBeNull();
});

it('a brief slowdown is a PASS, without advice to buy hardware, if the repeat of the load passes', () => {
  const verdict = documentOf(twice(once, well));
  expect(verdict).toMatchObject({ verdict: 'PASS', exitCode: 0, targets: [{ verdict: 'FAIL' }, { verdict: 'PASS' }] });
  expect(verdict.cause).toMatch(/within 2 of 60 seconds; .* met all thresholds\. /);
  expect(JSON.stringify(verdict.targets[0])).not.toContain('SSD');
});

for (const { first, second, verdicts, p99s } of [
  { first: once, second: well, verdicts: ['PASS', 'FAIL'], p99s: [well, once] },
  { first: once, second: once, verdicts: ['FAIL', 'FAIL'], p99s: [once, once] },
]) {
  it(`after a failed load whose repeat is a ${verdicts[0]}, the JSON summary has one target, with the values of the repeat`, async () => {
    const result = twice(first, second);
    const { targets, otherLoad, ...summary } = jsonSummary(
      result,
      summarizeRun(result),
      documentOf(result),
      'results/x',
    );
    expect(summary).toMatchObject({ verdict: verdicts[0], rounds: 1, ratio: [] });
    const loads = [...targets, otherLoad!];
    expect(loads.map(({ verdict }) => verdict)).toEqual(verdicts);
    expect(new Set(loads.map(({ name }) => name))).toEqual(new Set([first.targets[0]!.name]));
    const [decided, other] = p99s.map((run) => summarizeRun(run)[0]!.latency.summary.max);
    expect(loads.map(({ latencyMs }) => latencyMs.max)).toEqual([decided, other]);
    const metrics = await savedMetrics(decidingPart(result), 'x');
    expect(metrics).not.toContain('once more');
  });
}

for (const { label, first, second, ...expected } of [
  {
    label: 'the load generator stalled in the first run, and the repeat fails',
    first: stopped,
    second: once,
    verdict: 'FAIL',
    exitCode: 1,
  },
  {
    label: 'the load generator stalled in the first run, and the repeat passes',
    first: stopped,
    second: well,
    verdict: 'PASS',
    exitCode: 0,
  },
  {
    label: 'the load generator stalled in both runs',
    first: stopped,
    second: stopped,
    verdict: 'INVALID',
    exitCode: 3,
  },
  {
    label: 'the first run failed, and the load generator stalled in the repeat',
    first: once,
    second: stopped,
    verdict: 'INVALID',
    exitCode: 3,
  },
]) {
  it(`when a load is repeated, the verdict is ${expected.verdict} if ${label}`, () => {
    const result = twice(first, second);
    expect(documentOf(result)).toMatchObject(expected);
    expect(decidingLoad(result, documentOf(result))).toBe(1);
  });
}

it('a brief slowdown is a FAIL if it recurs in the repeat', () => {
  expect(documentOf(twice(once, once))).toMatchObject({ verdict: 'FAIL', exitCode: 1 });
});

it('an interrupted repeat does not count as proof that the slowdown was transient', () => {
  const stalled = runWith({ late, member: during(8, 10)({ walFsyncP99Ms: 900 }) });
  const earlyEnd = { reason: 'interrupted', words: 'interrupted' } as const;
  for (const rounds of [[], [{ ...well.rounds[0]!, earlyEnd }]]) {
    const { verdict, comparison, targets } = documentOf({
      ...twice(stalled, { ...well, rounds }),
      interrupted: 'SIGINT',
    });
    expect(verdict).toBe('INTERRUPTED');
    expect(comparison).toMatch(/the repeat did not finish$/);
    expect(targets[0]!.causes[0]!.remedy).not.toContain('did not recur');
  }
});
