/** A compaction drops the history of all keys, not only of those of the run. So somebody's own cluster gets none. */
import { sum } from '../../base/sum.ts';
import type { Experiment, Phase, Workload } from './workload.ts';

export function compacts({ phases }: Workload): boolean {
  return phases.some(({ mix }) => mix.some(({ op }) => op === 'compact'));
}

/** The other operations keep their rates. A phase that only compacts stays, for the guards to refuse. */
export function withoutCompaction(experiment: Experiment): Experiment {
  const { workload, leftOut } = experiment;
  if (!compacts(workload)) return experiment;
  return {
    ...experiment,
    workload: { ...workload, phases: workload.phases.map(withoutCompactionIn) },
    leftOut: [...leftOut, 'the compact operation, because bench never compacts a cluster given with --endpoints'],
  };
}

function withoutCompactionIn(phase: Phase): Phase {
  const { arrival } = phase;
  const mix = phase.mix.filter(({ op }) => op !== 'compact');
  if (mix.length === 0) return phase;
  if (arrival.model === 'closed') return { ...phase, mix };
  const share = sum(mix, ({ weight }) => weight) / sum(phase.mix, ({ weight }) => weight);
  return {
    ...phase,
    mix,
    arrival: { ...arrival, fromPerSec: share * arrival.fromPerSec, toPerSec: share * arrival.toPerSec },
  };
}
