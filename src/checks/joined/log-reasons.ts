/**
 * What logs say of the trouble that a cluster has now. A log counts only if it is of that member and of that time: all else that it tells
 * is history.
 */
import type { MemberLog } from '../../logs/story.ts';
import { troubles } from '../../troubles/table.gen.ts';
import { type Answer, blockOf, type TimedCause } from '../answer.ts';
import { judgeLogs } from '../log/log-verdict.ts';
import type { Beside, LocalMemberEvidence } from '../beside.ts';
import type { Reason } from './reason.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
/** A member with a trouble that lasts writes of it every few seconds. The rest is for clocks, and for copying a log. */
const nowMs = 300_000;
/** The start of a process is known to the second. */
const startMs = 2_000;

/** The logs of a cluster's members, judged together, at the moment of a check. */
export class Logs {
  readonly answer: Answer;
  /** The worst first. */
  readonly causes: readonly TimedCause[];
  readonly #logs: readonly MemberLog[];
  readonly #beside: Beside;
  readonly #checkedMs: number;

  /** `logs` have the names of their members, and no two the same. */
  constructor(logs: readonly MemberLog[], beside: Beside, checkedAt: string) {
    const lines = logs.reduce((sum, log) => sum + log.lines, 0);
    this.answer = judgeLogs({ otherLines: 0, ...beside.story, members: logs, lines });
    this.causes = causesOf(this.answer);
    this.#logs = logs;
    this.#beside = beside;
    this.#checkedMs = Date.parse(checkedAt);
  }

  get names(): readonly string[] {
    return this.#logs.map(({ name }) => name);
  }

  /** What has ended the member or keeps it from starting, by its own last lines. */
  whyDown(name: string): Reason | null {
    const log = this.#logs.find((each) => each.name === name);
    if (log === undefined || !this.#isLast(log)) return null;
    // Who has mended one fault may meet the next one. All starts together say more of the same one.
    const last = stopIn(causesOf(judgeLogs({ members: [lastLifeOf(log)], lines: log.lines, otherLines: 0 })), name);
    const whole = stopIn(this.causes, name);
    const cause = last === undefined || last.trouble === whole?.trouble ? whole : last;
    return cause === undefined ? askedToStop(log) : reasonOf(cause, name);
  }

  /** Why members refuse each other now. Clients are refused for the same reasons, so a member must have said it of this one. */
  whyCutOff(name: string, id: string | null): Reason | null {
    const isAbout = (log: MemberLog, peer?: string): boolean => log.name === name || peer === id;
    const isOfPeers = this.#logs.some((log) =>
      log.entries.some(({ kind, facts: { peer, why = '' }, toMs }) => {
        const isRefusal = kind === 'other-cluster' || kind === 'other-member' || /x509|tls:/.test(why);
        return peer !== undefined && isRefusal && isAbout(log, peer) && this.#ageMs(toMs, log) < nowMs;
      }),
    );
    const cause = this.causes.find(
      ({ trouble, members: [member = name] }) => refusals.test(trouble) && member === name,
    );
    return isOfPeers && cause !== undefined && this.#isNow(cause) ? reasonOf(cause, name) : null;
  }

  /** Why a member that runs answers nobody. */
  whyNoLeader(): Reason | null {
    const cause = this.causes.find((each) => troubles[each.trouble].effect === 'no-writes' && this.#isNow(each));
    return cause === undefined || cause.trouble === 'quota'
      ? null
      : reasonOf(cause, cause.members[0] ?? this.names[0]!);
  }

  /** What has cost most of the leaders of the last hour. */
  whyElections(): Reason | null {
    const outages = (blockOf(this.answer, 'outages')?.outages ?? []).filter(({ to }) => this.#ageOf(to) < hourMs);
    const cause = this.causes.find(({ id, members: [name], to }) => {
      const own = outages.filter((each) => each.cause === id && each.member === name).length;
      return id !== 'lost-leader' && own >= 2 && own > outages.length / 2 && this.#ageOf(to) < hourMs;
    });
    if (cause === undefined) return null;
    return { ...reasonOf(cause, cause.members[0]!), words: clauseOf(cause.words), proof: null };
  }

  /** Of the last day, or without a time. */
  isOfLastDay({ to }: TimedCause): boolean {
    return !(this.#ageOf(to) > dayMs) || msOf(to) === 0;
  }

  #isNow({ holds, to }: TimedCause): boolean {
    return holds && this.#ageOf(to) < nowMs;
  }

  /** Whether these are the last lines that the member has written. Of a copy nobody knows that, so it must be new. */
  #isLast(log: MemberLog): boolean {
    const local = this.#beside.local?.members.find(
      ({ id, name }) => (id !== null && id === log.id) || name === log.name,
    );
    const ageMs = this.#ageMs(log.toMs, log);
    if (local?.startedAt) return ageMs <= this.#checkedMs - Date.parse(local.startedAt) + startMs;
    return isRead(local) || ageMs < dayMs;
  }

  /** Causes have the times of the first log. */
  #ageOf(instant: string): number {
    return this.#ageMs(msOf(instant), this.#logs[0]!);
  }

  /** A time without a zone is that of this machine, or UTC, as in a container. Infinity for what cannot have been written yet. */
  #ageMs(atMs: number, { zoneMinutes }: MemberLog): number {
    const zones = zoneMinutes === null ? [0, this.#beside.zoneMinutes ?? 0] : [0];
    return Math.min(...zones.map((zone) => this.#checkedMs - atMs + zone * 60_000).filter((age) => !(age < -nowMs)));
  }
}

const stops: ReadonlySet<string> = new Set(['wrong-data', 'does-not-start', 'ends']);
const refusals = /^(certificate|other-cluster$|other-member$)/;

/** That a log ends says no more than the cluster does. */
const guesses: ReadonlySet<string> = new Set(['silent', 'killed-unseen']);

function causesOf(answer: Answer): readonly TimedCause[] {
  return blockOf(answer, 'members')?.causes ?? [];
}

function stopIn(causes: readonly TimedCause[], name: string): TimedCause | undefined {
  return causes.find(({ holds, members, trouble }) => {
    return holds && members.includes(name) && stops.has(troubles[trouble].effect) && !guesses.has(trouble);
  });
}

function lastLifeOf(log: MemberLog): MemberLog {
  const lives = log.lives.slice(-1);
  const { fromMs } = lives[0]!;
  return { ...log, fromMs, lives, entries: log.entries.filter((entry) => entry.fromMs >= fromMs) };
}

function isRead(local: LocalMemberEvidence | undefined): boolean {
  return (local?.log?.value ?? null) !== null;
}

function msOf(instant: string): number {
  return Date.parse(/(Z|[+-]\d\d:\d\d)$/.test(instant) ? instant : `${instant}Z`);
}

function reasonOf({ trouble, words: sentence, remedy }: TimedCause, member: string): Reason {
  const { told, effect, remedy: usual } = troubles[trouble];
  // Only the sentence has the flag or the file that stands for {what}.
  const [words, proof] = told.includes('{') ? [clauseOf(sentence), null] : [told, `by the log, ${clauseOf(sentence)}`];
  const isOfData = (effect === 'wrong-data' && trouble !== 'log-refused') || usual.includes('member remove');
  return { member, from: 'log', id: trouble, words, proof, remedy, isOfData };
}

/** Sentences of logs begin with their time. */
function clauseOf(sentence: string): string {
  return sentence.replace(/^(At|From) /, (word) => word.toLowerCase()).replace(/\.$/, '');
}

/** That is no trouble for a log, and the most common reason why a member is down. */
function askedToStop({ name, entries, lives, zoneMinutes }: MemberLog): Reason | null {
  const asked = entries.findLast(({ kind }) => kind === 'asked-to-stop');
  if (asked === undefined || asked.fromMs < lives.at(-1)!.fromMs) return null;
  const [day, time] = new Date(asked.fromMs + (zoneMinutes ?? 0) * 60_000).toISOString().split(/[T.]/);
  return {
    ...{ member: name, from: 'log', id: 'stopped-once', proof: null, remedy: null },
    words: `it was asked to stop on ${day} at ${time}, and its log has no start since`,
  };
}
