/**
 * The sequence of `bench run tune`. Every round starts a new cluster, and none starts unless it can end in time.
 *
 *   the baseline, for etcd's version --> screening: passes over the candidates --> confirmation: the winners together
 */
import { totalmem } from 'node:os';
import { usage } from '../../base/failure.ts';
import { minorVersionOf } from '../../base/version.ts';
import type { ExperimentOutcome } from '../../bench/experiment/experiment.ts';
import { pairsMin } from '../../bench/measure/always-valid.ts';
import { baselineName, confirmationOf, type Tuning } from '../../bench/result/tuning.ts';
import { type Candidate, candidatesFor, combined } from '../../bench/workload/tuning-candidates.ts';
import type { TuningFile } from '../../bench/workload/tuning-file.ts';
import { formatInterval } from '../../checks/compare/pairs.ts';
import { describeChange } from '../../checks/compare/round-metrics.ts';
import {
  confirmationSoFar,
  isFutile,
  mayWin,
  screenedTrials,
  type Tuned,
  winnersOf,
} from '../../checks/tuning/trials.ts';
import { text } from '../../troubles/text/tune.gen.ts';
import type { Run, Watchers } from './load.ts';
import { TuningRounds } from './tuning-rounds.ts';

const baseline: Candidate = { name: baselineName, flags: {}, env: {}, caveats: [] };

/** One round is too noisy to rule out a candidate that completed it. */
const passesForAll = 2;
const passesMax = 5;
/** The screening leaves time for this many pairs, which detect a gain of 1.3 times the noise of a pair. */
const pairsReserved = 12;

export async function tune(
  run: Run,
  file: TuningFile,
  watchers: Watchers,
): Promise<{ readonly outcome: ExperimentOutcome; readonly tuning: Tuning }> {
  const { goal, load, withinMs } = file;
  const { log } = watchers.events;
  log.info(text.progress.start({ goal, load, withinMs }));
  const rounds = new TuningRounds(run, watchers, withinMs);
  await rounds.send([baseline], 0);
  const memoryBytes = memberMemoryBytes(run, rounds.outcome.targets[0]!.endpoints.length);
  const versions = versionsOf(run, rounds.outcome.rounds[0]!.server.version);
  const { flags = {}, env = {} } = run.workload;
  const candidates = candidatesFor(file, { flags, env, versions, memoryBytes });
  let tuning: Tuning = { goal, load, withinMs, memoryBytes, candidates };
  const soFar = (): Tuned => ({ ...rounds.outcome, workload: run.workload, tuning });
  const tooShort = (): Tuning => {
    const roundsNeeded = (candidates.length + 1) * passesForAll + 2 * pairsReserved;
    return { ...tuning, neededMs: Math.max(roundsNeeded * rounds.roundMs, 1.5 * withinMs) };
  };
  if (rounds.left < candidates.length + 2 * pairsMin) return { outcome: rounds.outcome, tuning: tooShort() };

  log.info(text.progress.screening({ count: candidates.length, version: versions[0] ?? '' }));
  await rounds.send(candidates, 0);
  await screen(rounds, soFar);
  const winners = winnersOf(soFar());
  if (winners.length > 0 && rounds.left > 0) {
    tuning = { ...tuning, finalist: combined(winners) };
    log.info(text.progress.confirming({ candidate: tuning.finalist! }));
    await confirm(rounds, soFar, log.info.bind(log));
  }
  const last = confirmationSoFar(soFar());
  const isConfirmable =
    last !== null && (last.outcome !== 'unclear' || last.objection !== null || last.after.length >= pairsMin);
  const isScreened = candidates.every(({ name }) => rounds.outcome.targets.some((target) => target.name === name));
  return {
    outcome: rounds.outcome,
    tuning: isScreened && (winners.length === 0 || isConfirmable) ? tuning : tooShort(),
  };
}

/** Further passes rank the candidates, and drop those that cannot win. They end when all that remain are winners. */
async function screen(rounds: TuningRounds, soFar: () => Tuned): Promise<void> {
  for (let pass = 1; pass < passesMax; pass++) {
    const isEarly = pass < passesForAll;
    const running = screenedTrials(soFar()).filter((trial) =>
      isEarly ? trial.objection?.id !== 'failed' : mayWin(trial),
    );
    const field = running.slice(0, Math.max(0, rounds.left - 2 * pairsReserved - 1));
    if (field.length <= (isEarly ? 0 : winnersOf(soFar()).length)) return;
    await rounds.send([baseline, ...field.map(({ candidate }) => candidate)], pass);
  }
}

/** Its interval is valid after every pair, so it may stop at the first clear result. */
async function confirm(rounds: TuningRounds, soFar: () => Tuned, report: (line: string) => void): Promise<void> {
  const sides = [baseline, soFar().tuning.finalist!].map((side) => {
    return { ...side, name: confirmationOf(side.name), confirms: side.name };
  });
  for (let pair = 0; rounds.left >= sides.length; pair++) {
    await rounds.send(sides, pair);
    const confirmation = confirmationSoFar(soFar())!;
    const { change, ratio, outcome, objection } = confirmation;
    if (change !== null && ratio !== null)
      report(
        text.progress.pair({ pairs: ratio.pairs, change: describeChange(change), interval: formatInterval(ratio) }),
      );
    // The other objections compare all rounds together, so more rounds may lift them.
    if (outcome !== 'unclear' || objection?.id === 'failed' || objection?.id === 'compaction') return;
    if (isFutile(confirmation, pair + 1 + rounds.left / 2)) return;
  }
}

/** A member's share of its host, or the limit in the user's file if that is lower. */
function memberMemoryBytes({ remote, config }: Run, members: number): number {
  const hosts = remote?.survey.hosts;
  const shares = hosts?.map(
    ({ machine, memoryBytes }) => memoryBytes / hosts.filter((other) => other.machine === machine).length,
  ) ?? [Math.min(totalmem(), process.constrainedMemory() || Infinity) / members];
  return Math.floor(Math.min(...shares, config?.memoryBytes ?? Infinity));
}

/** Throws a Failure if the user's file is for another minor version, whose etcd might not start with the printed flags. */
function versionsOf({ config }: Run, measured: string | null): readonly string[] {
  const named = minorVersionOf(config?.version) === null ? null : config!.version;
  if (measured !== null && named !== null && minorVersionOf(named) !== minorVersionOf(measured))
    throw usage(
      `${config!.file} starts etcd ${named}, but the target is etcd ${measured}`,
      'settings do not carry over between minor versions: name yours in --target, as in etcd@3.6.4',
    );
  return [measured, named].filter((version) => version !== null);
}
