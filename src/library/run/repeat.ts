/** Sends a load once more if it failed in a few of its seconds, while the generator stood still, or beside others. */
import { Failure } from '../../base/failure.ts';
import type { ExperimentOutcome } from '../../bench/experiment/experiment.ts';
import { summarizeRun } from '../../bench/result/run-summary.ts';
import type { Log } from '../../bench/targets/target.ts';
import { whyAgain } from '../../checks/decision/bad-moment.ts';
import { generatorCpus, type Run } from './load.ts';

/** The outcome with both loads, as two targets, so that each has its own figures. */
export async function repeated(
  first: ExperimentOutcome,
  run: Run,
  log: Log,
  send: () => Promise<ExperimentOutcome>,
): Promise<ExperimentOutcome> {
  const [target] = first.targets;
  const [summary] = summarizeRun({ ...first, roundsAsked: first.rounds.length });
  if (first.failure !== null || target === undefined || summary === undefined) return first;
  const why = whyAgain({
    rounds: first.rounds,
    summary,
    workload: run.workload,
    target,
    environment: { cpuCount: generatorCpus(run) },
  });
  if (why === null) return first;
  log.info(`${why}: repeating the load`);
  const name = `${target.name}, once more`;
  try {
    const second = await send();
    return {
      targets: [target, ...second.targets.map((each) => ({ ...each, name, confirms: target.name }))],
      rounds: [...first.rounds, ...second.rounds.map((round) => ({ ...round, target: name }))],
      failure: second.failure === null ? null : { ...second.failure, target: name },
    };
  } catch (thrown) {
    if (thrown instanceof Failure) return first; // interrupted, or it did not start: the first one stays
    throw thrown;
  }
}
