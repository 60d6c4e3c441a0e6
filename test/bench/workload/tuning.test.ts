/**
 * Tests the tuning file, the candidate settings that it yields for each etcd version and baseline, and the load of a
 * tuning round.
 */
import { describe, expect, it } from 'vitest';
import { measuredMs } from '../../../src/bench/workload/shortened.ts';
import { type Baseline, candidatesFor } from '../../../src/bench/workload/tuning-candidates.ts';
import { parseTuning } from '../../../src/bench/workload/tuning-file.ts';
import { tuningLoad } from '../../../src/bench/workload/tuning-load.ts';
import { isSuite, isTuning, readExperiment, readWorkloadText } from '../../../src/bench/workload/workload-file.ts';
import { noOverrides } from '../../../src/bench/workload/workload-overrides.ts';
import type { Run } from '../../../src/library/run/load.ts';
import { memoryOf } from '../../../src/library/run/tune.ts';

const source = await readWorkloadText('tune');
const parse = (...set: string[]) => parseTuning(source, { ...noOverrides, set });

function choose(set: string[], baseline: Partial<Baseline> = {}) {
  const defaults = { flags: {}, env: {}, versions: ['3.6.4'], memoryBytes: 2 ** 32 };
  return candidatesFor(parse(...set), { ...defaults, ...baseline });
}

const names = (...args: Parameters<typeof choose>) => choose(...args).candidates.map(({ name }) => name);

describe('the tuning file', () => {
  it('is recognized as a tuning file, not as a suite, and is rejected as a workload', async () => {
    expect([isTuning(source), isSuite(source)]).toEqual([true, false]);
    await expect(readExperiment('tune')).rejects.toMatchObject({ code: 'WORKLOAD' });
  });

  it('applies --set to its own fields, and passes other --set values on to the workload', () => {
    expect(parse('goal=memory', 'nodes=500')).toMatchObject({
      goal: 'memory',
      withinMs: 1_200_000,
      overrides: { set: ['nodes=100', 'nodes=500'] },
    });
  });

  it('does not apply its default workload parameters when another workload is chosen', () => {
    expect(parse('load=recorded.yaml').overrides.set).toEqual([]);
  });

  it.each([
    '{flags: {unsafe-no-fsync: true}}',
    '{flags: {election-timeout: 200}}',
    '{flags: {GOGC: 200}}',
    '{env: {GOGC: fast}}',
    '{env: {GOMEMLIMIT: 4GB}}',
    '{env: {GOMEMLIMIT: 150%}}',
    '{goals: [memory]}',
  ])('is rejected with exit code 2 if it lists the invalid or unsafe candidate setting %s', (candidate) => {
    expect(() => parse(`candidates=[${candidate}]`)).toThrow(expect.objectContaining({ exitCode: 2 }));
  });
});

describe('a candidate setting for bench run tune', () => {
  const sleep = 'candidates=[{flags: {compaction-sleep-interval: 50ms}}]';

  it.each([
    [['3.7.4'], ['--compaction-sleep-interval=50ms']],
    [['3.5.36'], []],
  ])('is tried only where its flag is not experimental: on etcd %j, the flags tried are %j', (versions, expected) => {
    expect(names([sleep], { versions })).toEqual(expected);
  });

  it('keeps the experimental flag name that the baseline uses, if all versions support it', () => {
    const flags = { 'experimental-compaction-sleep-interval': '1ms' };
    expect(names([sleep], { flags })).toEqual(['--experimental-compaction-sleep-interval=50ms']);
    expect(names([sleep], { flags, versions: ['3.5.36', '3.5.9'] })).toEqual([]);
  });

  it('raises GOGC only together with a memory limit, which needs etcd 3.5.8', () => {
    expect(names(['goal=throughput'])).toContain('GOGC=400 GOMEMLIMIT=2048MiB');
    expect(names(['goal=throughput'], { versions: ['3.5.1'] }).join()).not.toContain('GOGC');
  });

  it('whose memory limit depends on unknown member memory is skipped, together with its GOGC', () => {
    const { candidates, untried } = choose(['goal=throughput'], { memoryBytes: null });
    expect(candidates.map(({ name }) => name)).toEqual(['--backend-batch-interval=500ms']);
    expect(untried).toEqual(['GOGC=400 GOMEMLIMIT=50%']);
  });

  it.each([
    ['the memory of the members is known', [], {}],
    ['it is for another goal', ['goal=memory'], { memoryBytes: null }],
    ['it is for another version', [], { memoryBytes: null, versions: ['3.5.1'] }],
    ['its GOMEMLIMIT is an absolute size', ['candidates=[{env: {GOMEMLIMIT: 1GiB}}]'], { memoryBytes: null }],
  ])('is not listed as skipped for lack of a known memory size if %s', (_, set, baseline) => {
    expect(choose(set, baseline).untried).toEqual([]);
  });

  it('with ifSet changes only the flags that the baseline sets to a different value', () => {
    const undo = 'candidates=[{ifSet: true, flags: {backend-batch-interval: 100ms, backend-batch-limit: 10000}}]';
    expect(names([undo], { flags: { 'backend-batch-limit': '1' } })).toEqual(['--backend-batch-limit=10000']);
    expect(names([undo], { flags: { 'backend-batch-limit': '10000' } })).toEqual([]);
    expect(names([undo])).toEqual([]);
  });

  it('that equals the baseline is skipped, unless all of them do', () => {
    const env = { GOGC: '100' };
    expect(names(['candidates=[{env: {GOGC: 100}}, {env: {GOGC: 200}}]'], { env })).toEqual(['GOGC=200']);
    expect(names(['candidates=[{env: {GOGC: 100}}]'], { env })).toEqual(['GOGC=100']);
  });
});

describe('the memory that is available to a production member', () => {
  const GiB = 2 ** 30;
  const on = (placement: object, machines: number[]) => ({
    placement,
    remote: { survey: { hosts: machines.map((machine) => ({ machine, memoryBytes: 6 * GiB })) } },
  });
  const ssh = (...machines: number[]) => on({ kind: 'ssh' }, machines);
  const kube = (member: object) => on({ kind: 'kubernetes', resources: { member } }, [1, 2, 3]);
  const limit = (gib: number) => ({ config: { memoryBytes: gib * GiB } });

  it.each([
    ['local members', {}, null],
    ['a configuration file without a memory limit', { config: { memoryBytes: null } }, null],
    ['a limit above the memory of this host', limit(4_096), 4_096 * GiB],
    ['separate hosts', ssh(1, 2, 3), 6 * GiB],
    ['separate hosts and a lower limit', { ...ssh(1, 2, 3), ...limit(4) }, 4 * GiB],
    ['separate hosts and a higher limit', { ...ssh(1, 2, 3), ...limit(8) }, 6 * GiB],
    ['hosts that share a kernel', ssh(1, 1, 3), null],
    ['pods without a chosen limit', kube({}), null],
    ['pods with a chosen limit', kube({ 'limits.memory': 4 * GiB }), 4 * GiB],
  ])('in bytes (null if unknown), for %s, is $2', (_, run, bytes) => {
    expect(memoryOf(run as Run, 3)[1]).toBe(bytes);
  });
});

describe('the load of a tuning round', () => {
  it.each(['kubernetes', 'xl', 'mixed', 'put-max'])(
    'derived from the workload "%s" is shortened to the round duration, and compacts once',
    async (load) => {
      const workload = tuningLoad(await readExperiment(load), parse());
      expect(measuredMs(workload)).toBeCloseTo(8_000);
      expect(workload.maintenance).toEqual({ compactMs: 1_000, once: true });
      expect(workload.phases.flatMap(({ mix }) => mix.map(({ op }) => op))).not.toContain('compact');
    },
  );

  it('is a closed loop when the goal is throughput', async () => {
    const { phases } = tuningLoad(await readExperiment('kubernetes'), parse('goal=throughput'));
    expect(phases.map(({ arrival }) => arrival.model)).toEqual(['closed', 'closed']);
  });

  it.each([
    ['leader-loss', 'latency'],
    ['capacity', 'latency'],
    ['cluster-size', 'latency'],
    ['put-max', 'memory'],
  ])(
    'is rejected with exit code 2 if the workload "%s" is chosen for the tuning goal "%s", which it does not suit',
    async (load, goal) => {
      const experiment = await readExperiment(load);
      expect(() => tuningLoad(experiment, parse(`goal=${goal}`))).toThrow(expect.objectContaining({ exitCode: 2 }));
    },
  );
});
