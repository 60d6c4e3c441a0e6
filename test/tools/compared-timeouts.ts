/** Simulated results of the timeouts experiment, and the stalls of a simulated real cluster. */
import type { ClusterStalls, StallBucket, StallSeries } from '../../src/bench/result/cluster-stalls.ts';
import type { EventResult, Leadership, RoundResult, RunResult } from '../../src/bench/result/result.ts';
import { sampleResult } from './sample-result.ts';

const plain = sampleResult('two-targets');
export const quiet: Leadership = { elections: [], silences: [] };
/** On the clock of its round. */
export const afterLoadBegan = plain.rounds[0]!.phases[1]!.offsetMs + 1_000;
export const election: Leadership = { ...quiet, elections: [{ atMs: afterLoadBegan, endpoint: 'x' }] };
export const gapOf = (ms: number): Leadership => ({ ...quiet, silences: [{ atMs: afterLoadBegan, ms }] });

export interface Setting {
  /** The heartbeat interval is a tenth of it. */
  readonly timeoutMs: number;
  readonly leadership?: Leadership;
  /** Default: 1.4 times the timeout. */
  readonly failoverMs?: number;
  /** Adds a confirmation run of ten minutes. */
  readonly confirmation?: Leadership;
}

/** After `calmMs` of load, the leader is killed `trials` times. One round each, because merging histograms is slow. */
export function sweepOf(settings: readonly Setting[], { trials = 5, calmMs = 10_000 } = {}): RunResult {
  const [target, round] = [plain.targets[0]!, plain.rounds[0]!];
  const fromMs = round.phases[1]!.offsetMs + calmMs;
  const killed = { action: 'kill', role: 'leader', words: 'killed', endpoint: null, toMs: null, error: null } as const;
  const targets = settings.map(({ timeoutMs }) => {
    const name = `${timeoutMs} ms`;
    const flags = { 'heartbeat-interval': String(timeoutMs / 10), 'election-timeout': String(timeoutMs) };
    const nowhere = { data: null, wal: null, neighbour: null };
    return { ...target, name, variant: { name, members: 3, flags, set: {}, ...nowhere, workload: plain.workload } };
  });
  const measured = settings.map(({ timeoutMs, leadership = quiet, failoverMs = 1.4 * timeoutMs }, i) => {
    const events = new Array<EventResult>(trials).fill({ ...killed, fromMs, writesStoppedMs: failoverMs, p50Ms: null });
    const drill = { events, quietP50Ms: null, acknowledged: 1, checked: 1, lost: 0, lostKeys: [], equalAfterMs: 1 };
    return { ...round, target: targets[i]!.name, drill, leadership };
  });
  const confirmations = settings.flatMap(({ confirmation }, i) => {
    if (confirmation === undefined) return [];
    const { name, variant } = targets[i]!;
    const info = { ...target, name: `${name}, confirmation`, variant, confirms: name };
    return { info, round: confirmationRound(info.name, 600_000, confirmation) };
  });
  return {
    ...plain,
    ...{ roundsAsked: 1, ratios: [] },
    targets: [...targets, ...confirmations.map(({ info }) => info)],
    rounds: [...measured, ...confirmations.map((each) => each.round)],
  };
}

export function confirmationRound(target: string, elapsedMs: number, leadership: Leadership): RoundResult {
  const round = plain.rounds[0]!;
  const phases = round.phases.map((phase) => {
    const scale = elapsedMs / phase.elapsedMs;
    return phase.warmUp ? phase : { ...phase, elapsedMs, completed: Math.round(phase.completed * scale) };
  });
  return { ...round, target, phases, drill: null, leadership };
}

/** Two settings, of 500 and 1000 ms. */
export function comparedTimeouts(short: Leadership, long: Leadership): RunResult {
  return sweepOf([
    { timeoutMs: 500, leadership: short },
    { timeoutMs: 1_000, leadership: long },
  ]);
}

export const dayMs = 86_400_000;

/** A month of a cluster whose slowest stalls are in `bucket`. By default they are harmless. */
export function stallsOf(
  bucket: StallBucket = { minMs: 16, maxMs: 32, count: 40 },
  { kind = 'fsync', ...more }: Partial<ClusterStalls & Pick<StallSeries, 'kind'>> = {},
): ClusterStalls {
  const { periodMs = 30 * dayMs } = more;
  return {
    ...{ bundle: 'prod.tgz', periodMs, isComplete: true, lateHeartbeats: 0, roundTripMs: 1 },
    ...{ heartbeatMs: 100, timeoutMs: 1_000, series: [{ member: 'cp2', kind, periodMs, buckets: [bucket] }] },
    ...more,
  };
}
