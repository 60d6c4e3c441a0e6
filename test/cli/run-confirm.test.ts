/** After a comparison, the best variant is confirmed in a longer run. If it fails, the next best one is. */
import { expect, it } from 'vitest';
import type { ExperimentOutcome } from '../../src/bench/experiment/experiment.ts';
import { confirmed } from '../../src/library/run/confirm.ts';
import { confirmationRound, election, quiet, stallsOf, sweepOf } from '../tools/compared-timeouts.ts';

const { targets, rounds, roundsAsked } = sweepOf([{ timeoutMs: 500 }, { timeoutMs: 1_000 }, { timeoutMs: 2_000 }]);

it.each([
  { what: 'the default timeout', slices: [], runs: { '1000 ms': 5 } },
  {
    what: 'a longer timeout once the default causes an election',
    slices: [quiet, election],
    runs: { '1000 ms': 2, '2000 ms': 5 },
  },
  {
    what: 'no further timeout once all have caused elections',
    slices: [election, quiet, election],
    runs: { '1000 ms': 1, '2000 ms': 2 },
  },
  {
    what: 'a shorter timeout if the stalls in a bundle allow it',
    stalls: stallsOf(),
    slices: [],
    runs: { '500 ms': 5 },
  },
  {
    what: 'the default timeout once the shorter one causes an election',
    stalls: stallsOf(),
    slices: [election],
    runs: { '500 ms': 1, '1000 ms': 5 },
  },
])('after comparing election timeouts, bench runs confirmation rounds for $what', async ({ stalls, slices, runs }) => {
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
