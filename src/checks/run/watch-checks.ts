/** Checks of the watchers: events that were lost, doubled, disordered or compacted, and whether bench read them at once. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatCount, formatNumber, formatShare } from '../../base/figures.ts';
import type { RoundResult, WatchResult } from '../../bench/result/result.ts';
import { lastingCause, type RunCause } from '../verdict.ts';
import { found, known, type Seen, unseen } from '../../collect/seen.ts';
import { runRules } from '../../troubles/rules.gen.ts';
import { sum } from '../../base/sum.ts';
import { check, warnIf } from '../check.ts';
import type { RunCheck, RunEvidence } from './run-check.ts';

const watchesOf = (rounds: readonly RoundResult[]): readonly WatchResult[] =>
  rounds.flatMap(({ watch }) => watch ?? []);

function watchResults({ rounds }: RunEvidence): Seen<readonly WatchResult[]> {
  const watches = watchesOf(rounds);
  return watches.length === 0 ? unseen('the watchers did not come to their end') : found(watches);
}

export const everyEvent: RunCheck = check({
  ...runRules.events,
  needs: watchResults,
  judge: (watches, { rounds }) => {
    const fault = eventFaultWords(rounds) ?? outstandingWords(rounds);
    if (fault !== null) return { status: 'fail', evidence: fault };
    if (watches.some(({ settledMs }) => settledMs === null))
      return { status: 'skip', evidence: 'the cluster did not answer after the load, so the last events are unknown' };
    const events = sum(watches, (each) => each.events);
    return { status: 'pass', evidence: `${formatCount(events, 'event')} at ${watcherWords(watches)}` };
  },
});

export const compactedEvents: RunCheck = check({
  ...runRules['compacted-events'],
  needs: watchResults,
  judge: (watches) => {
    const compacted = sum(watches, (each) => each.compacted);
    const seen = `${formatCount(compacted, 'event')} that a watcher had not got yet`;
    return warnIf(compacted > 0, compacted === 0 ? 'none' : seen);
  },
});

export const progressOrder: RunCheck = check({
  ...runRules['watch-progress'],
  needs: (evidence) =>
    (evidence.workload.watchers?.progressMs ?? null) === null
      ? unseen('the workload asks for no progress')
      : watchResults(evidence),
  judge: (watches) => {
    const early = sum(watches, (each) => each.afterProgress);
    const seen = `${formatCount(early, 'event')} came after a notification that all up to them had come`;
    return warnIf(early > 0, early === 0 ? 'none was early' : seen);
  },
});

const { delayedFractionMax } = runRules['event-reading'].limits;

export const eventReading: RunCheck = check({
  ...runRules['event-reading'],
  needs: ({ summary }) => known(summary.watch?.delayedFraction, 'not measured'),
  judge: (delayed) => {
    const seen = `bench had no CPU time to read events at once in ${formatShare(delayed)} of the load`;
    return warnIf(delayed > delayedFractionMax, seen);
  },
});

/**
 * `1 of 1,000 watchers lost 3 events, the first at revision 1,234 (watcher 17 at http://127.0.0.1:2379)`; null if no event was
 * lost, doubled or disordered.
 */
export function eventFaultWords(rounds: readonly RoundResult[]): string | null {
  const watches = watchesOf(rounds);
  const untold = sum(watches, (watch) => watch.untold);
  const kinds = [
    [sum(watches, ({ lost }) => lost), 'lost', ''],
    [sum(watches, ({ doubled }) => doubled), 'got', ' twice'],
    [sum(watches, ({ disordered }) => disordered), 'got', ' after a later one'],
  ] as const;
  const parts = kinds.flatMap(([count, verb, how]) =>
    count === 0 ? [] : `${verb} ${formatCount(count, 'event')}${how}`,
  );
  const faults = watches.flatMap((watch) => watch.faults);
  const [worst] = faults;
  const first = watches.find((watch) => watch.untold > 0);
  return (
    [
      ...(first === undefined
        ? []
        : [
            `no watcher was told of ${formatCount(untold, 'acknowledged put')}, the first at revision ${first.firstUntold}`,
          ]),
      ...(worst === undefined
        ? []
        : [
            `watchers ${parts.join(' and ')}: the worst is watcher ${worst.watcher} at ${worst.endpoint}, from revision ${worst.revision} on`,
          ]),
    ].join('; ') || null
  );
}

/** The cause of a verdict about such events, for its remedy. */
export function eventFaultCause(rounds: readonly RoundResult[]): RunCause {
  const [worst] = watchesOf(rounds).flatMap(({ faults }) => faults);
  const words = 'the server lost events of its watches, or sent them twice or in the wrong order';
  return lastingCause('events', worst?.endpoint ?? null, { words, remedy: runRules.events.remedy });
}

/** `12 of 1,000 watchers still waited for 4,800 events 10 s after the load`; null if all came. */
export function outstandingWords(rounds: readonly RoundResult[]): string | null {
  const late = watchesOf(rounds).filter(({ outstanding }) => outstanding > 0);
  if (late.length === 0) return null;
  const events = sum(late, ({ outstanding }) => outstanding);
  const behind = Math.max(...late.map((watch) => watch.behind));
  return `${formatNumber(behind)} of ${watcherWords(late)} still waited for ${formatCount(events, 'event')} ${formatDurationMs(10_000)} after the load`;
}

/** Whether bench itself had too little CPU time to read all events. */
export function readLate({ summary }: RunEvidence): boolean {
  return (summary.watch?.delayedFraction ?? 0) > delayedFractionMax;
}

function watcherWords(watches: readonly WatchResult[]): string {
  return formatCount(Math.max(...watches.map(({ watchers }) => watchers)), 'watcher');
}
