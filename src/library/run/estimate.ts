/** How long a run takes, without repeats and control runs. */
import { sum } from '../../base/sum.ts';
import type { RunPlan } from './plan.ts';

/** To start, preload and stop a cluster. */
const clusterMs = 7_000;

/** NaN for a search or a gate, and for a load that ends after a number of requests. */
export function estimateRunMs({
  experiment,
  parameter,
  options,
  targets,
  workload,
  rounds,
  tuningFile,
}: RunPlan): number {
  if (tuningFile) return tuningFile.withinMs;
  if (experiment.goal !== null || parameter !== undefined || options.gate !== null) return NaN;
  const roundMs = sum(targets, ({ kind, variant }) => {
    const loadMs = sum((variant?.workload ?? workload).phases, (phase) => phase.durationMs ?? NaN);
    return loadMs + (kind === 'endpoints' ? 0 : clusterMs);
  });
  return rounds * roundMs + (experiment.confirmMs ?? 0);
}
