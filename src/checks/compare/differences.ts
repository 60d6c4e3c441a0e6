/** What else differs between two targets that are compared. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatNumber } from '../../base/figures.ts';
import type { TargetInfo } from '../../bench/result/result.ts';
import type { TargetSummary } from '../../bench/result/run-summary.ts';

export interface Compared {
  readonly info: TargetInfo;
  readonly summary: TargetSummary;
}

/** From this factor on a figure of the server explains a difference. */
const changedMin = 1.3;

/** What else is different, and may be the reason. */
export function changesOf(before: Compared, after: Compared): readonly string[] {
  const [was, is] = [before, after].map(({ info, summary: { server, errors, completed } }) => ({
    server: server.version,
    disk: info.storage === null ? null : `${info.storage.fileSystem} on ${info.storage.device}`,
    fsyncMs: server.walFsyncP99Ms?.median ?? null,
    cpuUs: server.cpuUsPerOp,
    failed: errors === 0 ? 'none' : `${formatNumber(errors)} of ${formatNumber(errors + completed)}`,
  }));
  const changed = (name: string, to: string | null, from: string | null): string[] =>
    to === null || from === null || to === from ? [] : [`${name}${to} instead of ${from}`];
  const moved = (name: string, [to, from]: readonly (number | null)[], format: (value: number) => string): string[] =>
    !to || !from || Math.max(to / from, from / to) < changedMin ? [] : changed(name, format(to), format(from));
  return [
    ...changed('failed requests: ', is!.failed, was!.failed),
    ...changed('server version ', is!.server, was!.server),
    ...changed('data on ', is!.disk, was!.disk),
    ...moved('WAL fsync p99 ', [is!.fsyncMs, was!.fsyncMs], formatDurationMs),
    ...moved('server CPU per request ', [is!.cpuUs, was!.cpuUs], (us) => `${formatNumber(us)} µs`),
  ];
}
