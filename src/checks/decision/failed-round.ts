/** Finds the round that a report must chart, because a typical round would hide the failure. */
import type { RoundResult, RunResult } from '../../bench/result/result.ts';
import { summarizeRound } from '../../bench/result/run-summary.ts';
import type { Thresholds } from '../../bench/workload/workload.ts';
import { describeWrongData } from '../run/drill-checks.ts';
import { errorFractionMax, judgeThresholds } from '../run/thresholds.ts';
import { eventFaultWords } from '../run/watch-checks.ts';

/** The target's worst round; undefined if none fails on its own. */
export function failedRound(result: RunResult, target: string): RoundResult | undefined {
  const { thresholds } = result.targets.find(({ name }) => name === target)?.variant?.workload ?? result.workload;
  const rounds = result.rounds.filter((round) => round.target === target && round.phases.length > 0);
  const [worst] = rounds
    .filter(({ earlyEnd }) => earlyEnd?.reason !== 'interrupted')
    .flatMap((round) => missFactors(round, thresholds).map((factor) => ({ round, factor })))
    .sort((a, b) => b.factor - a.factor);
  return (
    rounds.find((round) => (describeWrongData([round]) ?? eventFaultWords([round])) !== null) ??
    rounds.find(({ earlyEnd }) => earlyEnd !== null && !deliberateEnds.includes(earlyEnd.reason)) ??
    worst?.round
  );
}

const deliberateEnds = ['interrupted', 'bound-used-up'];

function missFactors(round: RoundResult, thresholds: Thresholds): readonly number[] {
  const limits = { ...thresholds, maxErrorFraction: thresholds.maxErrorFraction ?? errorFractionMax };
  return judgeThresholds(limits, summarizeRound(round))
    .filter(({ holds }) => holds === false)
    .map(({ finding }) => finding.figure)
    .map(({ measured, limit, bound }) => (bound === 'min' ? limit / measured! : measured! / (limit || Number.EPSILON)));
}
