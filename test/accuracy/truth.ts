/** Runs a load against a truth server and replays the plan's intended times through the server's own log. */
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { utf8 } from '../../src/base/bytes.ts';
import { createSchedule } from '../../src/bench/plan/arrival.ts';
import { runLoad } from '../../src/bench/load/load.ts';
import { arrivalSeed } from '../../src/bench/plan/plan.ts';
import type { PhaseResult } from '../../src/bench/result/result.ts';
import { numberDigits, type Arrival, type Phase, type Workload } from '../../src/bench/workload/workload.ts';
import type { TransportName } from '../../src/client/channel.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';

export type Behaviour =
  | { readonly kind: 'stall'; readonly fromMs: number; readonly forMs: number; readonly everyMs: number }
  | { readonly kind: 'delay'; readonly ms: number }
  | { readonly kind: 'delays'; readonly ms: readonly number[] };

export interface Trial {
  readonly behaviour: Behaviour;
  readonly arrival: Extract<Arrival, { model: 'open' }>;
  readonly durationMs: number;
  readonly clients: number;
  readonly transport: TransportName;
}

export type Percentile = 'p50' | 'p99' | 'p999' | 'max';
export const percentiles: readonly Percentile[] = ['p50', 'p99', 'p999', 'max'];

export interface Measured {
  readonly phase: PhaseResult;
  /** From the intended time to the departure of the reply, in ms, of every request of the plan; sorted. */
  readonly truthMs: readonly number[];
  /**
   * From the intended time until the server had written the reply, in ms; sorted. Later than the departure on a busy
   * machine.
   */
  readonly writtenMs: readonly number[];
}

const prefix = '/truth/';
const keys: Workload['keys'] = {
  ...{ sizeBytes: { kind: 'fixed', bytes: 16 }, count: 100_000 },
  ...{ order: 'sequential', zipfTheta: 0.9 },
};

/** Null if the machine was too busy to release the whole plan. */
export async function measure(trial: Trial): Promise<Measured | null> {
  const args = [JSON.stringify(trial.behaviour), String(prefix.length), String(numberDigits(keys))];
  const server = fork(new URL('truth-server.mjs', import.meta.url), args, { execArgv: [] });
  try {
    const [{ port }] = (await once(server, 'message')) as [{ port: number }];
    return await loadAndReplay(trial, port, server);
  } finally {
    server.kill();
  }
}

interface ServerLog {
  readonly arrivalsMs: readonly number[];
  readonly departuresMs: readonly number[];
  readonly writtenMs: readonly number[];
}

async function loadAndReplay(trial: Trial, port: number, server: ChildProcess): Promise<Measured | null> {
  const workload = workloadOf(trial);
  let startMs = 0;
  const outcome = await runLoad(
    {
      workload,
      endpoints: [parseEndpoint(`127.0.0.1:${port}`)],
      channel: { transport: trial.transport, tls: null, connectTimeoutMs: 5000, keepAliveMs: 0, maxReceiveBytes: 1e6 },
      leader: null,
      absent: [],
      token: null,
      prefix: utf8(prefix),
      bound: null,
    },
    {
      onProgress: () => {},
      onPhaseStart: (_index, atMs) => (startMs = atMs),
      onPhaseEnd: () => {},
      findLeader: () => Promise.resolve(null),
      renewToken: () => Promise.resolve(null),
    },
    new AbortController().signal,
  );
  server.send('log');
  const [log] = (await once(server, 'message')) as [ServerLog];
  const phase = outcome.phases.at(-1)!;
  // Such a run would be INVALID.
  if (phase.released < phase.planned) return null;
  return { phase, ...replay(workload, startMs, log, phase.planned) };
}

/** Departure minus intended time, request by request: no histogram is involved. */
function replay(workload: Workload, startMs: number, log: ServerLog, requests: number): Omit<Measured, 'phase'> {
  const { arrival, durationMs, count } = workload.phases.at(-1)!;
  if (arrival.model === 'closed') throw new Error('a closed loop has no intended times');
  const schedule = createSchedule(arrival, {
    durationMs,
    count,
    seed: arrivalSeed(workload, workload.phases.length - 1),
  });
  const truthMs: number[] = [];
  const writtenMs: number[] = [];
  for (let i = 0; i < requests; i++) {
    const intendedMs = startMs + schedule.timeUs(i) / 1e3;
    const arrivalMs = log.arrivalsMs[i];
    const departureMs = log.departuresMs[i];
    if (typeof arrivalMs !== 'number' || typeof departureMs !== 'number') throw new Error(`request ${i} never came`);
    if (arrivalMs < intendedMs) throw new Error(`request ${i} came ${intendedMs - arrivalMs} ms before its time`);
    truthMs.push(departureMs - intendedMs);
    writtenMs.push(log.writtenMs[i]! - intendedMs);
  }
  const ascending = (a: number, b: number): number => a - b;
  return { truthMs: truthMs.sort(ascending), writtenMs: writtenMs.sort(ascending) };
}

/** Of sorted values, by nearest rank. */
export function percentileOf(sorted: readonly number[], percentile: Percentile): number {
  const fraction = { p50: 0.5, p99: 0.99, p999: 0.999, max: 1 }[percentile];
  return sorted[Math.max(1, Math.ceil(fraction * sorted.length)) - 1]!;
}

/** The tolerance: 2 %, or 0.2 ms if that is more. */
export function toleranceMs(truthMs: number): number {
  return Math.max(truthMs * 0.02, 0.2);
}

const mix = [{ op: 'put', weight: 1 }] as const;
/**
 * While V8 compiles the generator and the server, its threads take both cores of a small host for milliseconds. V8 optimizes
 * a function after a number of calls, so the warm-up counts requests: a slow host or transport needs more time for them.
 */
const warmUp: Phase = {
  name: 'warm-up',
  warmUp: true,
  arrival: { model: 'closed' },
  durationMs: 10_000,
  count: 15_000,
  mix,
};

function workloadOf({ behaviour, arrival, durationMs, clients }: Trial): Workload {
  const load = { name: 'p', warmUp: false, arrival, durationMs, count: null, mix };
  return {
    name: 'truth',
    description: '',
    clients,
    connections: Math.min(clients, 10),
    spread: 'all',
    requestTimeoutMs: 5000,
    seed: 11,
    keys,
    values: { kind: 'fixed', bytes: 64 },
    preload: 0,
    phases: behaviour.kind === 'stall' ? [load] : [warmUp, load],
    events: [],
    thresholds: {},
  };
}
