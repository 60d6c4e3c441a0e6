/** A run with all its settings, and how it sends one load. */
import { cpus } from 'node:os';
import {
  type ExperimentEvents,
  type ExperimentOutcome,
  type ExperimentSpec,
  runExperiment,
} from '../bench/experiment/experiment.ts';
import type { RunMeters } from '../bench/load/live-meters.ts';
import type { ThreadPool } from '../bench/load/load-threads.ts';
import type { ClusterStalls } from '../bench/result/cluster-stalls.ts';
import type { PlacementSurvey } from '../bench/result/placement.ts';
import type { IdleProbes } from '../bench/result/controls.ts';
import type { Environment, RateSearch, RunResult } from '../bench/result/result.ts';
import type { Placement } from '../bench/targets/placement.ts';
import type { Log, Target } from '../bench/targets/target.ts';
import type { Experiment, Workload } from '../bench/workload/workload.ts';
import type { ChannelSettings } from '../client/channel.ts';
import type { User } from '../client/token-source.ts';
import type { Interrupts } from './interrupts.ts';
import type { MetricsListener } from './metrics-listener.ts';
import { quietLog } from './output.ts';
import type { Progress } from './progress.ts';
import type { RunOptions } from './run-options.ts';
import type { PartOfRun } from './run-part.ts';
import type { SearchedParameter } from './run-search-parameter.ts';

/** The limit for connecting. */
const connectTimeoutMs = 5_000;
/** A member that stops answering is noticed after a second, and given up two and a half seconds later. */
const keepAliveMs = 1_000;
const keepAliveTimeoutMs = 2_500;
/** Short pauses between attempts to connect, because a tested cluster has few clients. */
const reconnect = { baseMs: 100, maxMs: 2_000 };
/** An API server reads pages of 10,000 pods, with up to 20 kB each. */
const replyBytesMax = 256 * 1024 * 1024;

/** All settings of a run. */
export interface Run {
  readonly options: RunOptions;
  readonly user: User | null;
  readonly workload: Workload;
  /** How the rate was found, if the experiment has a goal. */
  readonly search?: RateSearch | undefined;
  readonly limitLoad?: RunResult['limitLoad'];
  /** The searched workload at another value. Throws a Failure if it does not accept that value. */
  readonly loadAt?: (value: number) => Workload;
  /** What `--search` looks for. */
  readonly parameter?: SearchedParameter | undefined;
  /** From `--stalls-from`. */
  readonly stalls?: ClusterStalls | undefined;
  readonly targets: readonly Target[];
  /** The other settings of the workload file. */
  readonly experiment?: Experiment | undefined;
  /** The rounds for each target. */
  readonly rounds: number;
  readonly startedAt: Date;
  readonly directory: string;
  /** The arguments for the command that repeats the run, with flags from variables. */
  readonly words: readonly string[];
  /** The names of these variables. */
  readonly variables: readonly string[];
  readonly pool: ThreadPool;
  /** The listener of `--metrics-listen`. */
  readonly metrics: MetricsListener | null;
  /** This process sends one part of the load; undefined if it sends all. */
  readonly part?: PartOfRun | undefined;
  /** Undefined without `--ssh` and `--kube`. */
  readonly remote?: RemoteRun | undefined;
}

export interface RemoteRun {
  readonly placement: Placement;
  readonly survey: PlacementSurvey;
  /** Aborts with a Failure when the connection to any host is lost. */
  readonly lost: AbortSignal;
  /** Null if this process sends the load. */
  readonly generator: { readonly environment: Environment; readonly runExperiment: typeof runExperiment } | null;
  /** Prepares the host of this member to send a load. */
  runBeside(member: number): Promise<typeof runExperiment>;
  probeIdle(bytesPerSec: number, signal: AbortSignal): Promise<IdleProbes>;
}

/** The CPUs of the load generator's host. */
export function generatorCpus({ remote }: Run): number {
  return remote?.generator?.environment.cpuCount ?? cpus().length;
}

/** Who looks on while a load is sent, and who may end it. */
export interface Watchers {
  readonly meters: RunMeters | undefined;
  readonly events: ExperimentEvents;
  readonly interrupts: Interrupts;
}

/** Runs all rounds, without output about the result. */
export function sendLoad(run: Run, { meters, events, interrupts }: Watchers): Promise<ExperimentOutcome> {
  return (run.remote?.generator?.runExperiment ?? runExperiment)(specOf(run, meters), events, interrupts);
}

export function specOf(run: Run, meters: RunMeters | undefined): ExperimentSpec {
  const { options, workload, targets, rounds, user, directory, part } = run;
  const loading = import('../bench/load/load.ts'); // loads while the target is checked
  return {
    ...{ workload, targets, rounds, user, directory, meters },
    channel: channelOf(options),
    parent: options.prefix,
    maxBytes: options.maxBytes,
    meeting: part?.meeting,
    load: async (spec, loadEvents, signal) => {
      const sent = await (await loading).runLoad(spec, loadEvents, signal, run.pool);
      part?.reports.push(...(sent.reports ?? []));
      return sent;
    },
  };
}

export function channelOf({ transport, cluster }: Pick<RunOptions, 'transport' | 'cluster'>): ChannelSettings {
  return {
    ...{ transport, tls: cluster?.tls ?? null, connectTimeoutMs, keepAliveMs, keepAliveTimeoutMs, reconnect },
    maxReceiveBytes: replyBytesMax,
    heldBytesMax: 2 * replyBytesMax,
  };
}

/** The callbacks for progress and log lines. */
export function experimentEvents(progress: Progress, quiet: boolean): ExperimentEvents {
  if (quiet) return { log: quietLog, onProgress: () => {}, onCleanup: () => {} };
  const log: Log = {
    info: (line) => progress.line(line),
    warn: (line) => progress.line(`warning: ${line}`),
  };
  return {
    log,
    onProgress: (title, load) => progress.update(title, load),
    onCleanup: (title, keys) => progress.status(`${title}  cleaning up: ${keys} keys deleted`),
  };
}
