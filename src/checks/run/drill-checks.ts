/** Checks of a drill: lost writes, members that do not catch up, and answers that have no order. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatCount, formatNumber } from '../../base/figures.ts';
import type { DrillResult, EventResult, HistoryCall, RoundResult } from '../../bench/result/result.ts';
import { findViolation, type Operation } from '../linearizability.ts';
import { found, type Seen, unseen } from '../../collect/seen.ts';
import { runRules } from '../../troubles/rules.gen.ts';
import { sum } from '../../base/sum.ts';
import { check } from '../check.ts';
import type { RunCheck, RunEvidence } from './run-check.ts';

export const drillsOf = (rounds: readonly RoundResult[]): readonly DrillResult[] =>
  rounds.flatMap(({ drill }) => drill ?? []);

function drillResults({ rounds }: RunEvidence): Seen<readonly DrillResult[]> {
  const drills = drillsOf(rounds);
  return drills.length === 0 ? unseen('the drill did not come to its end') : found(drills);
}

export const lostWrites: RunCheck = check({
  ...runRules['lost-writes'],
  needs: drillResults,
  judge: (drills, { rounds, workload }) => {
    const lost = lostWords(rounds);
    if (lost !== null) return { status: 'fail', evidence: lost };
    const { checked, acknowledged } = total(drills);
    if (checked === 0) return { status: 'skip', evidence: 'the keys could not be read after the load' };
    const warmUp = workload.phases.some((phase) => phase.warmUp) ? ', with those of the warm-up' : '';
    const all = `${formatCount(acknowledged, 'acknowledged put')}${warmUp}`;
    return { status: 'pass', evidence: checked < acknowledged ? `${formatNumber(checked)} were read, of ${all}` : all };
  },
});

export const equalMembers: RunCheck = check({
  ...runRules['equal-members'],
  needs: drillResults,
  judge: (drills) => {
    const equal = equalWords(drills);
    return equal === null
      ? { status: 'fail', evidence: 'a member was still behind after 30 s' }
      : { status: 'pass', evidence: `within ${equal} of one more write` };
  },
});

/** The longest time until all members were equal, `31 ms`; null if a member was still behind after 30 s. */
export function equalWords(drills: readonly DrillResult[]): string | null {
  const times = drills.flatMap(({ equalAfterMs }) => equalAfterMs ?? []);
  return times.length < drills.length ? null : formatDurationMs(Math.max(...times));
}

/** `2 of 15,000 acknowledged writes are lost, the first at 12.1 s: /quorumbench/…`; null if none is. */
export function lostWords(rounds: readonly RoundResult[]): string | null {
  const drills = drillsOf(rounds);
  const { lost, acknowledged } = total(drills);
  if (lost === 0) return null;
  const first = drills.flatMap(({ lostKeys }) => lostKeys)[0]!;
  const count = `${formatNumber(lost)} of ${formatCount(acknowledged, 'acknowledged write')}`;
  return `${count} lost, the first at ${formatDurationMs(first.acknowledgedMs)}: ${first.key}`;
}

/** The first event that did not happen as planned; null if there is none. */
export function failedEvent(rounds: readonly RoundResult[]): EventResult | null {
  return (
    drillsOf(rounds)
      .flatMap(({ events }) => events)
      .find(({ error }) => error !== null) ?? null
  );
}

export function total(drills: readonly DrillResult[]): Pick<DrillResult, 'acknowledged' | 'checked' | 'lost'> {
  return {
    acknowledged: sum(drills, (each) => each.acknowledged),
    checked: sum(drills, (each) => each.checked),
    lost: sum(drills, (each) => each.lost),
  };
}

/** Keys with more unanswered writes are not checked, because each doubles the number of possible orders. */
const unansweredMax = 12;

export const oneOrder: RunCheck = check({
  ...runRules['one-order'],
  needs: ({ rounds }) => {
    const all = rounds.flatMap(({ drill }) => drill?.history ?? []).length;
    const judged = historiesOf(rounds).flat().length;
    if (judged === 0) return unseen(all === 0 ? 'no history was kept' : 'too many writes had no answer');
    return found(`${judged < all ? `${formatNumber(judged)} of ` : ''}${formatCount(all, 'call')}`);
  },
  judge: (calls, { rounds }) => {
    const disorder = disorderWords(rounds);
    return disorder === null ? { status: 'pass', evidence: calls } : { status: 'fail', evidence: disorder };
  },
});

/** The calls that can be judged. */
const historiesOf = (rounds: readonly RoundResult[]): readonly (readonly HistoryCall[])[] =>
  rounds.flatMap(({ drill }) => (drill?.history === undefined ? [] : [judgeable(drill.history)]));

/** `no order explains what clients were told of history/17, from 12.1 s on`; null if the history is linearizable. */
export function disorderWords(rounds: readonly RoundResult[]): string | null {
  for (const calls of historiesOf(rounds)) {
    const keys = findViolation(calls.map(operationOf));
    if (keys === null) continue;
    const first = calls.find(({ key }) => String(key) === keys[0])!;
    return `no order explains what clients were told of history/${first.key}, from ${formatDurationMs(first.calledUs / 1e3)} on`;
  }
  return null;
}

function judgeable(calls: readonly HistoryCall[]): readonly HistoryCall[] {
  const unanswered = new Map<number, number>();
  for (const { key, wrote, returnedUs } of calls) {
    if (returnedUs === null && wrote !== null) unanswered.set(key, (unanswered.get(key) ?? 0) + 1);
  }
  return calls.filter(({ key }) => (unanswered.get(key) ?? 0) <= unansweredMax);
}

function operationOf({ key, wrote, calledUs, returnedUs, found, version }: HistoryCall): Operation {
  const before = found === null || version === null ? null : { value: String(found), version };
  return {
    keys: [String(key)],
    writes: wrote === null ? [] : [String(wrote)],
    calledAt: calledUs,
    returnedAt: returnedUs ?? Infinity,
    found: returnedUs === null ? null : [before],
  };
}
