/** Runs to compare, made of the sample results. */
import { ratiosOf } from '../../src/bench/result/ratios.ts';
import type { Probe, RunResult } from '../../src/bench/result/result.ts';
import { summarizeRun } from '../../src/bench/result/run-summary.ts';
import { sideBySide } from '../../src/bench/result/side-by-side.ts';
import { sampleResult } from './sample-result.ts';

/** A closed loop against one target, with a round for each factor of its usual rate. */
export function roundsAt(factors: readonly number[]): RunResult {
  const {
    targets,
    rounds: [first],
    ...result
  } = sampleResult('two-targets');
  const rounds = factors.map((factor, round) => {
    const phases = first!.phases.map((phase) => ({ ...phase, completed: Math.round(phase.completed * factor) }));
    return { ...first!, round, phases };
  });
  return { ...result, targets: targets.slice(0, 1), rounds, roundsAsked: rounds.length, ratios: [] };
}

/** Both in one run, as two builds. */
export function inTurns(old: RunResult, changed: RunResult, versions = ['3.6.4', '3.7.1']): RunResult {
  const names = ['etcd@/opt/old/etcd', 'etcd@/opt/new/etcd'];
  const rounds = [old, changed].flatMap((run, i) =>
    run.rounds.map((round) => ({ ...round, target: names[i]!, server: { ...round.server, version: versions[i]! } })),
  );
  const targets = names.map((name) => ({ ...old.targets[0]!, name }));
  const command = ['bench', 'run', old.workloadFile, ...names.flatMap((name) => ['--target', name])];
  return { ...old, command, targets, rounds, ratios: ratiosOf(names, rounds) };
}

/** `bench report before after` */
export function compared(before: RunResult, after: RunResult, worseMax: number | null = null): RunResult {
  const runs = [
    { name: 'before', result: before },
    { name: 'after', result: after },
  ];
  return sideBySide(runs, worseMax);
}

/** `--search nodes`: the whole load held at `nodes`, and failed 8 % above. Its clients and its thresholds follow the nodes. */
export function searchedNodes(nodes: number): RunResult {
  const result = sampleResult('pass');
  const [{ achievedPerSec, offeredPerSec, latency }] = summarizeRun(result) as [
    ReturnType<typeof summarizeRun>[number],
  ];
  const held: Probe = {
    ...{ value: nodes, ratePerSec: offeredPerSec, achievedPerSec: achievedPerSec!, p99Ms: latency.summary.p99 },
    ...{ errorFraction: 0, holds: true, confirms: true },
  };
  const failed = { ...held, value: nodes * 1.08, p99Ms: 300, holds: false, broken: 'p99 300 ms, limit 100 ms' };
  const goal = { p99Ms: 100, errorFraction: 0.01, probeMs: 20_000 };
  return {
    ...result,
    workload: { ...result.workload, parameters: { nodes }, clients: nodes / 10 },
    search: { goal, parameter: { name: 'nodes', value: 1_000 }, probes: [held, failed] },
  };
}
