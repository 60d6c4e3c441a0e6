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
import { machineWords } from '../run/parts-check.ts';
import { storageWords, volatileStorage } from '../run/server-checks.ts';
import { closeThresholds, requiredRate } from '../run/thresholds.ts';

/** `etcd 3.4.23 on this machine`. Only a server that bench has started is known to be an etcd. */
export function testedWords({ target, summary }: TargetEvidence): string {
  const { version } = summary.server;
  switch (target.kind) {
    case 'embedded':
      return "quorumbench's own node on this machine";
    case 'etcd':
      return `etcd ${version === null ? '' : `${version} `}on this machine`;
    case 'endpoints':
      // The report shows all endpoints elsewhere.
      return target.endpoints.length > 1
        ? `the cluster (${target.endpoints.length} endpoints)`
        : `the server at ${target.name}`;
  }
}

/** The disk of the data, the machines of the load, and whether the server was on one of them. */
export function whereOf({ target, rounds }: TargetEvidence): readonly string[] {
  const storage = storageWords(target);
  return [
    ...(storage === null ? [] : [`data on ${storage}`]),
    ...(volatileStorage(target) === null ? [] : ['which says nothing about a disk']),
    ...machineWords(rounds, target.sharesHost),
  ];
}

/** The sentence for one target. */
export function meaningOf(verdict: VerdictWord, evidence: TargetEvidence): string {
  const ofUpgrade = upgradeMeaning(verdict, evidence);
  if (ofUpgrade !== null) return ofUpgrade;
  const tested = testedWords(evidence);
  const isDrill = evidence.workload.events.length > 0;
  const isClose = closeThresholds(evidence.thresholds, evidence.summary).length > 0;
  switch (verdict) {
    case 'PASS':
      if (isDrill) return `${tested} survives this drill${isClose ? ', but only just' : ''}`;
      if (evidence.summary.errors > 0) return `${tested} keeps within the thresholds, but some requests failed`;
      return `${tested} carries this load${isClose ? ', but only just' : ''}`;
    case 'MEASURED':
      return `${tested}; this workload sets no thresholds to pass or fail`;
    case 'FAIL':
      return `${tested} does not ${isDrill ? 'survive this drill' : 'carry this load'}`;
    case 'INVALID':
      return `the generator or its machine disturbed this run: it says nothing about ${tested}`;
    case 'INCONCLUSIVE':
      return `this run does not show whether ${tested} ${isDrill ? 'survives the drill' : 'carries the load'}`;
    case 'INTERRUPTED':
      return 'this run was stopped before its end';
    case 'CLEANUP FAILED':
      return `keys of this run may be left in ${tested}`;
  }
}

/** The sentence for several targets. The worst verdict decides. */
export function meaningOfAll(verdict: VerdictWord, targets: readonly { readonly verdict: VerdictWord }[]): string {
  return verdict === 'FAIL' && targets.every((target) => target.verdict === 'FAIL')
    ? 'no target carries this load'
    : ofSeveral[verdict];
}

const ofSeveral: Readonly<Record<VerdictWord, string>> = {
  PASS: 'every target carries this load',
  MEASURED: 'this workload sets no thresholds to pass or fail',
  FAIL: 'not every target carries this load',
  INVALID: 'the generator or its machine disturbed this run',
  INCONCLUSIVE: 'this run does not show whether every target carries the load',
  INTERRUPTED: 'this run was stopped before its end',
  'CLEANUP FAILED': 'keys of this run may be left',
};

/** None for verdicts that say nothing about the target. */
export function notesOf(verdict: VerdictWord, evidence: TargetEvidence): readonly string[] {
  if (evidence.rounds.some(({ upgrade }) => upgrade !== undefined)) return upgradeNotes(evidence);
  const notes: string[] = [];
  // A search says itself how sure it is.
  const isPlain = evidence.target.variant === undefined && evidence.result.search === undefined;
  if (verdict === 'PASS' && isPlain && evidence.checked.some(isSlowdown)) {
    notes.push('you can rely on this PASS: what the warnings name makes a server slower, never faster');
  }
  const etcdBeside = evidence.result.targets.some(({ kind }) => kind === 'etcd');
  if (evidence.target.kind === 'embedded' && !etcdBeside) notes.push(...aboutEtcd(verdict));
  return notes;
}

/** Whether the problem can only have made the figures worse. True for all warnings except failed and missing requests. */
export function isSlowdown({ id, status }: Finding): boolean {
  return status === 'warn' && id !== 'errors' && id !== 'parts';
}

/** What a result of `bench node` says about etcd. */
function aboutEtcd(verdict: VerdictWord): readonly string[] {
  const remedy = 'add --target etcd to test it';
  if (verdict === 'PASS') return ['this does not mean that etcd passes: etcd needs more CPU', remedy];
  return verdict === 'FAIL' || verdict === 'MEASURED' ? ['this was not etcd: etcd needs more CPU', remedy] : [];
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
