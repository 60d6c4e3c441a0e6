/**
 * When a live cluster cannot sustain the load, the guard must stop the load early enough that another client keeps its
 * 10 s lease.
 */
import { describe, expect, it } from 'vitest';
import { members, run, useLab } from './lab.ts';
import { faults, live, startBystander, startCluster } from './live-cluster.ts';

useLab();

const loads = [
  'l',
  'xl --duration 30s',
  'capacity --max-bytes 500MB --set goal.probe=2s --set phases[1].duration=3s',
  'kubernetes --set nodes=1000 --set podsPerNode=0.1 --set shorten=15s',
];

describe.each(Object.entries(faults))('with %s on every member', (_, inject) => {
  it.each(loads)(
    'another client of the live cluster keeps its lease during "bench run %s"',
    { timeout: 600_000 },
    async (load) => {
      startCluster();
      const hasLease = startBystander();
      members.forEach(inject);
      const { read } = await run(`${load} ${live} --ssh h1,h2,h3`);
      expect([hasLease(), read('result.json').rounds[0]!.guard]).toEqual([true, expect.anything()]);
    },
  );
});
