/** What `bench run` is asked to do: flags and workload become a question and its targets. Nothing is started here. */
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
import { type Disk, type Experiment, networkOf } from '../bench/workload/workload.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { readUser, withNamedCluster } from './connection-options.ts';
import { downloadTargets } from './download-etcd.ts';
import type { Typed } from './flags.ts';
import { tellWaiting } from './output.ts';
import { fitToPlacement, type PlacementOptions, readPlacement } from './placement-options.ts';
import { channelOf, type RemoteRun, type Run } from './run-load.ts';
import { readRunOptions, type RunOptions } from './run-options.ts';
import type { SearchedParameter } from './run-search-parameter.ts';

/** For clusters that are compared. It is fixed before: who stops when it looks sure finds differences where there are none. */
const comparedRounds = 5;

export type RunPlan = Omit<Run, 'startedAt' | 'directory' | 'pool' | 'metrics' | 'part'> & {
  readonly experiment: Experiment;
  /** Null for local members. Otherwise the experiment and its targets are provisional, until `placeOn` replaces them. */
  readonly placement: PlacementOptions | null;
  placeOn(remote: RemoteRun): Pick<Run, 'experiment' | 'targets'>;
};

/** Throws a Failure for the first mistake. */
export async function planRun(typed: Typed): Promise<RunPlan> {
  const { positional, flags, words } = await withNamedCluster(typed, process.env);
  const placement = flags.has('ssh') || flags.has('kube') ? readPlacement(flags) : null;
  const options = { ...(await readRunOptions(positional, flags)), ...(placement && { targets: placement.targets }) };
  const readWith = await workloadReader(options, placement);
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
  return {
    ...{ options, experiment: asked, workload: asked.workload, parameter, stalls, targets, words, placement },
    placeOn: (remote) => {
      const experiment = readWith([], remote.survey.hosts[0]!.disks);
      return { experiment, targets: targetsOf(experiment, options, remote) };
    },
    rounds:
      options.gate === null ? (options.rounds ?? asked.rounds ?? defaultRounds(asked, targets, options, placement)) : 1,
    variables: flags.variables,
    user: await readUser(flags, process.env),
  };
}

function defaultRounds(
  { goal, workload }: Experiment,
  targets: readonly Target[],
  { cluster, search }: RunOptions,
  placement: PlacementOptions | null,
): number {
  if (placement === null) return cluster !== null && targets.length > 1 ? comparedRounds : 1;
  if (goal !== null || search !== null || workload.events.length > 0 || workload.maintenance) return 1;
  // Each member leads one round, and a comparison needs three for its interval.
  return Math.max(placement.size, targets.length > 1 ? 3 : 1);
}

/** The workload with more overrides, or with the disks as a remote host has described them. */
type WorkloadReader = (set: readonly string[], disks?: readonly Disk[]) => Experiment;

async function workloadReader(
  { workloadFile, overrides, disks, cluster }: RunOptions,
  placement: PlacementOptions | null,
): Promise<WorkloadReader> {
  const found =
    placement?.disks.map((disk) => ({ ...disk, device: '', fileSystem: '', options: '' })) ?? (await readDisks(disks));
  if (workloadFile === '-') tellWaiting('the workload');
  const { text, path } = await readWorkloadText(workloadFile);
  return (set, described = found) => {
    const named = described.filter(({ name }) => name !== '');
    const parsed = parseExperiment(text, path, { ...overrides, set: [...overrides.set, ...set] }, named, {
      anyWorkload: placement !== null,
    });
    if (placement !== null) return fitToPlacement(parsed, placement);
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

function targetsOf(
  { workload, variants, isMatrix }: Experiment,
  options: RunOptions,
  remote?: RemoteRun,
): readonly Target[] {
  const isDrill = networkOf(workload) !== null || workload.events.length > 0;
  const clusters = clustersOf(options);
  const metrics = options.cluster?.metrics;
  const targets = chooseTargets({
    targets: options.targets,
    clusters,
    metrics,
    variants,
    isMatrix,
    isDrill,
    random: Math.random,
    placement: remote?.placement,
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
  return searchedParameter(name, asked, (value, ...more) => readWith([`${name}=${value}`, ...more]).workload);
}

/** Throws a Failure for a load that would do harm, and for a target that is not there, before another one gets a load. */
export async function checkPlan(
  { options, workload, targets, user, placement }: RunPlan,
  signal: AbortSignal,
): Promise<void> {
  const disposable = options.cluster === null;
  for (const load of [workload, ...targets.flatMap(({ variant }) => variant?.workload ?? [])])
    checkGuards({ workload: load, parent: options.prefix, maxBytes: options.maxBytes, disposable });
  if (placement !== null) return;
  await downloadTargets(options.targets, options.upgrade?.to ?? [], signal);
  for (const target of targets) await target.check();
  if (targets.length === 1) return;
  try {
    for (const endpoints of clustersOf(options))
      await (await openControl(endpoints, channelOf(options), user, signal)).close();
  } catch (thrown) {
    throw targetFailure(thrown) ?? thrown;
  }
}
