/** What `bench run` is asked to do: flags and workload become a question and its targets. Nothing is started or written here. */
import { Failure } from '../base/failure.ts';
import { targetFailure } from '../client/control.ts';
import { openControl } from '../bench/guards/control-clients.ts';
import { checkGuards } from '../bench/guards/preflight.ts';
import { readDisks } from '../bench/targets/disks.ts';
import type { Target } from '../bench/targets/target.ts';
import { chooseTargets } from '../bench/targets/targets.ts';
import { withoutCompaction } from '../bench/workload/compaction.ts';
import { isUpgrade } from '../bench/workload/upgrade-event.ts';
import { parseExperiment, readWorkloadText } from '../bench/workload/workload-file.ts';
import { type Experiment, networkOf } from '../bench/workload/workload.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { readUser, withNamedCluster } from './connection-options.ts';
import type { Typed } from './flags.ts';
import { tellWaiting } from './output.ts';
import { channelOf, type Run } from './run-load.ts';
import { readRunOptions, type RunOptions } from './run-options.ts';
import type { SearchedParameter } from './run-search-parameter.ts';

/** For clusters that are compared. It is fixed before: who stops when it looks sure finds differences where there are none. */
const comparedRounds = 5;

export type RunPlan = Omit<Run, 'startedAt' | 'directory' | 'pool' | 'metrics' | 'part'> & {
  readonly experiment: Experiment;
};

/** Throws a Failure for the first mistake. */
export async function planRun(typed: Typed): Promise<RunPlan> {
  const { positional, flags, words } = await withNamedCluster(typed, process.env);
  const options = await readRunOptions(positional, flags);
  const readWith = await workloadReader(options);
  const { asked, targets } = await withTargets(readWith([]), options, words);
  const parameter = options.search === null ? undefined : await parameterOf(options.search, asked, readWith);
  if ((asked.goal !== null || parameter !== undefined) && targets.length > 1)
    throw new Failure(
      'TARGET',
      `${asked.goal === null ? '--search' : 'a workload with a goal'} supports only one --target`,
      {
        remedy: 'run it once for each target',
      },
    );
  const { stallsFrom } = options;
  const stalls =
    stallsFrom === null ? undefined : await (await import('./run-stalls.ts')).readStalls(stallsFrom, asked);
  const usual = options.cluster !== null && targets.length > 1 ? comparedRounds : 1;
  return {
    ...{ options, experiment: asked, workload: asked.workload, parameter, stalls, targets, words },
    rounds: options.gate === null ? (options.rounds ?? asked.rounds ?? usual) : 1,
    variables: flags.variables,
    user: await readUser(flags, process.env),
  };
}

/** The workload with more overrides. */
type WorkloadReader = (set: readonly string[]) => Experiment;

async function workloadReader({ workloadFile, overrides, disks, cluster }: RunOptions): Promise<WorkloadReader> {
  const found = await readDisks(disks);
  if (workloadFile === '-') tellWaiting('the workload');
  const { text, path } = await readWorkloadText(workloadFile);
  return (set) => {
    const parsed = parseExperiment(text, path, { ...overrides, set: [...overrides.set, ...set] }, found);
    return cluster === null ? parsed : withoutCompaction(parsed);
  };
}

/** A gate and an upgrade change the workload too. */
async function withTargets(
  read: Experiment,
  options: RunOptions,
  words: readonly string[],
): Promise<{ readonly asked: Experiment; readonly targets: readonly Target[] }> {
  if (options.gate !== null)
    return (await import('./run-gate.ts')).plannedGate(read, options.gate, words, (asked) => targetsOf(asked, options));
  if (options.upgrade !== null || read.workload.events.some(isUpgrade))
    return (await import('./run-upgrade.ts')).plannedUpgrade(read, options);
  return { asked: read, targets: targetsOf(read, options) };
}

function targetsOf({ workload, variants }: Experiment, options: RunOptions): readonly Target[] {
  const isDrill = networkOf(workload) !== null || workload.events.length > 0;
  const clusters = clustersOf(options);
  const metrics = options.cluster?.metrics;
  const targets = chooseTargets({
    targets: options.targets,
    clusters,
    metrics,
    variants,
    isDrill,
    random: Math.random,
  });
  if (clusters.length === 0 || workload.tls !== true) return targets;
  throw new Failure('TARGET', '"tls: true" in a workload applies only to servers that bench starts', {
    remedy: 'remove it, and use https:// URLs in --endpoints for TLS',
  });
}

function clustersOf({ cluster }: RunOptions): readonly (readonly Endpoint[])[] {
  return cluster === null ? [] : [cluster.endpoints, ...cluster.others];
}

async function parameterOf(name: string, asked: Experiment, readWith: WorkloadReader): Promise<SearchedParameter> {
  const { searchedParameter } = await import('./run-search-parameter.ts');
  return searchedParameter(name, asked, (value) => readWith([`${name}=${value}`]).workload);
}

/** Throws a Failure for a load that would do harm, and for a target that is not there, before another one gets a load. */
export async function checkPlan({ options, workload, targets, user }: RunPlan, signal: AbortSignal): Promise<void> {
  const disposable = options.cluster === null;
  for (const load of [workload, ...targets.flatMap(({ variant }) => variant?.workload ?? [])])
    checkGuards({ workload: load, parent: options.prefix, maxBytes: options.maxBytes, disposable });
  for (const target of targets) await target.check();
  if (targets.length === 1) return;
  try {
    for (const endpoints of clustersOf(options))
      await (await openControl(endpoints, channelOf(options), user, signal)).close();
  } catch (thrown) {
    throw targetFailure(thrown) ?? thrown;
  }
}
