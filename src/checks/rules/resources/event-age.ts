/** How long before the collection of the files a kernel event occurred. Most kernel logs give only a lower bound. */
import type { KernelEvent, KernelTime } from '../../../outputs/host/records.ts';
import { text } from '../../../troubles/text/saved-hosts.gen.ts';

const hourMs = 3_600_000;
const recentMs = hourMs;
const oldMs = 24 * hourMs;
/** The largest offset of a time zone. */
const zoneMs = 14 * hourMs;
/** An archive takes a few minutes to collect. */
const collectionMs = 600_000;

export interface EventAge {
  readonly age: 'recent' | 'uncertain' | 'old';
  /** Such as `at 2026-03-01 10:00:00 UTC`. */
  readonly when: string;
}

export function ageOf({ time, beforeEndMs }: KernelEvent, collectedAt: string | null): EventAge {
  const ageMs = time === null || collectedAt === null ? null : elapsedMs(time, Date.parse(collectedAt));
  const leastMs = Math.max(beforeEndMs, (ageMs ?? 0) - (time?.clock === 'utc' ? 0 : zoneMs));
  const when = describeTime(time);
  if (leastMs > oldMs) return { age: 'old', when: text.kernel.when.old({ when, ageMs: leastMs - (leastMs % hourMs) }) };
  const isRecent = ageMs !== null && ageMs > -collectionMs && Math.max(ageMs, leastMs) <= recentMs;
  return { age: isRecent ? 'recent' : 'uncertain', when };
}

function elapsedMs({ clock, ms }: KernelTime, collectedMs: number): number | null {
  if (clock === 'boot') return null;
  if (clock !== 'yearless') return collectedMs - ms;
  const year = new Date(collectedMs).getUTCFullYear();
  const ages = [year + 1, year, year - 1].map((each) => collectedMs - new Date(ms).setUTCFullYear(each));
  return ages.find((ageMs) => ageMs > -zoneMs) ?? null;
}

function describeTime(time: KernelTime | null): string {
  if (time === null) return text.kernel.when.unknown;
  if (time.clock === 'boot') return text.kernel.when.sinceBoot({ seconds: Math.floor(time.ms / 1e3) });
  const date = new Date(time.ms);
  const full = date.toISOString().slice(0, 19).replace('T', ' ');
  const [, day, month, , clock] = date.toUTCString().split(' ');
  return text.kernel.when.at({
    time: { utc: `${full} UTC`, local: full, yearless: `${month} ${day} ${clock}` }[time.clock],
  });
}
