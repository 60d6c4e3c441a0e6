/** A possible cause of failed or late requests, and which of them it explains. */
import { median } from '../../bench/measure/statistics.ts';
import { sum } from '../../base/sum.ts';
import { text } from '../../troubles/text/run-causes.gen.ts';
import type { RunEvidence } from '../run/run-check.ts';
import { overlaps, phasesOf, samplesOf, sharedMs, slotOf, type Span, whenWords } from '../run/span.ts';
import { type Trouble, isTimeout } from './trouble.ts';

export interface Suspect {
  /** A noun in kebab-case. The same as the id of the check that warns of it, if there is one. */
  readonly id: string;
  /** The endpoint of the affected member; null if it is not about a single member. */
  readonly member: string | null;
  /** When it happened; empty for the whole time. */
  readonly spans: readonly Span[];
  /** A resource that was saturated during a sustained shortfall. */
  readonly isCeiling?: boolean;
  /** Whether these requests failed or waited because of it. */
  readonly explains: (trouble: Trouble) => boolean;
  /** Follows "because". */
  readonly words: string;
  readonly remedy: string;
}

/** The evidence, and the trouble to explain. */
export interface CauseContext extends RunEvidence {
  readonly trouble: readonly Trouble[];
  /** All clients were busy while requests were late, so requests queued for a client and their latency kept growing. */
  readonly queued: boolean;
}

/** An event in a sample of once a second may have happened this much earlier or later. */
const blurMs = 500;

/** Whether these requests waited during the spans for at least half of their time. */
export function waitedDuring(trouble: Trouble, spans: readonly Span[]): boolean {
  const ms = sum(spans, ({ round, fromMs, toMs }) =>
    sharedMs(trouble, { round, fromMs: fromMs - blurMs, toMs: toMs + blurMs }),
  );
  return ms >= (trouble.toMs - trouble.fromMs) / 2;
}

/** Whether these requests may have waited for this member: they were sent to it, or it was the leader. */
export function concerns(trouble: Trouble, { endpoint, led }: { endpoint: string | null; led: boolean }): boolean {
  return led || trouble.endpoint === endpoint || trouble.endpoint === null;
}

/** A member that does not report its role may be the leader. */
export function mayHaveLed({ rounds }: CauseContext, endpoint: string): boolean {
  return rounds.some((round) => samplesOf(round, endpoint).some(({ isLeader }) => isLeader !== false));
}

export function memberName({ target }: CauseContext, endpoint: string): string {
  return target.endpoints.length === 1 ? text.server : text.roles.member({ endpoint });
}

/** A time in which a resource was short, and how long a request may have waited for it. */
export interface Shortage extends Span {
  readonly waitMs: number;
}

export interface About extends Pick<Suspect, 'id' | 'remedy'> {
  /** `mostMs`: the longest wait. `when`: the spans as text, `from 0:08 to 0:10`. */
  readonly words: (seen: { mostMs: number; when: string; spans: readonly Span[] }) => string;
  /** Default: null, for a shortage that affects all members. */
  readonly member?: string | null;
  /** Whether requests to all members waited for this one. */
  readonly led?: boolean;
  /** It affected only bench, so no server gave up a request because of it. */
  readonly ofGenerator?: boolean;
}

/**
 * A suspect for a shortage of CPU or disk, or for pauses. None if it was too small: an fsync of 20 ms does not explain
 * a wait of two seconds. And none if it was the same while requests were fast.
 */
export function shortage(
  context: CauseContext,
  shortages: readonly Shortage[],
  { id, remedy, words, member = null, led = member === null, ofGenerator = false }: About,
): readonly Suspect[] {
  const neededMs = (median(context.trouble.filter(isLate).map((trouble) => waitOf(context, trouble))) ?? 0) / 2;
  const spans = shortages.filter(({ waitMs }) => waitMs > 0 && waitMs >= neededMs);
  if (spans.length === 0 || wasHarmless(context, spans)) return [];
  const mostMs = Math.max(...spans.map(({ waitMs }) => waitMs));
  const explains = (trouble: Trouble): boolean =>
    (ofGenerator ? trouble.kind !== 'failed' || trouble.code === 'DeadlineExceeded' : isLate(trouble)) &&
    concerns(trouble, { endpoint: member, led }) &&
    waitedDuring(trouble, spans);
  const when = whenWords(spans, context.rounds);
  return [{ id, member, remedy, spans, explains, words: words({ mostMs, spans, when }) }];
}

/** Requests that failed for another reason than a time-out did not wait too long. */
export function isLate(trouble: Trouble): boolean {
  return trouble.kind !== 'failed' || isTimeout(trouble);
}

/** The wait to explain. If requests wait for a client, it is the service time. */
function waitOf({ queued, summary }: CauseContext, { waitedMs }: Trouble): number {
  return queued ? Math.min(waitedMs, summary.service.summary.mean ?? 0) : waitedMs;
}

const stepMs = 500;
/** From this share on two shortages count as equal. */
const asBad = 0.7;
/** Less of the time says nothing about when requests are fast. */
const wellShareMin = 0.1;

/** Whether it was the same for most of the time in which requests were fast. */
function wasHarmless({ rounds, trouble }: CauseContext, shortages: readonly Shortage[]): boolean {
  const meanwhile = shortages.filter((span) => overlaps(span, trouble));
  const usualMs = median(meanwhile.map(({ waitMs }) => waitMs)) ?? 0;
  const bad = shortages.filter(({ waitMs }) => waitMs >= asBad * usualMs);
  const steps = phasesOf(rounds).flatMap((phase) =>
    Array.from({ length: Math.floor(phase.scheduledMs / stepMs) }, (_, i) => slotOf(phase, i, stepMs)),
  );
  const well = steps.filter((step) => !overlaps(step, trouble));
  const same = well.filter((step) => bad.some((span) => sharedMs(span, step) > stepMs / 2));
  return well.length >= wellShareMin * steps.length && same.length > well.length / 2;
}
