/** Tests the variants that a workload file compares, and the one-line error for each mistake in them. */
import { describe, expect, it } from 'vitest';
import { Failure } from '../../../src/base/failure.ts';
import { parseExperiment, readExperiment } from '../../../src/bench/workload/workload-file.ts';
import { noOverrides } from '../../../src/bench/workload/workload-overrides.ts';

const load = 'clients: 10\nphases: [{ name: load, arrival: { model: open, rate: 100 }, duration: 10s }]\n';

function variantsOf(text: string, overrides = {}): ReturnType<typeof parseExperiment>['variants'] {
  return parseExperiment(`${load}variants:\n${text}`, 'w.yaml', { ...noOverrides, ...overrides }).variants;
}

function lineOf(text: string, overrides = {}): string {
  try {
    return variantsOf(text, overrides)
      .map(({ name }) => name)
      .join('; ');
  } catch (thrown) {
    if (!(thrown instanceof Failure)) throw thrown;
    return thrown.line;
  }
}

describe('the variants of a workload', () => {
  it('are all combinations of the listed values, and are named after what differs', () => {
    const text = '  - members: [1, 3]\n    flags: { heartbeat-interval: [50, 100], snapshot-count: 1000 }';
    const variants = variantsOf(text);
    expect(variants.map(({ name, members, flags }) => [name, members, flags])).toEqual([
      ['1 member, --heartbeat-interval=50', 1, { 'heartbeat-interval': '50', 'snapshot-count': '1000' }],
      ['1 member, --heartbeat-interval=100', 1, { 'heartbeat-interval': '100', 'snapshot-count': '1000' }],
      ['3 members, --heartbeat-interval=50', 3, { 'heartbeat-interval': '50', 'snapshot-count': '1000' }],
      ['3 members, --heartbeat-interval=100', 3, { 'heartbeat-interval': '100', 'snapshot-count': '1000' }],
    ]);
  });

  it('can also be set with --set', () => {
    const set = ['variants[0].flags.election-timeout=[500, 900]'];
    expect(variantsOf('  - members: 3', { set }).map(({ flags }) => flags['election-timeout'])).toEqual(['500', '900']);
  });

  it('change the workload as --set does, on top of the command-line overrides', () => {
    const [small, large] = variantsOf('  - set: { values.size: [1KiB, 4KiB] }', { duration: '2s' });
    expect([small!.workload.values, large!.workload.values]).toEqual([
      { kind: 'fixed', bytes: 1024 },
      { kind: 'fixed', bytes: 4096 },
    ]);
    expect(large!.workload.phases[0]!.durationMs).toBe(2_000);
  });

  it.each([
    [
      'omit a combination that "without" excludes',
      '  - { members: [1, 3, 5], without: [{ members: [3] }] }',
      '1 member; 5 members',
    ],
    [
      'use the names that the file gives them',
      '  - { name: small, members: 1 }\n  - { name: large, members: 5 }',
      'small; large',
    ],
    [
      'are rejected if they have an even number of members',
      '  - members: 4',
      /^w.yaml:4:5: variants\[0\].members must be odd, not 4: /,
    ],
    [
      'are rejected if they have a mistyped flag',
      '  - flags: { heartbeat-intervall: 50 }',
      /variants\[0\].flags.heartbeat-intervall is not an etcd flag: did you mean heartbeat-interval/,
    ],
    [
      'are rejected if they have a flag that bench sets itself',
      '  - flags: { data-dir: /tmp }',
      /variants\[0\].flags.data-dir cannot be overridden, because bench sets it for each member$/,
    ],
    [
      'are rejected if they have an invalid flag value',
      '  - flags: { election-timeout: 1s }',
      /election-timeout must be a whole number, not "1s"$/,
    ],
    [
      'are rejected if they have an invalid workload setting',
      '  - set: { values.size: 1GiB }',
      /variants\[0\].set.values.size must be a size from 0 to /,
    ],
    [
      'are rejected if all combinations are excluded',
      '  - { members: 1, without: [{ members: 1 }] }',
      /variants exclude every combination/,
    ],
    [
      'are rejected if they have five members with four disks',
      '  - { members: 5, memberDisks: [1, 1, 1, 2] }',
      /^w.yaml:4:\d+: variants\[0\].memberDisks must list one disk per member, but lists 4: the variant has 5 members$/,
    ],
    [
      'are rejected if they have two conflicting data locations',
      '  - { members: 1, data: 1, memberDisks: [1] }',
      /memberDisks cannot be combined with data, wal or neighbour$/,
    ],
    [
      'are rejected if they have a leader that is not a member',
      '  - { members: 3, leader: 5 }',
      /variants\[0\].leader must be the number of a member, not 5: the variant has 3 members$/,
    ],
    [
      'are rejected if two are identical',
      '  - members: 1\n  - members: 1',
      /variants\[1\] has the duplicate name "1 member"$/,
    ],
    [
      'are rejected if they have more than 16 combinations',
      '  - set: { seed: [1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17] }',
      /expand to 17 combinations, but the maximum is 16/,
    ],
  ])('%s', (_what, text, said) => {
    if (typeof said === 'string') expect(lineOf(text)).toBe(said);
    else expect(lineOf(text)).toMatch(said);
  });
});

describe('--quick', () => {
  it('applies the workload\'s "quick" section', async () => {
    const [whole, quick] = await Promise.all([
      readExperiment('cluster-size'),
      readExperiment('cluster-size', { ...noOverrides, quick: true }),
    ]);
    const ms = ({ variants }: typeof whole): number => variants[0]!.workload.phases[1]!.durationMs!;
    expect(ms(quick)).toBeLessThan(ms(whole));
    expect(quick.rounds).toBeLessThan(whole.rounds!);
  });

  it('is rejected for a workload without a "quick" section', () => {
    expect(() => parseExperiment(load, 'w', { ...noOverrides, quick: true })).toThrow('has no "quick" section');
  });
});
