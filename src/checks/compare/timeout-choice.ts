/**
 * Chooses a heartbeat interval and an election timeout. The burden of proof is on a change: a shorter timeout saves about
 * a second per failover, and risks an election at every stall.
 *
 * A period without an event bounds the event's rate only to 3 per period (95 % confidence, the "rule of three"). No run is
 * long enough to make that bound useful, and no test host has production's stalls. Only the history of the real cluster
 * can therefore justify a timeout below etcd's default.
 */
import { maxOf } from '../../base/extremes.ts';
import { sum } from '../../base/sum.ts';
import { median } from '../../bench/measure/statistics.ts';
import type { ClusterStalls, StallSeries } from '../../bench/result/cluster-stalls.ts';
import { etcdDefaults, type TimeoutFigures } from './timeout-figures.ts';

export const ruleOfThree = 3;
/** The acceptable rate of spurious elections is one a week. */
const electionIntervalMs = 7 * 86_400_000;
/** The stall-free history that bounds the rate to that. */
export const historyMsMin = ruleOfThree * electionIntervalMs;
/** One or two stalls may be a single incident. */
const stallsMin = 3;
/** A shorter timeout must tolerate this multiple of the cluster's longest stall. */
const stallMargin = 2;
/** Any change must have been stable under load for this long. */
export const stableMsMin = 300_000;
/** Failover times are random. Fewer trials cannot show that one setting is faster. */
const trialsMin = 5;
/** etcd's tuning guide: the smallest ratio of the timeout to the round trip between members. */
const roundTripsMin = 10;

export type Rejection = 'stalls' | 'roundTrip' | 'elections' | 'gap';

export interface TimeoutChoice {
  /** The setting to recommend; null if there is none. */
  readonly chosen: TimeoutFigures | null;
  /** A setting that would be chosen if it had been stable for longer. */
  readonly candidate: TimeoutFigures | null;
  /** etcd's defaults; null if they were not measured. */
  readonly defaults: TimeoutFigures | null;
}

export function chooseTimeouts(figures: readonly TimeoutFigures[], stalls: ClusterStalls | null): TimeoutChoice {
  const stable = figures.filter((each) => rejectionOf(each, stalls) === null).sort((a, b) => a.timeoutMs - b.timeoutMs);
  const fallback = stable.find(isDefault) ?? null;
  const defaults = fallback ?? figures.find(isDefault) ?? null;
  // Without stable defaults to compare with, a shorter timeout is never an option.
  const change = stable.find((each) =>
    fallback === null ? !isShorter(each) : isShorter(each) && objectionTo(each, fallback, stalls) === null,
  );
  return change !== undefined && change.calmMs >= stableMsMin
    ? { chosen: change, candidate: null, defaults }
    : { chosen: fallback, candidate: change ?? null, defaults };
}

function isDefault({ heartbeatMs, timeoutMs }: TimeoutFigures): boolean {
  return heartbeatMs === etcdDefaults.heartbeatMs && timeoutMs === etcdDefaults.timeoutMs;
}

export function isShorter({ timeoutMs }: TimeoutFigures): boolean {
  return timeoutMs < etcdDefaults.timeoutMs;
}

/** Null if nothing rules the setting out. Evidence about the real cluster comes first. */
export function rejectionOf(setting: TimeoutFigures, stalls: ClusterStalls | null): Rejection | null {
  if (stalls?.series.some((series) => stallsOften(series, setting))) return 'stalls';
  if (roundTripsMin * roundTripOf(setting, stalls) > setting.timeoutMs) return 'roundTrip';
  if (setting.spuriousElections > 0) return 'elections';
  return gapMarginOf(setting) * (setting.gapMs ?? 0) > setting.timeoutMs ? 'gap' : null;
}

/** The smallest ratio of the timeout to the longest gap between heartbeats. A near miss is no reason to leave the defaults. */
export function gapMarginOf(setting: TimeoutFigures): number {
  if (isDefault(setting)) return 1;
  // A longer run sees longer gaps.
  return isShorter(setting) && !setting.confirmed ? 3 : 1.5;
}

export function roundTripOf({ roundTripMs }: TimeoutFigures, stalls: ClusterStalls | null): number {
  return Math.max(roundTripMs, stalls?.roundTripMs ?? 0);
}

/** Followers count too, because any member can become the leader. */
export function stallsOften(series: StallSeries, setting: TimeoutFigures): boolean {
  const count = countBeyond(series, setting);
  return count >= stallsMin && (series.periodMs ?? Infinity) / count < electionIntervalMs;
}

/** How many stalls were certainly longer than the setting tolerates. */
export function countBeyond({ buckets }: StallSeries, { toleratedMs }: TimeoutFigures): number {
  return sum(buckets, ({ minMs, count }) => (minMs > toleratedMs ? count : 0));
}

export type Objection = 'noBundle' | 'incomplete' | 'lateHeartbeats' | 'thinMargin' | 'shortHistory' | 'noGain';

/** Why a stable setting with a shorter timeout should not replace the defaults; null if it should. */
export function objectionTo(
  shorter: TimeoutFigures,
  defaults: TimeoutFigures,
  stalls: ClusterStalls | null,
): Objection | null {
  if (stalls === null) return 'noBundle';
  if ((stalls.periodMs ?? 0) < historyMsMin) return 'shortHistory';
  if (!stalls.isComplete) return 'incomplete';
  if (stalls.lateHeartbeats > 0) return 'lateHeartbeats';
  if (stallMargin * stallBoundMs(stalls) > shorter.toleratedMs) return 'thinMargin';
  const hasTrials = [shorter, defaults].every(({ failoversMs }) => failoversMs.length >= trialsMin);
  return hasTrials && median(shorter.failoversMs)! < Math.min(...defaults.failoversMs) ? null : 'noGain';
}

/** etcd does not notice a pause of up to two heartbeat intervals, so no bundle rules one out. */
export function stallBoundMs(stalls: ClusterStalls): number {
  return Math.max(2 * stalls.heartbeatMs, longestStallMs(stalls));
}

/** The upper bound of the longest recorded stall. */
export function longestStallMs({ series }: ClusterStalls): number {
  const boundsMs = series.flatMap(({ buckets }) => buckets.map(({ maxMs }) => maxMs ?? Infinity));
  return maxOf(boundsMs, 0);
}
