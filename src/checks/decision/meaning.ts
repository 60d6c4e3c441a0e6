/**
 * The sentences for a verdict: what it means for the target, how reliable it is, and what
 * `etcdctl check perf` would have printed.
 */
import type { TargetSummary } from '../../bench/result/run-summary.ts';
import type { SizeSpec, Workload } from '../../bench/workload/workload.ts';
import type { Finding } from '../check.ts';
import type { VerdictWord } from '../verdict.ts';
import type { TargetEvidence } from './decision.ts';
import { upgradeMeaning, upgradeNotes } from './upgrade-answer.ts';
import { drillsOf } from '../run/drill-checks.ts';
import { machineWords } from '../run/parts-check.ts';
import { storageWords, volatileStorage } from '../run/server-checks.ts';
import { closeThresholds, requiredRate } from '../run/thresholds.ts';
import { text } from '../../troubles/text/verdict.gen.ts';

/** `etcd 3.4.23 on this host`. */
export function testedWords(evidence: TargetEvidence): string {
  return text.server.tested(serverOf(evidence));
}

/** Only a server that bench has started is known to be an etcd. The report lists all endpoints elsewhere. */
function serverOf({ target, summary }: TargetEvidence): { readonly server: string; readonly isLocal: boolean } {
  const { kind, name, endpoints } = target;
  if (kind === 'embedded') return { server: text.server.builtIn, isLocal: true };
  if (kind === 'etcd') return { server: text.server.etcd({ version: summary.server.version }), isLocal: true };
  const count = endpoints.length;
  return {
    server: count > 1 ? text.server.cluster({ endpoints: count }) : text.server.endpoint({ name }),
    isLocal: false,
  };
}

/** The disk of the data, the hosts that sent the load, and whether the server was on one of them. */
export function whereOf({ target, rounds }: TargetEvidence): readonly string[] {
  const storage = storageWords(target);
  return [
    ...(storage === null ? [] : [text.server.storage({ storage })]),
    ...(volatileStorage(target) === null ? [] : [text.server.volatileStorage]),
    ...machineWords(rounds, target.sharesHost),
  ];
}

/** The sentence for one target. */
export function meaningOf(verdict: VerdictWord, evidence: TargetEvidence): string {
  const ofUpgrade = upgradeMeaning(verdict, evidence);
  if (ofUpgrade !== null) return ofUpgrade;
  const { workload, thresholds, summary } = evidence;
  const isClose = closeThresholds(thresholds, summary).length > 0;
  const values = { ...serverOf(evidence), tested: testedWords(evidence), workload: workload.name, isClose };
  if (verdict === 'PASS' && !hasRecovered(evidence)) return text.notRecovered(values);
  if (workload.events.length > 0 && (verdict === 'PASS' || verdict === 'FAIL' || verdict === 'INCONCLUSIVE'))
    return text.drill[verdict](values);
  if (verdict === 'PASS' && summary.errors > 0) return text.passedWithErrors(values);
  const roundMs = summary.measuredMs / summary.rounds;
  const shortMs = roundMs < sustainedMsMin ? roundMs : null;
  return verdict === 'INTERRUPTED' ? text.load.INTERRUPTED : text.load[verdict]({ ...values, shortMs });
}

/** A shorter load says little about what a server sustains. */
const sustainedMsMin = 5_000;

/** After a drill, all members caught up and the written keys could be read. */
function hasRecovered({ rounds }: TargetEvidence): boolean {
  return drillsOf(rounds).every(
    (drill) => drill.equalAfterMs !== null && (drill.checked > 0 || drill.acknowledged === 0),
  );
}

/** The sentence for several targets. The worst verdict decides. */
export function meaningOfAll(verdict: VerdictWord, targets: readonly { readonly verdict: VerdictWord }[]): string {
  const allFailed = verdict === 'FAIL' && targets.every((target) => target.verdict === 'FAIL');
  return allFailed ? text.allFailed : text.several[verdict];
}

/** None for verdicts that say nothing about the target. */
export function notesOf(verdict: VerdictWord, evidence: TargetEvidence): readonly string[] {
  if (evidence.rounds.some(({ upgrade }) => upgrade !== undefined)) return upgradeNotes(evidence);
  const { target, result, checked } = evidence;
  const notes: string[] = [];
  // A search reports its own confidence.
  const isPlain = target.variant === undefined && result.search === undefined;
  if (verdict === 'PASS' && isPlain && checked.some(isSlowdown)) notes.push(text.notes.reliablePass);
  if (target.kind !== 'embedded' || result.targets.some(({ kind }) => kind === 'etcd')) return notes;
  if (verdict === 'PASS') notes.push(text.notes.etcdMayFail, text.notes.testEtcd);
  if (verdict === 'FAIL' || verdict === 'MEASURED') notes.push(text.notes.notEtcd, text.notes.testEtcd);
  return notes;
}

/** Whether the problem can only have made the figures worse. True for all warnings except failed and missing requests. */
export function isSlowdown({ id, status }: Finding): boolean {
  return status === 'warn' && id !== 'errors' && id !== 'parts';
}

const slowestSecondsMax = 0.5;
const stddevSecondsMax = 0.1;

/**
 * What `etcdctl check perf` would have printed for the same run (docs/etcd-facts.md, check perf). It measures from the
 * send of a request, so its latencies are service times. The report shows both, so that the difference is visible. The
 * last line is PASS or FAIL. Empty for another load than one of check perf, and without a threshold for the rate.
 */
export function oldToolLines(workload: Workload, summary: TargetSummary): readonly string[] {
  if (!isLoadOfCheckPerf(workload)) return [];
  const { max, stddev } = summary.service.summary;
  const required = requiredRate(workload.thresholds, summary);
  if (required === null || max === null || stddev === null) return [];
  const failures = Object.entries(summary.errorsByCode).map(([code, count]) => `FAIL: ERROR(${code}) -> ${count}`);
  const rate = summary.achievedPerSec ?? 0;
  const perSec = Math.trunc(rate) + 1; // check perf adds one instead of rounding
  const enough = rate > required;
  const quick = max / 1e3 <= slowestSecondsMax;
  const steady = stddev / 1e3 <= stddevSecondsMax;
  const slowest = (max / 1e3).toFixed(6);
  const spread = (stddev / 1e3).toFixed(6);
  return [
    ...(failures.length > 0 ? ['FAIL: too many errors', ...failures] : []),
    enough ? `PASS: Throughput is ${perSec} writes/s` : `FAIL: Throughput too low: ${perSec} writes/s`,
    quick ? `PASS: Slowest request took ${slowest}s` : `Slowest request took too long: ${slowest}s`,
    steady ? `PASS: Stddev is ${spread}s` : `Stddev too high: ${spread}s`,
    enough && quick && steady && failures.length === 0 ? 'PASS' : 'FAIL',
  ];
}

/** Nothing but puts of 1 KiB, each with a key of 256 bytes, at a steady rate. */
export function isLoadOfCheckPerf({ keys, values, phases, watchers, events }: Workload): boolean {
  const has = (size: SizeSpec, bytes: number): boolean => size.kind === 'fixed' && size.bytes === bytes;
  const arePuts = phases.every(
    ({ arrival, mix }) =>
      arrival.model === 'open' &&
      arrival.fromPerSec === arrival.toPerSec &&
      mix.every(({ op, ...how }) => op === 'put' && !('lease' in how) && !('prefix' in how)),
  );
  return arePuts && has(keys.sizeBytes, 256) && has(values, 1024) && watchers === undefined && events.length === 0;
}
