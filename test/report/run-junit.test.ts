/** Tests the JUnit report of a run, which CI systems read. A test case fails only if the server has failed. */
import { expect, it } from 'vitest';
import type { RunResult } from '../../src/bench/result/result.ts';
import { sideBySide } from '../../src/bench/result/side-by-side.ts';
import { decidingLoad } from '../../src/checks/decision/bad-moment.ts';
import { judgeRun } from '../../src/checks/verdicts/run-verdict.ts';
import { runJunit } from '../../src/report/junit.ts';
import { histogram, late, run, slow } from '../checks/run-cases.ts';
import { junitCases } from '../tools/junit.ts';
import { hostileResult } from '../tools/sample-report.ts';

const thresholds = { minRatePerSec: 90, maxLatencyMs: 500 };

function xmlOf(result: RunResult): string {
  const verdict = judgeRun(result);
  return runJunit(result, verdict, decidingLoad(result, verdict));
}

for (const { what, changes, rate, max, verdict } of [
  { what: 'passes', changes: {}, rate: 'pass', max: 'pass', verdict: 'pass' },
  { what: 'is too slow', changes: { phase: slow }, rate: 'pass', max: 'failure', verdict: 'failure' },
  {
    what: 'is invalid because the load generator was late',
    changes: { phase: late },
    rate: 'pass',
    max: 'skipped',
    verdict: 'error',
  },
  {
    what: 'misses its rate with a late load generator',
    changes: { phase: { ...late, completed: 3_000 } },
    ...{ rate: 'failure', max: 'skipped', verdict: 'failure' },
  },
])
  it(`the JUnit report of a run that ${what} marks the rate check "${rate}", the latency check "${max}" and the verdict "${verdict}"`, () => {
    expect(junitCases(xmlOf(run({ thresholds, ...changes })))).toEqual({
      's on etcd: rate': rate,
      's on etcd: latency-max': max,
      's: verdict': verdict,
    });
  });

it('the JUnit report repeats the values in the text of a failure, because some CI systems show nothing else', () => {
  const xml = xmlOf(run({ thresholds, phase: slow }));
  expect(xml).toContain('tests="3" failures="2" errors="0" skipped="0"');
  expect(xml).toContain('">900 ms; threshold: up to 500 ms (maxLatency)');
});

it('the JUnit report has the same test cases if the load was repeated automatically', () => {
  const [first, second] = [run({ thresholds, phase: late }), run({ thresholds })];
  const name = 'etcd, once more';
  const targets = [first.targets[0]!, { ...first.targets[0]!, name, confirms: 'etcd' }];
  const rounds = [...first.rounds, { ...second.rounds[0]!, target: name }];
  expect(junitCases(xmlOf({ ...first, targets, rounds }))).toEqual(junitCases(xmlOf(second)));
});

it.each([
  { afterMs: 20, verdict: 'failure' },
  { afterMs: 2, verdict: 'pass' },
])(
  'with --fail-if-worse, the JUnit report skips the thresholds, and its verdict is $verdict if latency goes from 2 ms to $afterMs ms',
  ({ afterMs, verdict }) => {
    const saved = (name: string, ms: number) => {
      const rounds = [1, 1.01, 0.99, 1.02, 0.98].map((factor, round) => {
        const latency = histogram(100, ms * factor);
        return { ...run({ phase: { latency, fromRelease: latency } }).rounds[0]!, round };
      });
      return { name, result: run({ thresholds: { maxP99Ms: 1 }, run: { rounds, roundsAsked: 5 } }) };
    };
    expect(junitCases(xmlOf(sideBySide([saved('old', 2), saved('new', afterMs)], 0.1)))).toEqual({
      's on old: latency-p99': 'skipped',
      's on new: latency-p99': 'skipped',
      's: verdict': verdict,
    });
  },
);

it('the JUnit report escapes markup in names', () => {
  const hostile = hostileResult();
  const xml = xmlOf({ ...hostile, workload: { ...hostile.workload, thresholds } });
  expect(xml).not.toMatch(/<script|<img|[^\P{Cc}\n]/u);
});
