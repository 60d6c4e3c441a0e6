/** What else differs between two targets that are compared, and what to do about the difference. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatNumber } from '../../base/figures.ts';
import type { TargetInfo } from '../../bench/result/result.ts';
import type { TargetSummary } from '../../bench/result/run-summary.ts';
import { errorFractionMax } from '../run/thresholds.ts';

export interface Compared {
  readonly info: TargetInfo;
  readonly summary: TargetSummary;
}

/** From this factor on a figure of the server explains a difference. */
const changedMin = 1.3;

/** What else is different, and may be the reason. */
export function changesOf(before: Compared, after: Compared): readonly string[] {
  const [was, is] = [settingOf(before), settingOf(after)];
  const changed = (name: string, to: string | null, from: string | null): string[] =>
    to === null || from === null || to === from ? [] : [`${name}${to} instead of ${from}`];
  const moved = (name: string, to: number | null, from: number | null, format: (value: number) => string): string[] =>
    to && from && (rose(to, from) || rose(from, to)) ? changed(name, format(to), format(from)) : [];
  const labelsTellVersions = [before, after].every(({ summary }) => summary.label !== summary.target);
  return [
    ...changed('failed requests: ', is.failed, was.failed),
    ...(labelsTellVersions ? [] : changed('server version ', is.server, was.server)),
    ...changed('data on ', is.disk, was.disk),
    ...moved('WAL fsync p99 ', is.fsyncMs, was.fsyncMs, formatDurationMs),
    ...moved('server CPU per request ', is.cpuUs, was.cpuUs, (us) => `${formatNumber(us)} µs`),
  ];
}

function settingOf({ info, summary: { server, errors, completed } }: Compared) {
  return {
    server: server.version,
    disk: info.storage === null ? null : `${info.storage.fileSystem} on ${info.storage.device}`,
    fsyncMs: server.walFsyncP99Ms?.median ?? null,
    cpuUs: server.cpuUsPerOp,
    failed: errors === 0 ? 'none' : `${formatNumber(errors)} of ${formatNumber(errors + completed)}`,
  };
}

function rose(to: number | null, from: number | null): boolean {
  return to !== null && from !== null && from > 0 && to / from >= changedMin;
}

/** Whether too many requests failed after, and not before. */
export function beganToFail(before: Compared, after: Compared): boolean {
  return (
    (after.summary.errorFraction ?? 0) > errorFractionMax && (before.summary.errorFraction ?? 0) <= errorFractionMax
  );
}

/** What to do when the second one is surely better or worse. */
export function remedyFor(before: Compared, after: Compared, outcome: 'better' | 'worse'): string {
  const [was, is] = [settingOf(before), settingOf(after)];
  const { label } = after.summary;
  if (beganToFail(before, after)) return `find out first why requests failed on ${label}: the page lists its answers`;
  if (outcome === 'better')
    return `${label} is better with this load; before you rely on that, compare them with one like yours (bench record makes it)`;
  if (was.disk !== null && is.disk !== null && was.disk !== is.disk)
    return `the other disk may be the reason: to compare only the servers, repeat with both on one disk`;
  if (rose(is.cpuUs, was.cpuUs))
    return `${label} needs more CPU for each request: a CPU profile of both under this load shows for what`;
  if (rose(is.fsyncMs, was.fsyncMs))
    return `${label} waits longer for its disk: find out whether it writes more, or whether the disk was slower`;
  return `to find out why ${label} is worse, compare the settings of both, and what changed between their builds`;
}

/** From so many rounds of each on, it is no chance if all of one lie beyond all of the other: that happens in 1 of 126 comparisons. */
export const roundsForOrder = 5;

export interface Rounds {
  readonly name: string;
  readonly values: readonly number[];
}

/**
 * What a reader sees in the picture: `every round of after is worse than every round of before`. Null if their rounds mingle, or if
 * one has a single round.
 */
export function apartWords(before: Rounds, after: Rounds, moreIsBetter: boolean): string | null {
  if (Math.min(before.values.length, after.values.length) < 2) return null;
  const isAbove = Math.min(...after.values) > Math.max(...before.values);
  if (!isAbove && Math.max(...after.values) >= Math.min(...before.values)) return null;
  return `every round of ${after.name} is ${isAbove === moreIsBetter ? 'better' : 'worse'} than every round of ${before.name}`;
}

/** Why rounds that lie apart do not settle it. Follows "but". */
export function fewRoundsWords(rounds: number): string {
  return rounds < roundsForOrder
    ? `with ${rounds} rounds each that may be chance`
    : 'by so different amounts that the interval has room for no difference';
}
