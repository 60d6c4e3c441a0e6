/**
 * What is different between looks at the same system. The figures in sentences differ at each look, so a cause is the same while its id
 * is. It is news again when it has another member, or when what was a warning has become a failure.
 */
import type { Answer, Cause } from './answer.ts';
import type { Finding } from './check.ts';

export interface Change {
  /** Causes that were not there before, have members that they had not, or are worse. */
  readonly began: readonly DatedCause[];
  /** Causes that are gone, as they were told last. Each member that is back counts by itself. */
  readonly ended: readonly DatedCause[];
}

export interface DatedCause extends Cause {
  /** The look before it was seen. Null if there was none, and for what is told in the moment when it happens. */
  readonly sinceMs: number | null;
}

export interface CurrentCause extends Cause {
  /** A failure, as opposed to a warning. */
  readonly isFailing: boolean;
}

interface Known {
  readonly cause: DatedCause;
  readonly isFailing: boolean;
  readonly isSlow: boolean;
  readonly seenMs: number;
}

/** A latency near its limit is now above it, now below. It is over when it is far below, or was below for so long. */
const slowMs = 10 * 60_000;

export class Changes {
  #known: readonly Known[] = [];
  #lookedMs: number | null = null;

  /** All causes that were reported and are not over. */
  get current(): readonly CurrentCause[] {
    return this.#known.map(({ cause, isFailing }) => ({ ...cause, isFailing }));
  }

  /** `nowMs` is the monotonic clock. */
  next({ causes, findings }: Pick<Answer, 'causes' | 'findings'>, nowMs: number): Change {
    const before = new Map(this.#known.map((known) => [known.cause.id, known]));
    const now = new Map(causes.map((cause) => [cause.id, this.#knownOf(cause, findings, nowMs)]));
    const gone = this.#known.filter(({ cause }) => !now.has(cause.id));
    const staying = gone.filter((known) => known.isSlow && mayGoOn(known, findings, nowMs));
    // Another cause may explain the same findings now. Then nothing is over.
    const explained = new Set(causes.flatMap(({ explains }) => explains));
    const ended = gone.filter(
      (each) => !staying.includes(each) && !each.cause.explains.some((id) => explained.has(id)),
    );
    this.#lookedMs = nowMs;
    this.#known = [...[...now.values()].map((known) => withLast(known, before.get(known.cause.id))), ...staying];
    return {
      began: [...now.values()].filter((known) => isNews(known, before.get(known.cause.id))).map(({ cause }) => cause),
      ended: [...ended.map(({ cause }) => cause), ...membersBack(before.get('members'), now.get('members'))],
    };
  }

  #knownOf(cause: Cause, findings: readonly Finding[], seenMs: number): Known {
    const explained = findings.filter(({ id }) => cause.explains.includes(id));
    const isFailing = explained.some(({ status }) => status === 'fail');
    const isSlow = explained.some(({ effect }) => effect === 'slow');
    return { cause: { ...cause, sinceMs: isSlow ? this.#lookedMs : null }, isFailing, isSlow, seenMs };
  }
}

/** A look at which nobody wrote says nothing about a disk. */
function mayGoOn({ cause, seenMs }: Known, findings: readonly Finding[], nowMs: number): boolean {
  const { isOver = false, status } = findings.find(({ id }) => id === cause.id) ?? {};
  return !isOver && (status === 'skip' || nowMs - seenMs < slowMs);
}

/** What is slow keeps its members, each of which may be near the limit. */
function withLast(known: Known, last: Known | undefined): Known {
  if (last === undefined || !known.isSlow) return known;
  const members = [...new Set([...known.cause.members, ...last.cause.members])];
  const cause = { ...known.cause, members, sinceMs: last.cause.sinceMs };
  return { ...known, cause, isFailing: known.isFailing || last.isFailing };
}

function isNews({ cause, isFailing }: Known, last: Known | undefined): boolean {
  if (last === undefined || (isFailing && !last.isFailing)) return true;
  return cause.members.some((member) => !last.cause.members.includes(member));
}

/** Of several members that were down, those that are not any more. */
function membersBack(last: Known | undefined, now: Known | undefined): readonly DatedCause[] {
  if (last === undefined || now === undefined) return [];
  const members = last.cause.members.filter((member) => !now.cause.members.includes(member));
  return members.length === 0 ? [] : [{ ...last.cause, members }];
}
