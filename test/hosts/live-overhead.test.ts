/**
 * The guard must never stop a load that the cluster sustains. The test also prints the guard's overhead, for
 * docs/reference/benchmarks.md.
 */
import { expect, it } from 'vitest';
import { median } from '../../src/bench/measure/statistics.ts';
import { run, useLab } from './lab.ts';
import { live, startCluster } from './live-cluster.ts';

useLab();

it.each([
  ['m --duration 4s', 'p99'],
  ['put-max --duration 4s --set clients=50 --set connections=10 --set values.size=64 --max-bytes 100MB', 'throughput'],
] as const)(
  'the overload guard stops none of ten runs of a load that the cluster sustains, and its overhead is printed (bench run %s)',
  async (load, figure) => {
    startCluster();
    const values = { on: [] as number[], off: [] as number[] };
    for (let pair = 0; pair < 10; pair++) {
      for (const mode of pair % 2 === 0 ? (['on', 'off'] as const) : (['off', 'on'] as const)) {
        const { read } = await run(`${load} --set phases[0].duration=1s ${live} --guard ${mode}`);
        const { earlyEnd, phases } = read('result.json').rounds[0]!;
        expect(earlyEnd).toBeNull();
        const { latency, completed, elapsedMs } = phases.at(-1)!;
        values[mode].push(figure === 'p99' ? latency.summary.p99! : (1e3 * completed) / elapsedMs);
      }
    }
    for (const [mode, all] of Object.entries(values))
      console.log(`${figure}, guard ${mode}: ${median(all)} (${Math.min(...all)} to ${Math.max(...all)})`);
  },
);
