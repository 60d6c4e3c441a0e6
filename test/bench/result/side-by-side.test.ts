/** Tests the comparison of saved runs. */
import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../../src/bench/result/result.ts';
import { summarizeRun } from '../../../src/bench/result/run-summary.ts';
import { sideBySide } from '../../../src/bench/result/side-by-side.ts';
import type { Phase, Workload } from '../../../src/bench/workload/workload.ts';
import { searchedNodes } from '../../tools/sample-comparisons.ts';
import { sampleResult } from '../../tools/sample-result.ts';
import { documentOf } from '../../tools/sample-report.ts';

it('the comparison of saved runs shows the targets of all runs, and notes that their rounds did not alternate', () => {
  const result = sampleResult('pass');
  const both = sideBySide([
    { name: 'old', result },
    { name: 'new', result },
  ]);
  const names = result.targets.map(({ name }) => name);
  const expected = ['old', 'new'].flatMap((run) => names.map((name) => (names.length === 1 ? run : `${run} ${name}`)));
  expect(both.targets.map(({ name }) => name)).toEqual(expected);
  expect(both.rounds.every(({ target }) => expected.includes(target))).toBe(true);
  expect(documentOf(both).recommendation!.notes![0]).toContain('took place at different times');
});

it("the comparison of saved runs states which run's thresholds apply if they differ", () => {
  const result = sampleResult('pass');
  const both = sideBySide([
    { name: 'old', result },
    { name: 'new', result: { ...result, workload: { ...result.workload, thresholds: { maxP99Ms: 1 } } } },
  ]);
  expect(documentOf(both).recommendation!.details[0]).toContain('the verdicts below use those of old');
});

it('the comparison of saved runs compares each target with the target of the same name in the other run', () => {
  const result = sampleResult('two-targets');
  const both = sideBySide([
    { name: 'old', result },
    { name: 'new', result },
  ]);
  const pairs = new Set(both.ratios.map(({ a, b }) => `${a} / ${b}`));
  expect([...pairs]).toEqual(result.targets.map(({ name }) => `old ${name} / new ${name}`));
});

it('the comparison of saved runs computes ratios from the displayed values, because the rounds of two runs are not paired', () => {
  const result = sampleResult('two-targets');
  const [target] = result.targets;
  const rounds = result.rounds.filter((round) => round.target === target!.name);
  const runOf = (name: string, completed: readonly number[]) => {
    const changed = rounds.map((round, at) => ({
      ...round,
      phases: round.phases.map((phase) => ({ ...phase, completed: completed[at]! })),
    }));
    return { name, result: { ...result, targets: [target!], rounds: changed } };
  };
  const both = sideBySide([runOf('old', [9_000, 18_110, 40_000]), runOf('new', [18_800, 18_900, 3_000])]);
  const [old, changed] = summarizeRun(both);
  for (const { metric, value, low, pairs } of both.ratios) {
    expect([low, pairs]).toEqual([null, undefined]);
    if (metric === 'achievedPerSec') expect(value).toBeCloseTo(old!.achievedPerSec! / changed!.achievedPerSec!, 10);
    if (metric === 'latencyMsP99')
      expect(value).toBeCloseTo(old!.latency.summary.p99! / changed!.latency.summary.p99!, 10);
  }
  expect(both.ratios[0]!.value).toBeCloseTo(Math.cbrt((9_000 * 18_110 * 40_000) / (18_800 * 18_900 * 3_000)), 10);
});

it('the comparison of saved runs accepts capacity searches that found different values, provided that they had the same goal', () => {
  const both = (a: RunResult, b: RunResult) =>
    sideBySide([
      { name: 'old', result: a },
      { name: 'new', result: b },
    ]);
  const found = searchedNodes(1_000);
  expect(documentOf(both(found, searchedNodes(2_000))).comparison).toMatch(
    /^new: sustains 2,000 nodes instead of 1,000 nodes/,
  );
  const search = found.search!;
  expect(() => both(found, { ...found, search: { ...search, goal: { ...search.goal, p99Ms: 5 } } })).toThrow('goal');
  expect(() => both(found, { ...found, overrides: ['--quick'] })).toThrow('flags: none and --quick');
  expect(() => both(found, { ...found, search: { ...search, parameter: undefined } })).toThrow(
    'search: nodes and rate',
  );
});

describe('two saved benchmark runs', () => {
  const result = sampleResult('pass');
  const { workload } = result;
  const both = (change: Partial<Workload>) =>
    sideBySide([
      { name: 'old', result },
      { name: 'new', result: { ...result, workload: { ...workload, ...change } } },
    ]);
  const phases = (change: (phase: Phase) => Partial<Phase>) => ({
    phases: workload.phases.map((phase) => ({ ...phase, ...change(phase) })),
  });
  const arrival = { model: 'open', spacing: 'constant', fromPerSec: 150, toPerSec: 1_000 } as const;

  it.each([
    { what: 'length', change: phases(() => ({ durationMs: 20_000 })) },
    { what: 'warm-up', change: phases(({ warmUp }) => (warmUp ? { arrival } : {})) },
    { what: 'seed', change: { seed: 9 } },
  ])('that differ in $what can be compared', ({ change }) => {
    expect(documentOf(both(change)).recommendation!.advice).toContain('instead of');
  });

  it.each([
    { change: { clients: 51 }, words: 'clients: 50 and 51' },
    { change: phases(() => ({ arrival })), words: 'rate: 150/s and 1,000/s' },
    { change: { values: { kind: 'fixed', bytes: 4096 } as const }, words: 'value size: 1 KiB and 4 KiB' },
  ])('that differ in $words cannot be compared, and the error says what to do', ({ change, words }) => {
    const message = `old and new cannot be compared: their workloads differ (${words})`;
    const remedy = expect.stringContaining('bench run s') as unknown;
    expect(() => both(change)).toThrow(expect.objectContaining({ message, remedy }) as Error);
  });

  it('with several phases can be compared only if the phases have equal durations', () => {
    const longer = (durationMs: number) => {
      const measured = workload.phases.find(({ warmUp }) => !warmUp)!;
      return { ...result, workload: { ...workload, phases: [measured, { ...measured, durationMs }] } };
    };
    const runs = [10_000, 20_000].map((ms) => ({ name: String(ms), result: longer(ms) }));
    expect(() => sideBySide(runs)).toThrow('phase duration: 10 s and 20 s');
  });
});
