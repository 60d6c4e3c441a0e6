/**
 * Converts a workload into a single steady phase, for a comparison in which two servers take turns under load
 * (experiment/turns.ts). The load must stay the same however long the comparison runs.
 */
import { Failure } from '../../base/failure.ts';
import { formatPerSecond } from '../../base/figures.ts';
import { type Arrival, type Experiment, meanRate } from './workload.ts';

/** The longest duration that `--within` accepts. */
export const turnsMsMax = 2 * 3_600_000;

/**
 * Sets the measured phase to `durationMs`. Throws a Failure unless the workload is a single load that can stop at any
 * time.
 */
export function steadyLoad(experiment: Experiment, durationMs: number): Experiment {
  const { workload, variants, goal } = experiment;
  const [measured, ...more] = workload.phases.filter(({ warmUp }) => !warmUp);
  if (goal !== null) throw unfit('searches for a rate');
  if (variants.length > 0) throw unfit('compares variants', 'remove the variants');
  if (workload.events.length > 0) throw unfit('is a drill');
  if (measured === undefined || more.length > 0) throw unfit(`has ${more.length + 1} measured phases`);
  const arrival = evenArrival(measured.arrival);
  const { maxErrorFraction, ...ofSpeed } = workload.thresholds;
  const leftOut = [
    ...(arrival.model === 'open' && arrival !== measured.arrival
      ? [
          `the rate variation, because baseline and candidate need the same constant load (${formatPerSecond(arrival.toPerSec)})`,
        ]
      : []),
    ...(Object.keys(ofSpeed).length > 0
      ? ['all thresholds except maxErrors, because each target is idle half of the time']
      : []),
  ];
  return {
    ...experiment,
    leftOut: [...experiment.leftOut, ...leftOut],
    workload: {
      ...workload,
      thresholds: maxErrorFraction === undefined ? {} : { maxErrorFraction },
      phases: [
        ...workload.phases.slice(0, workload.phases.indexOf(measured)),
        { ...measured, arrival, durationMs, count: null },
      ],
    },
  };
}

function evenArrival(arrival: Arrival): Arrival {
  if (arrival.model === 'closed' || (arrival.shape === undefined && arrival.fromPerSec === arrival.toPerSec))
    return arrival;
  const perSec = meanRate(arrival);
  return { model: 'open', spacing: arrival.spacing, fromPerSec: perSec, toPerSec: perSec };
}

function unfit(
  why: string,
  remedy = 'run the workload on each target separately, then compare with bench report OLD NEW --fail-if-worse',
): Failure {
  return new Failure('TURNS', `--fail-if-worse needs a single steady load, but this workload ${why}`, { remedy });
}
