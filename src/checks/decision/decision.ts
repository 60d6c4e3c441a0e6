/**
 * Decides the verdict of a target and its reason. The first rule that applies decides:
 *
 *   1. interrupted before its end        INTERRUPTED
 *   2. keys left behind                  CLEANUP FAILED
 *   3. the generator broke               INVALID
 *   4. an upgrade or the server ended    FAIL, or INCONCLUSIVE when bench ended the load before a disk was full
 *   5. a write or an event is lost, or out of order   FAIL
 *   6. nothing measured, token expired, a search that did not end   INCONCLUSIVE
 *   7. planned requests never sent       INVALID
 *   8. a threshold fails, or events do not come   FAIL, or INVALID when the generator was late or stood still,
 *                                        or INCONCLUSIVE when others took what the server lacked (blame.ts)
 *   9. ended early, rounds or parts missing, too few samples, a drill that went wrong   INCONCLUSIVE
 *  10. thresholds hold                   PASS, or MEASURED when the workload has none
 *
 * Latency does not include requests that were refused at once, so without maxErrors at most one request in a hundred may
 * fail. A late generator can cause time-outs, but no other errors.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { formatCount, formatPerSecond, formatNumber } from '../../base/figures.ts';
import type { CleanupResult, EarlyEnd, RunResult } from '../../bench/result/result.ts';
import { doingWords } from '../../bench/workload/workload.ts';
import { diagnoseGenerator, type Diagnosis } from '../cause/diagnosis.ts';
import { faultCause } from '../cause/fault-suspects.ts';
import type { Finding } from '../check.ts';
import { lastingCause, type TargetVerdict, type VerdictWord } from '../verdict.ts';
import { blameFor } from './blame.ts';
import { drillWords } from './drill-answer.ts';
import { outlastedWords, upgradeDecision, upgradeWords } from './upgrade-answer.ts';
import { disorderWords, failedEvent, lostWords } from '../run/drill-checks.ts';
import { fellBehind, unsentWords } from '../run/generator-checks.ts';
import { lacksParts, missingPartsWords } from '../run/parts-check.ts';
import { carriedOf } from '../../bench/result/carried.ts';
import { spoiltByOthers } from '../run/other-programs.ts';
import { failedWords } from '../run/request-checks.ts';
import type { RunEvidence } from '../run/run-check.ts';
import { type Broken, brokenLimits, closeThresholds, type ThresholdOutcome } from '../run/thresholds.ts';
import { eventFaultCause, eventFaultWords, outstandingWords, readLate } from '../run/watch-checks.ts';

/** The evidence for the verdict of a target. */
export interface TargetEvidence extends RunEvidence {
  readonly result: RunResult;
  readonly thresholds: readonly ThresholdOutcome[];
  readonly checked: readonly Finding[];
}

/** `about` is what it tells, so that nothing is told twice: an id, or the reason of an early end. */
interface Fact {
  readonly about: string | null;
  readonly words: string;
}

type Decided = Pick<TargetVerdict, 'verdict' | 'why' | 'causes' | 'excused'>;

interface Decision extends Decided {
  readonly found: readonly Fact[];
}

export function decide(evidence: TargetEvidence): Decided & Pick<TargetVerdict, 'found'> {
  const decided = interrupted(evidence) ?? uncleaned(evidence) ?? judged(evidence);
  const told = new Set(decided.found.map(({ about }) => about));
  const others = [
    ...drillFacts(evidence),
    ...earlyEnds(evidence.rounds),
    ...lostRounds(evidence),
    ...missingParts(evidence),
    ...failedRequests(evidence),
  ].filter(({ about }) => !told.has(about));
  return { ...decided, found: [...decided.found, ...others].map(({ words }) => words) };
}

function interrupted(evidence: TargetEvidence): Decision | null {
  const { result, rounds } = evidence;
  if (result.interrupted === null) return null;
  // With several targets, bench has started the servers itself, and their keys are removed with them.
  if (result.targets.length > 1) {
    const lost = lostRounds(evidence);
    return hadEnded(evidence) ? null : decision('INTERRUPTED', lost.length > 0 ? lost : 'its last round was cut short');
  }
  const left = rounds.find(({ cleanup }) => isUnclean(cleanup));
  const keys = left === undefined ? 'all keys of the run are removed' : leftBehind(left.cleanup, left.prefix);
  return decision('INTERRUPTED', [plain(`stopped by ${result.interrupted}`), plain(keys)]);
}

/** Whether this target had all its rounds before the comparison was interrupted. */
function hadEnded({ summary, rounds, workload }: TargetEvidence): boolean {
  const isDrill = workload.events.length > 0;
  return (
    rounds.length === summary.roundsAsked &&
    rounds.every(({ earlyEnd, drill }) => earlyEnd === null && (drill !== null || !isDrill))
  );
}

function uncleaned(evidence: TargetEvidence): Decision | null {
  const round = evidence.rounds.find(({ cleanup }) => isUnclean(cleanup));
  if (round === undefined) return null;
  const inner = judged(evidence);
  const found = startingWith(`the load itself: ${inner.verdict}, `, inner.found);
  return { ...inner, verdict: 'CLEANUP FAILED', found: [plain(leftBehind(round.cleanup, round.prefix)), ...found] };
}

/** If the count has failed, there is an error. Without an error, null means that there was nothing to count. */
export function isUnclean({ error, keysLeft }: CleanupResult): boolean {
  return error !== null || (keysLeft ?? 0) > 0;
}

function leftBehind({ keysLeft, error }: CleanupResult, prefix: string): string {
  const keys = keysLeft === null ? 'keys may be left' : `${formatCount(keysLeft, 'key')} left`;
  return `${keys} under ${prefix}${error === null ? '' : ` (${error})`}`;
}

function judged(evidence: TargetEvidence): Decision {
  return (
    generatorBroke(evidence) ??
    filledDisk(evidence) ??
    rehearsed(evidence) ??
    serverDied(evidence) ??
    lostData(evidence) ??
    unmeasured(evidence) ??
    tokenRefused(evidence) ??
    unfinishedSearch(evidence) ??
    notThePlannedLoad(evidence) ??
    failedThresholds(evidence) ??
    missingEvents(evidence) ??
    brokenOff(evidence) ??
    lost(evidence) ??
    tooFewParts(evidence) ??
    undecided(evidence) ??
    incompleteDrill(evidence) ??
    passed(evidence)
  );
}

function generatorBroke({ rounds }: TargetEvidence): Decision | null {
  const why = rounds.find(({ earlyEnd }) => earlyEnd?.reason === 'generator-broke')?.earlyEnd;
  return why ? decision('INVALID', ending('', why)) : null;
}

function rehearsed(evidence: TargetEvidence): Decision | null {
  const decided = upgradeDecision(evidence);
  if (decided === null) return null;
  const lost = lostData(evidence)?.found ?? [];
  return { ...decided, found: [...decided.found.map(plain), ...lost] };
}

function serverDied(evidence: TargetEvidence): Decision | null {
  const why = brokenOffBy(evidence.rounds);
  if (why?.reason !== 'server-ended') return null;
  return refusedByHost('FAIL', [{ about: why.words, words: `${why.words} during the load` }], evidence);
}

/** Bench has ended the load. What was not sent after that says nothing. */
function filledDisk(evidence: TargetEvidence): Decision | null {
  const why = brokenOffBy(evidence.rounds);
  if (why?.reason !== 'failure' || faultCause(evidence.rounds)?.id !== 'disk-full') return null;
  return refusedByHost('INCONCLUSIVE', earlyEnds(evidence.rounds), evidence);
}

/** Names what the operating system refused to the server, if that is known. */
function refusedByHost(verdict: VerdictWord, found: readonly Fact[], evidence: TargetEvidence): Decision {
  const cause = faultCause(evidence.rounds);
  return decision(verdict, found, cause === null ? {} : { why: [`because ${cause.words}`], causes: [cause] });
}

/** Why a round ended early. An end of the server comes first. Null if no round did, or if the user wanted it. */
export function brokenOffBy(rounds: TargetEvidence['rounds']): EarlyEnd | null {
  const ends = rounds.flatMap(({ earlyEnd }) => (earlyEnd === null || isUsersEnd(earlyEnd) ? [] : [earlyEnd]));
  return ends.find(({ reason }) => reason === 'server-ended') ?? ends[0] ?? null;
}

/** The round ended at the user's limit or interrupt, so its results are valid. */
function isUsersEnd({ reason }: EarlyEnd): boolean {
  return reason === 'bound-used-up' || reason === 'interrupted';
}

function lostData(evidence: TargetEvidence): Decision | null {
  const { rounds } = evidence;
  const lost = lostWords(rounds) ?? disorderWords(rounds);
  const what = lost ?? eventFaultWords(rounds);
  if (what === null) return null;
  const causes = lost === null ? [eventFaultCause(rounds)] : [];
  return decision('FAIL', what, { causes });
}

/** INCONCLUSIVE if an event did not happen as planned, or if a member did not come back. */
function incompleteDrill(evidence: TargetEvidence): Decision | null {
  const outlasted = outlastedWords(evidence);
  if (outlasted !== null) return decision('INCONCLUSIVE', outlasted);
  const event = failedEvent(evidence.rounds);
  if (event === null) return null;
  return decision('INCONCLUSIVE', `the drill went wrong while ${doingWords(event)}: ${event.error}`);
}

function unmeasured(evidence: TargetEvidence): Decision | null {
  const { summary, rounds } = evidence;
  if (summary.completed + summary.errors > 0) return null;
  const why = rounds.find(({ earlyEnd }) => earlyEnd !== null)?.earlyEnd;
  if (why) return refusedByHost('INCONCLUSIVE', ending('nothing was measured: ', why), evidence);
  const lost = rounds.length === 0 ? lostRounds(evidence) : [];
  return decision('INCONCLUSIVE', lost.length > 0 ? lost : 'nothing was measured');
}

function tokenRefused(evidence: TargetEvidence): Decision | null {
  if (!tokenEnded(evidence)) return null;
  const what = 'the token of --user expired during the load, or the server restarted and forgot it';
  return decision('INCONCLUSIVE', what);
}

/** Whether the server refused the token during the load, after it had accepted the user. */
export function tokenEnded({ summary, result }: TargetEvidence): boolean {
  const user = result.command.some((word) => word === '--user' || word.startsWith('--user='));
  return user && (summary.errorsByCode['Unauthenticated'] ?? 0) > 0;
}

/** A search has an answer only if a whole load has held. It fails only if nothing held, on a machine that was free. */
function unfinishedSearch({ result: { search }, rounds }: TargetEvidence): Decision | null {
  if (search === undefined) return null;
  const { held, tried } = carriedOf(search);
  const others = search.endedBy ?? (held === null ? search.atLeastBecause : undefined);
  if (others !== undefined) {
    const remedy = 'Stop other programs on this machine, and repeat.';
    const causes = [lastingCause('other-programs', null, { words: others, remedy })];
    return decision('INCONCLUSIVE', 'the search was ended', { why: [`because ${others}`], causes });
  }
  const why = rounds.find(({ earlyEnd }) => earlyEnd !== null)?.earlyEnd;
  if (why) return decision('INCONCLUSIVE', ending('the search ended early: ', why));
  return held === null && tried !== null ? decision('INCONCLUSIVE', 'short tries held, but no whole load') : null;
}

function notThePlannedLoad(evidence: TargetEvidence): Decision | null {
  if (!fellBehind(evidence.summary)) return null;
  return decision('INVALID', unsentWords(evidence.summary), diagnoseGenerator(evidence));
}

function failedThresholds(evidence: TargetEvidence): Decision | null {
  const failed = brokenLimits(evidence.workload.thresholds, evidence.summary);
  if (failed.length === 0) return null;
  const { verdict, blamed, before, after, ...diagnosis } = blameFor(failed, evidence);
  const told = (words: string | undefined): readonly Fact[] => (words === undefined ? [] : [plain(words)]);
  if (verdict !== 'FAIL') return decision(verdict, [...told(before), ...failed.map(factOf), ...told(after)], diagnosis);
  const excused = failed.filter((each) => !blamed.includes(each));
  const found = [
    // What the events of a drill did answers the question, so it comes first.
    ...(evidence.workload.events.length > 0 ? drillFacts(evidence) : []),
    ...startingWith(rateHeld(evidence), blamed.map(factOf)),
    ...excused.map(({ id, words }) =>
      factOf({ id, words: `${words}, but the generator or its machine may have caused that` }),
    ),
  ];
  return { ...decision('FAIL', found, diagnosis), ...(excused.length > 0 && { excused: excused.map(({ id }) => id) }) };
}

/** Events that had not come long after the load. */
function missingEvents(evidence: TargetEvidence): Decision | null {
  const what = outstandingWords(evidence.rounds);
  if (what === null) return null;
  if (readLate(evidence))
    return decision('INVALID', `${what}, but bench had no CPU time to read them`, diagnoseGenerator(evidence));
  const others = spoiltByOthers(evidence, []);
  return others === null ? decision('FAIL', what) : decision('INCONCLUSIVE', what, { why: [`while ${others}`] });
}

/** The achieved rate, for a drill that failed for another reason. */
function rateHeld({ thresholds, summary }: TargetEvidence): string {
  const held = thresholds.some(({ finding, holds }) => finding.id === 'rate' && holds === true);
  return held && summary.achievedPerSec !== null
    ? `the rate held (${formatPerSecond(summary.achievedPerSec)}), but `
    : '';
}

function brokenOff(evidence: TargetEvidence): Decision | null {
  if (brokenOffBy(evidence.rounds) === null) return null;
  return decision('INCONCLUSIVE', earlyEnds(evidence.rounds));
}

function lost(evidence: TargetEvidence): Decision | null {
  const found = lostRounds(evidence);
  return found.length === 0 ? null : decision('INCONCLUSIVE', found);
}

function tooFewParts(evidence: TargetEvidence): Decision | null {
  return lacksParts(evidence.rounds) ? decision('INCONCLUSIVE', missingParts(evidence)) : null;
}

function undecided(evidence: TargetEvidence): Decision | null {
  const unknown = evidence.thresholds.filter((threshold) => threshold.holds === null);
  if (unknown.length === 0) return null;
  const found = unknown.map(({ finding: { id }, words }) => factOf({ id, words }));
  return decision('INCONCLUSIVE', found);
}

function passed(evidence: TargetEvidence): Decision {
  const { thresholds, summary } = evidence;
  const { length } = thresholds;
  const figures = `${length === 0 ? '' : `${allHold(length)}: `}${measured(evidence)}`;
  // In a drill, rates and percentiles depend on how long the events last.
  const drilled = drillFacts(evidence);
  const close = closeThresholds(thresholds, summary).map(({ finding: { id }, words }) =>
    factOf({ id, words: `little room is left: ${words}` }),
  );
  const found = [...(drilled.length === 0 ? [plain(figures)] : drilled), ...close];
  return decision(length === 0 ? 'MEASURED' : 'PASS', found);
}

function decision(verdict: VerdictWord, found: string | readonly Fact[], reasons: Partial<Diagnosis> = {}): Decision {
  return { verdict, found: typeof found === 'string' ? [plain(found)] : found, why: [], causes: [], ...reasons };
}

function plain(words: string): Fact {
  return { about: null, words };
}

function factOf({ id, words }: Pick<Broken, 'id' | 'words'>): Fact {
  return { about: id, words };
}

function ending(what: string, { words }: EarlyEnd): readonly Fact[] {
  return [{ about: words, words: what + words }];
}

function startingWith(start: string, [first, ...others]: readonly Fact[]): readonly Fact[] {
  return first === undefined ? [] : [{ ...first, words: start + first.words }, ...others];
}

function drillFacts(evidence: TargetEvidence): readonly Fact[] {
  return (upgradeWords(evidence) ?? drillWords(evidence)).map((words) => ({ about: 'drill', words }));
}

function missingParts({ rounds }: TargetEvidence): readonly Fact[] {
  const words = missingPartsWords(rounds);
  return words === null ? [] : [{ about: 'parts', words }];
}

function failedRequests({ summary }: TargetEvidence): readonly Fact[] {
  const words = failedWords(summary);
  return words === null ? [] : [{ about: 'error-rate', words }];
}

/** `2 of 3 rounds ended early: …`, once for each reason. An interrupt is in the verdict. */
function earlyEnds(rounds: TargetEvidence['rounds']): readonly Fact[] {
  const ends = rounds.flatMap(({ earlyEnd }) => (earlyEnd?.reason === 'interrupted' ? [] : (earlyEnd?.words ?? [])));
  return [...new Set(ends)].map((words) => {
    const count = ends.filter((each) => each === words).length;
    const who = rounds.length === 1 ? 'the load' : `${count} of ${formatCount(rounds.length, 'round')}`;
    return { about: words, words: `${who} ended early: ${words}` };
  });
}

function allHold(count: number): string {
  return count === 1 ? 'the threshold holds' : `all ${count} thresholds hold`;
}

/** `14,998/s of 15,000/s offered, p99 3.2 ms, slowest 41 ms` */
function measured({ summary }: TargetEvidence): string {
  const { p99, max } = summary.latency.summary;
  const rate = summary.achievedPerSec === null ? [] : [formatPerSecond(summary.achievedPerSec)];
  if (summary.offeredPerSec !== null) rate.push(`of ${formatPerSecond(summary.offeredPerSec)} offered`);
  const latency =
    p99 === null || max === null ? [] : [`p99 ${formatDurationMs(p99)}, slowest ${formatDurationMs(max)}`];
  const eventP99 = summary.watch?.latency.summary.p99 ?? null;
  const events = eventP99 === null ? [] : [`event p99 ${formatDurationMs(eventP99)}`];
  return [rate.join(' '), ...latency, ...events].filter((part) => part !== '').join(', ');
}

/** Rounds that never ran: `1 of 3 rounds ran: etcd did not start: exit code 1`. */
function lostRounds(evidence: TargetEvidence): readonly Fact[] {
  const { rounds, roundsAsked } = evidence.summary;
  if (rounds >= roundsAsked) return [];
  const ran = `${formatNumber(rounds)} of ${formatCount(roundsAsked, 'round')} ran`;
  const words = [rounds === 0 ? 'nothing was measured' : ran, ...failureWords(evidence)].join(': ');
  return [{ about: 'rounds', words }];
}

/** Why the next round did not begin. A round that has begun has its own reason. */
function failureWords({ result: { failure }, rounds, target }: TargetEvidence): readonly string[] {
  if (failure === null) return [];
  if (failure.target !== target.name) return [`${failure.target}: ${failure.words}`];
  const hadBegun = rounds.some(({ round }) => round === failure.round);
  return hadBegun ? [] : [failure.words];
}
