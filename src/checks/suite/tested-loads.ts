/**
 * Determines which loads a suite actually tested, so that its report names only those. They are taken from the steps,
 * because any step can replace or change the `load` of the suite file. A suite is a series of benchmark steps that
 * decides whether hosts are ready for production.
 */
import { basename } from 'node:path';
import { groupBy } from '../../base/group-by.ts';
import { sum } from '../../base/sum.ts';
import type { RunResult } from '../../bench/result/result.ts';
import { measuredMs } from '../../bench/workload/shortened.ts';
import { meanRate } from '../../bench/workload/workload.ts';
import { text } from '../../troubles/text/suite.gen.ts';
import { bytesOf, keysOf } from '../compare/parameter.ts';
import { loadChanges, workloadName } from '../decision/workload-name.ts';

/** A step, as planned or as it ran. */
export interface StepLoad extends Pick<RunResult, 'workload' | 'workloadFile' | 'overrides'> {
  readonly name: string;
}

export interface TestedLoad {
  /** For example `500 Kubernetes nodes`, or `workload m at 500/s`. */
  readonly name: string;
  /** Equal for the same workload with the same changes. `name` is not enough, because it may abbreviate the changes. */
  readonly key: string;
  /** The overridden duration of the load's longest step. Null if a step ran for the workload's own duration. */
  readonly changedMs: number | null;
}

/** The overrides that the steps `member-down` and `compaction` add. Neither changes the requests or the thresholds. */
const condition = /^--set (memberDown|maintenance\.compact)=/;
const duration = /^--duration |^--set phases\[\d+\]\.duration=/;

/**
 * The distinct loads of these steps. It omits steps that inject failures and the step `headroom`, which have their own
 * criteria, and loads without thresholds, which cannot pass.
 */
export function testedLoads(steps: readonly StepLoad[]): readonly TestedLoad[] {
  const loads = steps
    .filter(({ name, workload }) => name !== 'headroom' && workload.events.length === 0)
    .filter(({ workload }) => Object.keys(workload.thresholds).length > 0)
    .map(loadOf);
  return [...groupBy(loads, ({ key }) => key).values()].map((same) => {
    const durations = same.flatMap(({ changedMs }) => changedMs ?? []);
    return { ...same[0]!, changedMs: durations.length < same.length ? null : Math.max(...durations) };
  });
}

function loadOf({ workload, workloadFile, overrides }: StepLoad): TestedLoad {
  const changes = loadChanges(overrides).filter((flag) => !condition.test(flag));
  const nodes = workloadFile === 'kubernetes' ? /^--set nodes=(\d+)$/.exec(changes.join(' '))?.[1] : undefined;
  const isChanged = workload.shortenedToMs !== undefined || overrides.some((flag) => duration.test(flag));
  return {
    // An edited copy of a built-in workload usually keeps its `name`, so the file identifies the load.
    name: nodes
      ? text.load.nodes({ nodes: Number(nodes) })
      : text.load.workload({ name: workloadName({ name: basename(workloadFile) }, changes) }),
    key: [workloadFile, ...changes].join(' '),
    changedMs: isChanged ? measuredMs(workload) : null,
  };
}

/** What the load asked of the cluster, for a reader who does not know the workload. Empty if no step sent it. */
export function describeLoad(steps: readonly StepLoad[]): readonly string[] {
  const workload = steps.find((step) => testedLoads([step]).length > 0)?.workload;
  if (workload === undefined) return [];
  const { description, parameters = {}, clients, watchers, phases } = workload;
  const measured = phases.filter(({ warmUp }) => !warmUp);
  const mix = measured.flatMap((phase) => phase.mix);
  const readShare = sum(mix, ({ op, weight }) => (op === 'range' ? weight : 0)) / sum(mix, ({ weight }) => weight);
  // The thresholds apply to a phase as a whole, so a ramp that passes does not prove its highest rate.
  const rate = Math.max(...measured.map(({ arrival }) => meanRate(arrival)));
  const figures = {
    requests: measured.some(({ arrival }) => arrival.model === 'open')
      ? text.load.fixedRate({ requests: Math.round(rate) })
      : text.load.closedLoop,
    readShare: Math.round(100 * readShare) / 100 || null,
    clients,
    watches: watchers ? watchers.count * (watchers.prefixes?.length ?? 1) : null,
    keys: keysOf(workload) || null,
    storedBytes: bytesOf(workload),
    assumed:
      Object.entries(parameters)
        .map(([name, value]) => `${name}=${value}`)
        .join(', ') || null,
  };
  return [
    ...(description ? [text.load.described({ name: workload.name, description })] : []),
    text.load.figures(figures),
  ];
}
