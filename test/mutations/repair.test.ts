/** Without any one check of repair-bugs.ts, the search of test/fix/model finds a history that does harm. */
import { expect, it } from 'vitest';
import type * as simulation from '../fix/model/simulation.ts';
import { loadWithBug } from './planted-bug.ts';
import { repairBugs } from './repair-bugs.ts';

const path = new URL('../fix/model/simulation.ts', import.meta.url).pathname;
const options = { seed: 1, numRuns: 10_000, endOnFailure: true };

it('finds nothing in the real controller', { timeout: 600_000 }, async () => {
  const { search } = await import('../fix/model/simulation.ts');
  await expect(search(options)).resolves.toBeDefined();
});

it.each(repairBugs)('$what', { timeout: 600_000 }, async (bug) => {
  const { search } = (await loadWithBug(path, bug)) as typeof simulation;
  await expect(search(options)).rejects.toThrow('AssertionError');
});
