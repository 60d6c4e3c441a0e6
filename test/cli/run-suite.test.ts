import { expect, it } from 'vitest';
import { sum } from '../../src/base/sum.ts';
import { measuredRate } from '../../src/bench/workload/workload.ts';
import { runFlags } from '../../src/cli/command-flags.ts';
import { parseWords } from '../../src/cli/flags.ts';
import { readRequest } from '../../src/cli/run-command.ts';
import { readSuitePlan } from '../../src/cli/run-suite.ts';
import { runFlagsOf } from '../../src/library/request.ts';
import { planRun } from '../../src/library/run/plan.ts';

const typed = (words: readonly string[]) => ({ ...parseWords(words, runFlags), words: ['run', ...words] });
const plan = async (line: string) => readSuitePlan(typed(line.split(' ')), await readRequest(typed(line.split(' '))));

it.each([
  ['--set nodes=500', '500 Kubernetes nodes'],
  ['--set load=m --rate 500', 'workload m at 500/s'],
  ['--set load=workloads/s.yaml --quick', 'workload s.yaml'],
])(
  'the preproduction suite with "%s" plans steps that can each be repeated as an ordinary bench run',
  async (flags, load) => {
    const suite = await plan(`preproduction --ssh a,b,c --target etcd ${flags}`);
    expect(suite.load).toBe(load);
    expect(sum(suite.steps, (step) => step.estimatedMs)).toBeLessThan(18 * 60_000);
    for (const { command, workload, rounds } of suite.steps.flatMap(({ run }) => run ?? [])) {
      const alone = await planRun(await readRequest(typed(command.slice(command.indexOf('run') + 1))));
      expect(alone).toMatchObject({ workload, rounds, placement: { size: 3 } });
    }
  },
);

it.each([
  ['preproduction --ssh a,b,c', 'etcd'],
  ['preproduction --kube', 'etcd'],
  ['s m --ssh a,b,c', 'etcd'],
  ['preproduction --ssh a,b,c --target embedded', 'embedded'],
  ['preproduction', 'embedded'],
])('"bench run %s" plans every step of the suite for the target "%s"', async (line, kind) => {
  const { steps } = await plan(line);
  expect(new Set(steps.flatMap(({ run }) => run?.targets[0]!.kind ?? []))).toEqual(new Set([kind]));
});

it('a suite gives every step the server flags, and a higher rate only to the headroom step', async () => {
  const { steps } = await plan('preproduction --set load=m --rate 200 --set flags.election-timeout=2000');
  const loads = steps.flatMap(({ run }) => run?.workload ?? []);
  expect(loads.map(({ flags }) => flags?.['election-timeout'])).toEqual(Array(6).fill('2000'));
  expect(loads.map(measuredRate)).toEqual([200, 200, 100, 300, 200, 200]);
});

it.each([
  ['--set nodes=200', 400, 'nodes'],
  ['--set load=m --set rateFactor=0.5', 2, 'rateFactor'],
])(
  'the preproduction suite with "%s" starts its search for the maximum load at the configured load',
  async (flags, doubled, name) => {
    const { steps, neededPerSec } = await plan(`preproduction ${flags}`);
    const { parameter } = steps.at(-1)!;
    expect(parameter).toMatchObject({ name, value: doubled / 2 });
    expect(measuredRate(parameter!.at(doubled / 2))).toBe(neededPerSec);
    expect(measuredRate(parameter!.at(doubled)) / neededPerSec).toBeCloseTo(2, 0);
  },
);

it('a suite skips the search for the maximum load with --quick, and runs that step without a duration as a plain load', async () => {
  expect((await plan('preproduction --quick')).steps.map(({ name }) => name)).not.toContain('ceiling');
  expect((await plan('preproduction --set steps.ceiling={}')).steps.at(-1)).not.toHaveProperty('parameter');
});

it('bench run combines several workloads into a suite', async () => {
  const { steps, neededPerSec } = await plan('capacity m m');
  expect([steps.map(({ name }) => name), neededPerSec]).toEqual([['capacity', 'm', 'step3-m'], 1_000]);
});

it.each([
  ['--endpoints 127.0.0.1:1', '--endpoints cannot be used with a suite'],
  ['--ssh a', 'needs 3 members'],
  ['--duration 5s', '--duration cannot'],
  ['--target etcd --target embedded', 'one --target'],
  ['--set load=put-max', 'cannot be the load'],
  ['--set load=preproduction', 'is a suite'],
  ['--set node=5', 'nodes'],
  ['--set limits.fsync=5ms', 'fsync-p99'],
  ['--set limit.fsync-p99=5ms', 'did you mean limits'],
  ['--set steps.headrom.set.rateFactor=2', 'no step "headrom"'],
  ['--set steps.laod.set.shorten=5s', 'did you mean load?'],
  ['--set steps.headroom.needs=laod', 'did you mean load?'],
  ['--set laod=m', 'did you mean load?'],
  ['--target etcd@3.7.4:3', 'did you mean etcd:3@3.7.4?'],
  ['--set load=m --set nodes=5', 'workload m has no parameter "nodes"'],
  ['--set binding=disk', 'must be one of'],
  ['--set steps.load.needs=headroom', 'an earlier run'],
])('"bench run preproduction %s" is rejected with an error that says "%s"', (flags, message) =>
  expect(plan(`preproduction ${flags}`)).rejects.toHaveProperty('line', expect.stringContaining(message)),
);

it('runWorkload turns its options into flags, and rejects an unknown option', () => {
  expect(runFlagsOf({ ssh: ['a', 'b', 'c'], quick: true })).toEqual(['--quick', '--ssh=a,b,c']);
  expect(runFlagsOf({ kube: { storageClass: 'gp3' } })).toEqual(['--kube', '--storage-class=gp3']);
  expect(() => runFlagsOf({ hosts: ['a'] } as object)).toThrow('no option "hosts"');
});
