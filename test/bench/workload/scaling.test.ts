import { expect, it } from 'vitest';
import { isBarelyLighter } from '../../../src/bench/experiment/fixed-load.ts';
import { plannedBytes } from '../../../src/bench/plan/planned-bytes.ts';
import { readExperiment } from '../../../src/bench/workload/workload-file.ts';
import { noOverrides } from '../../../src/bench/workload/workload-overrides.ts';

const read = async (name: string, ...set: string[]) => (await readExperiment(name, { ...noOverrides, set })).workload;

it('the Kubernetes workload scales the pod churn with the number of nodes, unless the churn is set explicitly', async () => {
  expect((await read('kubernetes', 'nodes=200')).parameters).toMatchObject({ podsPerSec: 2 });
  expect((await read('kubernetes', 'nodes=200', 'podsPerSec=7')).parameters).toMatchObject({ podsPerSec: 7 });
});

it('bench detects that halving the nodes barely reduces the Kubernetes workload when the pod churn is fixed', async () => {
  const halving = async (...set: string[]) =>
    isBarelyLighter(await read('kubernetes', 'nodes=250', ...set), await read('kubernetes', 'nodes=125', ...set));
  expect([await halving(), await halving('podsPerSec=10')]).toEqual([false, true]);
});

it('the estimated database size is the same for a soak test of any length, but grows with the duration of a load of new keys', async () => {
  const growth = async (name: string) => {
    const [short, long] = await Promise.all(['2h', '20h'].map((length) => read(name, `phases[1].duration=${length}`)));
    return Math.round(plannedBytes(long!, 30)! / plannedBytes(short!, 30)!);
  };
  expect([await growth('soak'), await growth('m')]).toEqual([1, 10]);
});

it.each([
  ['flags.data-dir=/x', 'bench sets it for each member'],
  ['flags.snapshot-cont=5', 'did you mean snapshot-count'],
  ['nodes==podsPerSec', 'where a number or a parameter is expected'],
])('the Kubernetes workload rejects --set %s with an error that contains "%s"', (set, message) =>
  expect(read('kubernetes', set)).rejects.toThrow(message),
);
