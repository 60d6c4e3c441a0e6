/** Results of the workloads that come with bench, with the measurements that a test chooses. */
import { ratiosOf } from '../../src/bench/result/ratios.ts';
import type { DrillResult, EventResult, PhaseResult, Probe, RunResult } from '../../src/bench/result/result.ts';
import {
  parseExperiment,
  parseWorkload,
  readWorkloadText,
  shippedWorkloads,
} from '../../src/bench/workload/workload-file.ts';
import { noOverrides } from '../../src/bench/workload/workload-overrides.ts';
import type { Experiment } from '../../src/bench/workload/workload.ts';
import { type Changes, histogram, run } from '../checks/run-cases.ts';

const files = new Map(
  await Promise.all(shippedWorkloads.map(async (name) => [name, await readWorkloadText(name)] as const)),
);

function experimentOf(name: string, disks: readonly string[] = [], set: readonly string[] = []): Experiment {
  const { text, path } = files.get(name)!;
  const named = disks.map((disk) => {
    return { name: disk, directory: `/${disk}`, device: `/dev/${disk}`, fileSystem: 'xfs', options: 'rw' };
  });
  return parseExperiment(text, path, { ...noOverrides, set }, named);
}

/** One round of one minute, in which 6,000 requests took 2 ms each. */
export function load(name: string, changes: Changes = {}): RunResult {
  const { text, path } = files.get(name)!;
  return { ...run(changes), workload: parseWorkload(text, path), workloadFile: name, command: ['bench', 'run', name] };
}

/** A round, or its throughput as a multiple of 100/s in a closed loop. */
export type Round = number | Partial<PhaseResult>;

const latencies = new Map<number, PhaseResult['latency']>();

/** A round at a fixed rate. */
export function p99(ms: number): Partial<PhaseResult> {
  const latency = latencies.get(ms) ?? histogram(6_000, ms);
  latencies.set(ms, latency);
  return { latency, fromRelease: latency };
}

interface Compared {
  readonly disks?: readonly string[];
  readonly set?: readonly string[];
}

/** Takes the rounds of each variant, or of each of two targets if the workload has no variants. */
export function comparison(name: string, measured: readonly (readonly Round[])[], how: Compared = {}): RunResult {
  const { workload, variants } = experimentOf(name, how.disks, how.set);
  const base = load(name);
  const [round] = base.rounds;
  const targets = measured.map((_, i) => {
    const variant = variants[i];
    return { ...base.targets[0]!, name: variant?.name ?? ['old', 'new'][i]!, ...(variant && { variant }) };
  });
  const rounds = measured.flatMap((ofTarget, i) =>
    ofTarget.map((each, at) => {
      const changed = typeof each === 'number' ? { model: 'closed' as const, completed: 6_000 * each } : each;
      return { ...round!, round: at, target: targets[i]!.name, phases: [{ ...round!.phases[0]!, ...changed }] };
    }),
  );
  const names = targets.map((target) => target.name);
  const roundsAsked = Math.max(...measured.map(({ length }) => length));
  return { ...base, workload, targets, rounds, roundsAsked, ratios: ratiosOf(names, rounds) };
}

/** Events of the workload's drill, 10 s apart, which were harmless unless they say otherwise. */
export function drill(
  name: string,
  events: readonly Partial<EventResult>[],
  { phase = {}, ...changes }: Partial<DrillResult> & Pick<Changes, 'phase'> = {},
): RunResult {
  const planned = experimentOf(name).workload.events;
  const result: DrillResult = {
    events: events.map((event, i) => {
      const { action, member } = planned[i] ?? planned[0]!;
      const role = member === null ? null : member === 'leader' ? member : 'follower';
      const fromMs = 10_000 * (i + 1);
      const measured = { fromMs, toMs: fromMs + 5_000, writesStoppedMs: 20, p50Ms: 2, error: null };
      return { action, role, words: action, endpoint: 'http://127.0.0.1:23790', ...measured, ...event };
    }),
    ...{ quietP50Ms: 2, acknowledged: 6_000, checked: 6_000, lost: 0, lostKeys: [], equalAfterMs: 12, ...changes },
  };
  return load(name, { phase, round: { drill: result } });
}

/** A search of `capacity` for a rate, or of `kubernetes` for its nodes. Probes are full runs that pass, by default. */
export function search(
  name: 'capacity' | 'kubernetes',
  probes: readonly (Partial<Probe> & { readonly value: number })[],
  { phase = {}, ...changes }: Partial<RunResult['search']> & Pick<Changes, 'phase'> = {},
): RunResult {
  const isRate = name === 'capacity';
  const result = load(name, { phase });
  const all = probes.map(({ value, ...probe }): Probe => {
    const passed = { p99Ms: 20, errorFraction: 0, holds: true, confirms: true } as const;
    return { ratePerSec: value, achievedPerSec: value, ...(!isRate && { value }), ...passed, ...probe };
  });
  const goal = { p99Ms: 100, errorFraction: 0.01, probeMs: 5_000 };
  return {
    ...result,
    workload: { ...result.workload, watchers: undefined, thresholds: { maxP99Ms: 100 } },
    search: { goal, probes: all, ...(!isRate && { parameter: { name: 'nodes', value: 1_000 } }), ...changes },
  };
}
