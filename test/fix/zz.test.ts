import { it } from 'vitest';
import { search } from './model/simulation.ts';
it('s', {timeout: 900000}, async () => { await search({ seed: Number(process.env.S), numRuns: Number(process.env.N) }); });
