/** How the terminal and the page write the times of a period. All are in UTC, so that a report reads the same everywhere. */
import type { Incident, Period } from '../checks/answer.ts';

/** Beyond this, the samples are too far apart to show seconds. */
const secondsShownMs = 3 * 3_600_000;

/** `2026-03-14 02:10 to 02:25 UTC`. The second date appears only if it differs. */
export function describeSpan(span: Pick<Period, 'fromMs' | 'toMs'>, period: Period): string {
  const [from, to] = [timeOf(span.fromMs, period), timeOf(span.toMs, period)];
  if (from === to) return `${from} UTC`;
  return `${from} to ${to.startsWith(from.slice(0, 11)) ? to.slice(11) : to} UTC`;
}

/** `2026-03-14 02:10 to 02:25 UTC (15 min)` */
export function describeIncidentTime(incident: Incident, period: Period): string {
  const length = describeLength(incident.toMs - incident.fromMs);
  if (incident.isOngoing) return `${timeOf(incident.fromMs, period)} UTC until the end of the period (${length})`;
  return `${describeSpan(incident, period)}${incident.toMs > incident.fromMs ? ` (${length})` : ''}`;
}

function timeOf(ms: number, { fromMs, toMs }: Period): string {
  return new Date(ms)
    .toISOString()
    .slice(0, toMs - fromMs <= secondsShownMs ? 19 : 16)
    .replace('T', ' ');
}

function describeLength(ms: number): string {
  const minutes = Math.round(ms / 60_000);
  if (ms < 120_000) return `${Math.round(ms / 1e3)} s`;
  if (minutes < 60) return `${minutes} min`;
  return `${Math.floor(minutes / 60)} h${minutes % 60 === 0 ? '' : ` ${minutes % 60} min`}`;
}
