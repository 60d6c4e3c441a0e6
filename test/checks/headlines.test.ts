/**
 * The headline of every experiment, search and drill, for results at the edges. A headline must not say more than was
 * measured. The timeouts experiment is in compare/timeouts.test.ts.
 */
import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../src/bench/result/result.ts';
import type { UpgradeResult } from '../../src/bench/result/upgrade-result.ts';
import { judgeRun } from '../../src/checks/verdicts/run-verdict.ts';
import { compared } from '../tools/sample-comparisons.ts';
import { comparison, drill, load, p99, type Round, search } from '../tools/simulated-runs.ts';
import { histogram, run, verdictCases } from './run-cases.ts';

const steady = [1, 1, 1, 1];
const tied = [1.01, 0.99, 1.02, 0.98];
const doubled = [2, 2.02, 1.98, 2];
const halved = [0.5, 0.51, 0.49, 0.5];
/** 1.28 times, with an interval from 1.05 to 1.55. */
const perhapsFaster = [1.15, 1.42, 1.15, 1.42];
const perhapsSlower = [0.8, 1, 0.8, 1];
const noRequest = { completed: 0, latency: histogram(0, 0) };
const fewRequests = [0.001, 0.001, 0.001, 0.001];
const rejecting = doubled.map((times) => {
  return { model: 'closed', completed: 6_000 * times, errors: { Unavailable: 3_000 } } as const;
});

type Rounds = readonly Round[];
const walOnB = (wal: Rounds, base: Rounds = steady) =>
  comparison('disk-placement', [base, wal, base], { disks: ['a', 'b'] });
const neighbour = (beside: Rounds) => comparison('disk-placement', [steady, beside], { disks: ['a'] });
const slowMember = (follower: Rounds, leader: Rounds) =>
  comparison('one-slow-disk', [steady, follower, leader], { disks: ['fast', 'slow'] });
const sweep = (...variants: Rounds[]) =>
  comparison('put-max', variants, { set: ['variants=[{name: A}, {name: B}, {name: C}]'] });
const twoTargets = (...targets: Rounds[]) => comparison('put-max', targets);
const savedRuns = (before: Rounds, after: Rounds) => compared(twoTargets(before), twoTargets(after));

function upgrade(lastRestartMs: number, afterP50Ms: number): RunResult {
  const result = drill('upgrade', [{ stage: 0 }, { stage: 0, fromMs: lastRestartMs }]);
  const speed = (p50Ms: number) => ({ lengthMs: 5_000, perSec: 100, p50Ms, p99Ms: 20 });
  const rehearsed: UpgradeResult = {
    ...{ releases: ['3.5.21', '3.6.4'], data: 'empty', leases: { watched: 0, endedEarly: 0 } },
    stages: [{ kind: 'upgrade', from: '3.5.21', to: '3.6.4', fromMs: 10_000, toMs: lastRestartMs + 5_000 }],
    ...{ before: speed(10), after: speed(afterP50Ms) },
  };
  return { ...result, rounds: result.rounds.map((round) => ({ ...round, upgrade: rehearsed })) };
}

interface Case {
  readonly result: () => RunResult;
  /** The start of the first line. */
  readonly headline: string;
  /** Parts of the other lines, the remedy and the next command. */
  readonly says?: readonly string[];
  readonly never?: string;
}

const cases: Readonly<Record<string, Case>> = {
  'disk-placement: a clear gain': {
    result: () => walOnB(doubled),
    headline: 'MEASURED Move the WAL to disk b, which gives 2 times the throughput',
    never: '--rounds',
  },
  'disk-placement: the second disk alone is as fast as both': {
    result: () => comparison('disk-placement', [steady, doubled, doubled], { disks: ['a', 'b'] }),
    headline: 'MEASURED Put the data and the WAL on disk b, which gives 2 times the throughput',
    never: 'Move the WAL',
  },
  'disk-placement: the interval includes a large gain': {
    result: () => walOnB(perhapsFaster),
    headline: 'MEASURED Not sure yet whether a WAL on disk b is worthwhile: 1.28 times the throughput',
    says: ['--rounds 9, which takes about 27 minutes', 'next: bench run disk-placement --rounds 9'],
  },
  'disk-placement: the interval includes a large loss': {
    result: () => walOnB(perhapsSlower),
    headline: 'MEASURED Not sure yet whether a WAL on disk b is worthwhile: 0.89 times',
  },
  'disk-placement: a tie': {
    result: () => walOnB(tied),
    headline: 'MEASURED A WAL on disk b makes little difference',
    never: '--rounds',
  },
  'disk-placement: a tie of six requests per round': {
    result: () => walOnB(fewRequests, fewRequests),
    headline: 'MEASURED Not sure yet',
    says: ['use a longer --duration'],
  },
  'disk-placement: one round': {
    result: () => walOnB([3], [1]),
    headline: 'MEASURED Not sure yet',
    says: ['next: bench run disk-placement --rounds 5'],
  },
  'disk-placement: noise that more rounds would not overcome': {
    result: () => walOnB([0.2, 5, 0.2, 5]),
    headline: 'MEASURED Not sure yet',
    says: ['use an otherwise idle host'],
    never: '--rounds',
  },
  'disk-placement: equal fixed rates, and a tenth of the latency': {
    result: () => walOnB([2, 2, 2].map(p99), [20, 21, 20].map(p99)),
    headline: 'MEASURED Move the WAL to disk b, which gives 0.1 times the p99',
  },
  'disk-placement: a round without a response': {
    result: () => walOnB([2, 0, 2, 2.02]),
    headline: 'MEASURED No recommendation: data on a, WAL on b served no requests in 1 of 4 rounds',
  },
  'disk-placement: a missing round': {
    result: () => walOnB([2, 2.02, 1.98]),
    headline: 'INCONCLUSIVE this run does not show',
    says: ['based on 3 of 4 rounds'],
  },
  'disk-placement: faster, but requests fail': {
    result: () => walOnB(rejecting),
    headline: 'FAIL at least one target does not sustain this workload',
    never: 'Move the WAL',
  },
  'disk-placement: a neighbor that may cost a quarter': {
    result: () => neighbour(perhapsSlower),
    headline: 'MEASURED Not sure yet how much another writer on the disk slows etcd down',
  },
  'disk-placement: faster with a neighbor': {
    result: () => neighbour(doubled),
    headline: 'MEASURED Another writer on the disk did not slow etcd down',
  },
  'one-slow-disk: ties': {
    result: () => slowMember(tied, tied),
    headline: 'MEASURED One member on disk slow: 1 times the throughput',
    says: ['costs the cluster little or nothing'],
  },
  'one-slow-disk: a leader that may cost a quarter': {
    result: () => slowMember(tied, perhapsSlower),
    headline: 'MEASURED One member on disk slow',
    says: ['Not sure yet whether this disk slows the cluster down', 'next: bench run one-slow-disk --rounds'],
  },
  'cluster-size: a clear cost, and an unclear one': {
    result: () => comparison('cluster-size', [doubled, steady, perhapsSlower]),
    headline: 'MEASURED Run 3 members',
    says: ['3 members has 0.5 times', 'not sure yet what a cluster of 5 members costs', 'next: bench run'],
  },
  'cluster-size: one round': {
    result: () => comparison('cluster-size', [[1], [2], [3]]),
    headline: 'MEASURED Run 3 members',
    says: ['not sure yet what a cluster of 3 members costs'],
  },
  'variants: a clear winner': { result: () => sweep(steady, doubled, halved), headline: 'MEASURED Use B: 2 times' },
  'variants: a tie': {
    result: () => sweep(steady, tied, halved),
    headline: 'MEASURED There is little difference between A and B',
  },
  'variants: the third may be as fast as the first': {
    result: () => sweep(doubled, [1.9, 1.92, 1.88, 1.9], [1.3, 2.3, 1.3, 2.3]),
    headline: 'MEASURED Not sure yet whether A is faster than C',
  },
  'variants: the fastest rejects requests': {
    result: () => sweep(steady, rejecting, halved),
    headline: 'FAIL at least one target',
    says: ['Use A'],
  },
  'two targets: a wide interval': {
    result: () => twoTargets(steady, perhapsSlower),
    headline: 'MEASURED not sure yet whether old and new differ',
    says: ['minutes', 'next: bench run put-max --rounds'],
  },
  'two targets: a tie': {
    result: () => twoTargets(steady, tied),
    headline: 'MEASURED old and new differ by at most 10 % in throughput',
  },
  'two targets: one round': {
    result: () => twoTargets([1], [2]),
    headline: 'MEASURED not sure yet whether old and new differ: in a single round',
  },
  'two targets: a round without a response': {
    result: () => twoTargets(steady, [2, 0, 2, 2]),
    headline: 'MEASURED old and new cannot be compared',
  },
  'two targets: the faster one rejects requests': {
    result: () =>
      twoTargets(
        rejecting.map((round) => ({ ...round, completed: 6_000 })),
        tied,
      ),
    headline: 'FAIL at least one target',
    never: 'no reason to prefer',
  },
  'saved runs: a wide interval': {
    result: () => savedRuns(steady, perhapsSlower),
    headline: 'NOT SURE after: 89.4/s instead of 100/s, 11 % less, which is not conclusive',
    says: ['minutes each'],
  },
  'saved runs: a tie': {
    result: () => savedRuns(steady, tied),
    headline: 'SAME after: 100/s instead of 100/s, a difference of at most 10 %',
    never: '--rounds',
  },
  'saved runs: equally fast, but requests fail': {
    result: () => savedRuns(doubled, rejecting),
    headline: 'WORSE after: 200/s instead of 200/s, but 20 % of its requests failed',
  },
  's: a run of two seconds': {
    result: () => load('s', { phase: { elapsedMs: 2_000, scheduledMs: 2_000 } }),
    headline: 'PASS etcd 3.4.23 sustains workload s on this host, in a test of only 2 s',
  },
  's: no request': { result: () => load('s', { phase: noRequest }), headline: 'INCONCLUSIVE this run does not show' },
  'capacity: no full run passed': {
    result: () => search('capacity', [{ value: 100, holds: false }], { phase: p99(300) }),
    headline: 'FAIL No rate was found',
    says: ['the cause was not found'],
  },
  'capacity: nothing failed': {
    result: () => search('capacity', [{ value: 100 }], { notTried: 'the quota is too small' }),
    headline: 'PASS etcd 3.4.23 on this host sustains at least 100/s',
    says: ['the server may sustain more'],
  },
  'capacity: no request': {
    result: () => search('capacity', [], { phase: noRequest }),
    headline: 'INCONCLUSIVE No result',
    says: ['the search stopped before it found a limit'],
  },
  'kubernetes --search: even the lowest value fails': {
    result: () => search('kubernetes', [{ value: 10, holds: false }], { phase: p99(300) }),
    headline: 'FAIL etcd 3.4.23 on this host does not sustain 10 nodes',
    says: ['the cause was not found'],
    never: 'next:',
  },
  'kubernetes --search: a failure while other processes were busy': {
    result: () => search('kubernetes', [{ value: 800 }, { value: 1_000, holds: false, othersTook: 'a build ran' }]),
    headline: 'PASS etcd 3.4.23 on this host sustains at least 800 nodes',
    says: ['1,000 nodes: not sure', 'otherwise idle host'],
  },
  'leader-loss: no event took place': {
    result: () => drill('leader-loss', []),
    headline: 'INCONCLUSIVE this run does not show whether',
    says: ['none of the planned events took place'],
  },
  'leader-loss: writes never resume': {
    result: () => drill('leader-loss', [{}, {}, { fromMs: 57_000, writesStoppedMs: 3_000 }]),
    headline: 'PASS writes had not resumed when the load ended',
    says: ['stopping the leader stopped writes for at least 3 s'],
  },
  'leader-loss: one request per second': {
    result: () => drill('leader-loss', [{ writesStoppedMs: 1_000 }], { phase: { planned: 60 } }),
    headline: 'PASS killing the leader caused no errors',
  },
  'leader-loss: the cluster does not respond afterwards': {
    result: () => drill('leader-loss', [{}], { checked: 0, equalAfterMs: null }),
    headline: 'PASS killing the leader',
    says: ['the keys could not be read', 'could not confirm that the cluster recovered'],
    never: 'survives',
  },
  'leader-loss: no request': {
    result: () =>
      drill('leader-loss', [{ writesStoppedMs: null, p50Ms: null }], { phase: noRequest, acknowledged: 0, checked: 0 }),
    headline: 'INCONCLUSIVE this run does not show whether',
    says: ['the impact of killing the leader was not measured'],
    never: 'no acknowledged write was lost',
  },
  'partition: too short to count the writes on each side': {
    result: () => drill('partition', [{ toMs: 11_500 }]),
    headline: 'PASS partitioning the leader',
    never: 'side',
  },
  'rolling-restart: the leader restarts after the load': {
    result: () => drill('rolling-restart', [{}, {}, { role: 'leader', fromMs: 61_000 }]),
    headline: 'INCONCLUSIVE this run does not show whether',
    says: ['the load ended before stopping the leader', 'longer --duration'],
    never: 'clients are not affected',
  },
  'rolling-restart: a restart failed': {
    result: () => drill('rolling-restart', [{}, { error: 'no member was the leader' }]),
    headline: 'INCONCLUSIVE this run does not show whether',
    never: 'clients are not affected',
  },
  'rolling-restart: one request failed': {
    result: () => drill('rolling-restart', [{}, {}, {}], { phase: { errors: { Unavailable: 1 } } }),
    headline: 'FAIL etcd 3.4.23 on this host fails this drill',
    says: ['which event'],
  },
  'slow-disk: the slowest request takes 900 ms': {
    result: () => drill('slow-disk', [{}], { phase: { latency: histogram(6_000, 2, 900) } }),
    headline: 'PASS',
    says: ['no large rise in median latency'],
    never: 'no measurable impact',
  },
  'slow-member: no latency was measured': {
    result: () => drill('slow-member', [{ p50Ms: null }]),
    headline: 'PASS slowing a follower did not stop writes',
  },
  'list-storm: the event failed': {
    result: () => drill('list-storm', [{ error: 'permission denied' }]),
    headline: 'INCONCLUSIVE this run does not show whether',
    says: ['permission denied'],
  },
  'upgrade: the load ends before the last restart': {
    result: () => upgrade(61_000, 10),
    headline: 'INCONCLUSIVE this run does not show whether the upgrade from 3.5.21 to 3.6.4 works',
  },
  'upgrade: 40 % more latency in a sample of five seconds': {
    result: () => upgrade(20_000, 14),
    headline: 'PASS the upgrade from 3.5.21 to 3.6.4 works on an empty cluster',
    says: ['this test is too short to show whether performance changes'],
  },
};

it.each(Object.entries(cases).map(([name, row]) => [name, row.headline, row] as const))(
  'the report for the benchmark result "%s" claims no more than was measured, and begins with "%s"',
  (_, headline, { result, says = [], never }) => {
    const { word, verdict, meaning, facts, remedy, next } = judgeRun(result());
    const text = [`${word ?? verdict} ${meaning}`, ...facts, remedy ?? '', next === null ? '' : `next: ${next}`].join(
      '\n',
    );
    expect(text.slice(0, headline.length), text).toBe(headline);
    for (const words of says) expect(text).toContain(words);
    if (never !== undefined) expect(text).not.toContain(never);
  },
);

describe('a run that did not pass has a remedy, and does not suggest repeating the same command', () => {
  const failed = verdictCases.filter(({ verdict }) => ['FAIL', 'INVALID', 'INCONCLUSIVE'].includes(verdict));
  it.each(failed)('in the simulated scenario $what, whose verdict is $verdict', ({ changes }) => {
    const result = run(changes);
    const { remedy, targets, next } = judgeRun(result);
    expect(remedy ?? targets[0]!.causes[0]?.remedy).toMatch(/\w/);
    expect(next).not.toBe(result.command.join(' '));
  });

  it('even if the suggested value is already set', () => {
    const command = ['bench', 'run', 's', '--rate=80', '--target', 'etcd'];
    expect(judgeRun(run({ thresholds: { maxP99Ms: 1 }, run: { command } })).next).toBeNull();
  });
});
