/** Replays saved inputs that once crashed a decoder or produced a new outcome. None of them may crash it now. */
import { expect, it } from 'vitest';
import { readCorpus } from './corpus.ts';
import { targets } from './targets.ts';

it.each(targets)('the fuzz target $name handles every input of its saved corpus without throwing', (target) => {
  const inputs = [...readCorpus(target.name), ...target.seeds.map((seed, i) => [`seed ${i}`, seed] as const)];
  expect(inputs.length).toBeGreaterThan(0);
  for (const [name, input] of inputs) expect(() => target.run(input.slice()), name).not.toThrow();
});
