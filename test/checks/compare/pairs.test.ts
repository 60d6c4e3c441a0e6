/**
 * Tests the decision rule of `--fail-if-worse` on simulated pairs of rounds. The rule is evaluated after every pair,
 * and this repeated testing must not raise its error rate.
 */
import { describe, expect, it } from 'vitest';
import { createRandom, type Random } from '../../../src/base/random.ts';
import { pairsToTell, ratioSoFar } from '../../../src/bench/measure/always-valid.ts';
import { pairedRatio } from '../../../src/bench/measure/statistics.ts';
import { outcomeOf, type Paired } from '../../../src/checks/compare/pairs.ts';
import type { Outcome } from '../../../src/checks/verdict.ts';
import { sampleResult } from '../../tools/sample-result.ts';

const gates = {
  rate: { pairs: [], workload: sampleResult('closed').workload, worseMax: 0.1 },
  p99: { pairs: [], workload: sampleResult('pass').workload, worseMax: 0.1 },
} satisfies Record<string, Paired>;

function normal(random: Random): number {
  return Math.sqrt(-2 * Math.log(1 - random.float())) * Math.cos(2 * Math.PI * random.float());
}

type Rule = (ratios: readonly number[]) => Outcome;

/** How 1,000 comparisons end. */
function count(rule: Rule, ratio: number, noise: number, pairsMax: number): Record<Outcome, number> {
  const random = createRandom(1);
  const ends = { worse: 0, same: 0, better: 0, unclear: 0 };
  for (let comparison = 0; comparison < 1_000; comparison++) {
    const ratios: number[] = [];
    let outcome: Outcome = 'unclear';
    while (outcome === 'unclear' && ratios.length < pairsMax) {
      ratios.push(ratio * Math.exp(noise * normal(random)));
      outcome = rule(ratios);
    }
    ends[outcome]++;
  }
  return ends;
}

const ruleOf =
  (figure: keyof typeof gates): Rule =>
  (ratios) =>
    outcomeOf(ratioSoFar(ratios), gates[figure]);

describe('in 1,000 simulated comparisons with --fail-if-worse 10 %', () => {
  it.each([
    { figure: 'rate', ratio: 0.9, noise: 0.15 },
    { figure: 'rate', ratio: 0.9, noise: 0.02 },
    { figure: 'p99', ratio: 1.1, noise: 0.43 },
  ] as const)(
    'a regression of exactly 10 percent in $figure is called worse in at most 1 of 100 comparisons, at a relative noise of $noise',
    ({ figure, ratio, noise }) => {
      const { worse, same, better } = count(ruleOf(figure), ratio, noise, 60);
      expect(worse).toBeLessThanOrEqual(10);
      expect(same + better).toBeLessThanOrEqual(10);
    },
  );

  it('a plain 95 % confidence interval, checked after each pair of rounds, would call a regression of exactly 10 % worse in more than 1 of 10', () => {
    const repeated: Rule = (ratios) =>
      (pairedRatio(ratios.map((r) => [r, 1]))?.high ?? 1) < 0.9 ? 'worse' : 'unclear';
    expect(count(repeated, 0.9, 0.15, 45).worse).toBeGreaterThan(100);
  });

  it.each([
    { figure: 'rate', ratio: 0.8 },
    { figure: 'p99', ratio: 1 / 0.8 },
  ] as const)(
    'a slowdown of 20 percent, measured by $figure, is detected within 45 pairs of rounds in 95 of 100 comparisons, at a relative noise of 0.15',
    ({ figure, ratio }) => {
      expect(count(ruleOf(figure), ratio, 0.15, 45).worse).toBeGreaterThanOrEqual(950);
    },
  );

  it('equal servers are never called worse, and hardly ever better', () => {
    const { worse, better, same } = count(ruleOf('p99'), 1, 0.13, 55);
    expect(worse).toBe(0);
    expect(better).toBeLessThanOrEqual(10);
    expect(same).toBeGreaterThan(900);
  });

  it('a server that is twice as fast is always called better', () => {
    expect(count(ruleOf('rate'), 2, 0.15, 45).better).toBe(1_000);
  });

  it('a slowdown of 20 % is mostly inconclusive at a relative noise of 0.6', () => {
    expect(count(ruleOf('rate'), 0.8, 0.6, 45)).toSatisfy(({ unclear }: Record<Outcome, number>) => unclear > 900);
  });
});

it('pairsToTell estimates how many pairs of rounds are needed for a conclusive result', () => {
  const ratios = (pairs: number): number[] => Array.from({ length: pairs }, (_, i) => 0.8 * (i % 2 ? 1.3 : 1 / 1.3));
  const needed = pairsToTell(ratioSoFar(ratios(20))!, 0.9, 1_000)!;
  expect([Math.round(needed * 0.4) * 2, needed + (needed % 2)].map((pairs) => ruleOf('rate')(ratios(pairs)))).toEqual([
    'unclear',
    'worse',
  ]);
  expect(pairsToTell(ratioSoFar(ratios(20))!, 0.8, 1_000)).toBeNull();
});
