/** Tests when other processes on a two-core host are reported as having affected a load of a search. */
import { expect, it } from 'vitest';
import { slowedByOthers } from '../../../src/bench/result/other-users.ts';
import { healthy, run } from '../../checks/run-cases.ts';

for (const { what, seen = 0, unseen = 0, fullSeconds, busy, sharesHost = true, says } of [
  {
    what: 'a process that occasionally saturates the CPUs',
    seen: 0.4,
    fullSeconds: 20,
    busy: 0.3,
    says: 'other processes used 0.4 of 2 cores',
  },
  { what: 'a process that leaves a core free', seen: 0.4, fullSeconds: 0, busy: 0.3, says: null },
  {
    what: 'processes outside the container',
    unseen: 1.5,
    fullSeconds: 60,
    busy: 1,
    says: 'are not visible from here',
  },
  {
    what: 'bursts of processes outside the container',
    unseen: 1.5,
    fullSeconds: 6,
    busy: 0.3,
    says: 'other processes used 0.1',
  },
  { what: 'bench itself', fullSeconds: 60, busy: 1, says: null },
  { what: 'a server in a neighboring container', unseen: 1.5, fullSeconds: 60, busy: 1, sharesHost: false, says: null },
]) {
  it(`CPU load from ${what} during a benchmark gives ${says === null ? 'no noisy-neighbour warning' : `a noisy-neighbour warning that contains "${says}"`}`, () => {
    const { host } = healthy.rounds[0]!;
    const samples = Array.from({ length: 60 }, (_, i) => ({
      ...host.samples[0]!,
      atMs: (i + 1) * 1e3,
      ...(i < fullSeconds
        ? { cpuFraction: 1, fullFraction: 1, otherCores: unseen }
        : { cpuFraction: 0.3, fullFraction: 0, otherCores: 0 }),
    }));
    const others = { cpuCores: seen, writtenBytesPerSec: 0 };
    const { rounds, targets } = run({
      target: { sharesHost },
      generator: { hostCpuFraction: busy, stealFraction: 0 },
      round: { host: { ...host, samples, programs: [], others } },
    });
    expect(slowedByOthers(rounds[0]!, targets[0]!, 2)).toEqual(says === null ? null : expect.stringContaining(says));
  });
}
