/** A value that appears twice in a report must be the same number, with the same digits, in both places. */
import { expect, it } from 'vitest';
import { formatDurationMs } from '../../src/base/duration.ts';
import { searchRate } from '../../src/bench/experiment/capacity.ts';
import type { Probe, RunResult } from '../../src/bench/result/result.ts';
import { ratiosOf } from '../../src/bench/result/ratios.ts';
import { summarizeRun } from '../../src/bench/result/run-summary.ts';
import type { Variant } from '../../src/bench/workload/workload.ts';
import { during, late, runWith } from '../checks/cause-cases.ts';
import { comparedTimeouts, quiet } from '../tools/compared-timeouts.ts';
import { figuresTwice } from '../tools/figures-twice.ts';
import { compared, roundsAt, searchedNodes } from '../tools/sample-comparisons.ts';
import { reportOf } from '../tools/sample-report.ts';
import { sampleResult, scenarios } from '../tools/sample-result.ts';

const two = sampleResult('two-targets');

/** Rounds that differ much, as on a machine with other programs: their mean and their median are far apart. */
function unsteady(result: RunResult): RunResult {
  const factors = [0.4, 1, 1.1];
  const rounds = result.rounds.map((round) => ({
    ...round,
    phases: round.phases.map((phase) => ({ ...phase, completed: Math.round(phase.completed * factors[round.round]!) })),
  }));
  return { ...result, rounds, ratios: ratiosOf([...result.targets.map(({ name }) => name)], rounds) };
}

const disk = { name: 'a', directory: '/a', device: '/dev/vda', fileSystem: 'ext4', options: 'rw' };

/** The same disk, alone and beside a neighbour. */
function comparedDisks(): RunResult {
  const plain = { members: 1, flags: {}, set: {}, data: disk, wal: null, workload: two.workload };
  const targets = two.targets.map((target, i) => {
    const neighbour = i === 0 ? null : { bytesPerSec: 1, sync: true };
    const variant: Variant = { ...plain, name: target.name, neighbour };
    return { ...target, variant };
  });
  return unsteady({ ...two, targets });
}

/** The disk is the cause, and the preload had slower syncs than the load. */
function afterSlowPreload(): RunResult {
  const member = (second: number) =>
    second < 2 ? { walFsyncP99Ms: 900 } : during(9, 12)({ walFsyncP99Ms: 600 })(second);
  return runWith({ late, phase: { offsetMs: 2_000 }, member });
}

/** The least value failed twice: the servers were cold the first time. */
function failedSearch(): RunResult {
  const result = sampleResult('slow-disk');
  const { achievedPerSec, latency } = summarizeRun(result)[0]!;
  const busy = {
    cpuFraction: 1,
    memberCpuCores: 1,
    diskBusyFraction: 0,
    walFsyncP99Ms: 1,
    backendCommitP99Ms: 1,
    peerRoundTripMs: null,
  };
  const tried = (p99Ms: number): Probe => {
    const broken = `p99 ${formatDurationMs(p99Ms)}, limit 50 ms`;
    return {
      value: 1,
      ratePerSec: 1_000,
      achievedPerSec: achievedPerSec!,
      p99Ms,
      errorFraction: 0,
      holds: false,
      broken,
      busy,
    };
  };
  const probes = [tried(71.9), { ...tried(latency.summary.p99!), again: true as const }];
  return { ...result, search: { ...searchedNodes(1).search!, probes } };
}

/** Under the name that it has beside another run. */
function named(name: string, result: RunResult): RunResult {
  const rounds = result.rounds.map((round) => ({ ...round, target: name }));
  return { ...result, targets: [{ ...result.targets[0]!, name }], rounds };
}

/** Each alone, and both side by side. */
function saved(before: RunResult, after: RunResult): readonly RunResult[] {
  return [named('before', before), named('after', after), compared(before, after)];
}

const reports: readonly (readonly [what: string, ...results: RunResult[]])[] = [
  ...scenarios.map((scenario) => [scenario, sampleResult(scenario)] as const),
  ['two unsteady targets', unsteady(two)],
  ['a comparison of disks', comparedDisks()],
  ['a comparison of election timeouts', comparedTimeouts(quiet, quiet)],
  ['a load after a slow preload', afterSlowPreload()],
  ['a search', searchedNodes(2_000)],
  ['a search that found nothing', failedSearch()],
  ['saved runs of unsteady rounds', ...saved(roundsAt([0.4, 1, 1.1]), roundsAt([2, 2.1, 0.9]))],
  ['saved runs at a fixed rate', ...saved(sampleResult('pass'), sampleResult('pass'))],
];

const cases = reports.map(([what, ...results]) => ({ what, results }));

it.each(cases)(
  'a benchmark report shows the same value wherever a metric appears (sample result $what)',
  async ({ results }) => {
    const figures = await figuresTwice(...results.map(reportOf));
    expect(figures.size).toBeGreaterThanOrEqual(5 * results.at(-1)!.targets.length);
    for (const [what, values] of figures)
      expect([...values.keys()], `${what}: ${JSON.stringify([...values])}`).toHaveLength(1);
  },
);

it('the consistency check detects a metric that appears with two different values', async () => {
  const figures = await figuresTwice({
    ...reportOf(sampleResult('pass')),
    verdict: reportOf(afterSlowPreload()).verdict,
  });
  expect(figures.get('etcd: slowest')!.size).toBe(2);
  expect([...figures.get('etcd: worst fsync')!.values()]).toEqual([['cause', 'wal-fsync-latency']]);
});

it('a trial of a capacity search has the same values that the report shows, even with several rounds and phases', async () => {
  const load = sampleResult('pass');
  const [round] = load.rounds;
  const [quick, slow] = [round!.phases[1]!, sampleResult('slow-disk').rounds[0]!.phases[1]!];
  const rounds = [
    { ...round!, phases: [quick, slow] },
    { ...round!, round: 1, phases: [quick, quick] },
  ];
  const none = (): null => null;
  const { search } = await searchRate({
    ...{ workload: load.workload, goal: { p99Ms: 1, errorFraction: 0, probeMs: 1 }, climbs: false, nowMs: () => 0 },
    ...{ disturbedBy: none, refusal: none, usedUp: none, onNext: none, onProbe: none },
    measure: () => Promise.resolve(rounds),
    roundsOf: (measured) => measured,
  });
  const { achievedPerSec, latency } = summarizeRun({ ...load, rounds })[0]!;
  expect(search.probes[0]).toMatchObject({ achievedPerSec, p99Ms: latency.summary.p99 });
});
