/** After a comparison, the best variant is confirmed in a longer run. If it fails, the next best one is. */
import { expect, it } from 'vitest';
import type { ExperimentOutcome } from '../../src/bench/experiment/experiment.ts';
import { confirmed } from '../../src/library/run/confirm.ts';
import { confirmationRound, election, quiet, stallsOf, sweepOf } from '../tools/compared-timeouts.ts';

const { targets, rounds, roundsAsked } = sweepOf([{ timeoutMs: 500 }, { timeoutMs: 1_000 }, { timeoutMs: 2_000 }]);

it.each([
  { what: 'the defaults', slices: [], runs: { '1000 ms': 5 } },
  { what: 'a longer timeout once the defaults fail', slices: [quiet, election], runs: { '1000 ms': 2, '2000 ms': 5 } },
  {
    what: 'nothing more once all timeouts have failed',
    slices: [election, quiet, election],
    runs: { '1000 ms': 1, '2000 ms': 2 },
  },
  { what: 'a shorter timeout that a bundle justifies', stalls: stallsOf(), slices: [], runs: { '500 ms': 5 } },
  {
    what: 'the defaults once the shorter timeout fails',
    stalls: stallsOf(),
    slices: [election],
    runs: { '500 ms': 1, '1000 ms': 5 },
  },
])('the confirmation runs of the timeouts experiment test $what', async ({ stalls, slices, runs }) => {
  const left = [...slices];
  const outcome = await confirmed(
    { targets, rounds, failure: null },
    {
      lengthMs: 600_000,
      variants: targets.flatMap(({ variant }) => variant ?? []),
      roundsAsked,
      stalls,
      measure: async ({ name, workload }): Promise<ExperimentOutcome> => {
        expect(workload.events).toEqual([]);
        expect(workload.phases.at(-1)!.durationMs).toBe(120_000);
        const round = confirmationRound(name, 120_000, left.shift() ?? quiet);
        return { targets: [{ ...targets[0]!, name }], rounds: [round], failure: null };
      },
    },
  );
  const counted = outcome.targets
    .slice(targets.length)
    .map(({ name, confirms }) => [confirms, outcome.rounds.filter(({ target }) => target === name).length]);
  expect(counted).toEqual(Object.entries(runs));
});
