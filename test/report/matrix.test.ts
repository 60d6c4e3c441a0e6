import { expect, it } from 'vitest';
import type { RunResult } from '../../src/bench/result/result.ts';
import { renderHtml } from '../../src/report/html.ts';
import { renderText, reportOf } from '../tools/sample-report.ts';
import { comparison } from '../tools/simulated-runs.ts';

/** The twelve loads of `read-write` on two targets. `factors` are the speedups in two rounds. */
function matrix(factors: readonly number[]): RunResult {
  const sides = Object.entries({ old: [1, 1], new: factors }).map(([target, rates]) => {
    const result = comparison('read-write', Array<readonly number[]>(12).fill(rates));
    const targets = result.targets.map((each) => {
      const name = `${each.name} on ${target}`;
      return { ...each, name, variant: { ...each.variant!, name, cell: { load: each.name, target } } };
    });
    return {
      ...result,
      targets,
      rounds: result.rounds.map((each) => ({ ...each, target: `${each.target} on ${target}` })),
    };
  });
  return {
    ...sides[0]!,
    ratios: [],
    targets: sides.flatMap((each) => each.targets),
    rounds: sides.flatMap((each) => each.rounds),
  };
}

it.each([
  { factors: [0.75, 1.7], says: 'Not sure yet whether old and new differ: 12 of 12 loads need more --rounds' },
  { factors: [0.999, 1.001], says: 'old and new differ by at most 10 % under 12 loads' },
])(
  'if two targets are compared under 12 loads, with speedups of $factors in two rounds, the verdict says $says',
  ({ factors, says }) => {
    expect(reportOf(matrix(factors)).verdict.meaning).toContain(says);
  },
);

it('the report of two targets under a matrix of loads shows the settings and the confidence interval of each load', () => {
  const report = reportOf(matrix([0.75, 1.7]));
  expect(renderText(report)).toMatch(/values.size +clients +reads .* interval\n +256B +32 +0.125 /);
  expect(renderHtml(report)).toMatch(/<td[^>]*>values.size=16KiB, +clients=512, +reads=8 on new</);
});
