/**
 * What the logs of a cluster tell, member by member: each kind of event with its time. Equal events that follow each other
 * closely are one entry, so that a log of any length needs little memory.
 */
import { maxOf } from '../base/extremes.ts';
import { sum } from '../base/sum.ts';
import { isLastWord, troublesEndedBy } from '../troubles/find-trouble.ts';
import { type EtcdLine, noFields, readEtcdLine } from './etcd-line.ts';
import { type FatalLine, fatalTextOf, withFatalLine } from './fatal-lines.ts';
import { isTelling, type LogEvent, readMessage } from './messages.ts';
import { isVague, type OtherForm, otherFormOf, type OtherTold, otherToldIn } from './other-lines.ts';
import { readOutsideMessage } from './outside-messages.ts';
import { entryOf, type Life, type LogEntry, ProcessLog, type ProcessPart } from './process-log.ts';
import { isTrace, readTrace } from './request-traces.ts';
import { isStaticPod, type Runner, runnerIn } from './runners.ts';
import { takeLines } from './take-lines.ts';
import type { Stamp } from './timestamps.ts';
import { isUnclear, readUnclear } from './unknown-messages.ts';
import { type Unwrapped, Unwrapper } from './wrappings.ts';

export interface MemberLog extends Pick<
  ProcessPart,
  'id' | 'version' | 'lines' | 'fromMs' | 'toMs' | 'zoneMinutes' | 'entries'
> {
  /** The name of the member, or else of what its lines came from. */
  readonly name: string;
  /** Missing if nothing shows who runs it. */
  readonly runner?: Runner;
  readonly lives: readonly Life[];
}

export interface LogStory {
  /** Those with at least one line that has a time. If no line of all has one, all times are 0. */
  readonly members: readonly MemberLog[];
  /** Lines of etcd. */
  readonly lines: number;
  /** Lines of programs other than etcd. */
  readonly otherLines: number;
  /** What most of them are, if they are about etcd and none is of its log. */
  readonly otherForm?: OtherForm;
  /** What one of them says of a problem with etcd, if the input is short or has no line of etcd. */
  readonly otherTold?: OtherTold | undefined;
  /** Lines that are too long, of which only the beginning was read. */
  readonly cutLines?: number;
  /** Old events that were dropped to bound the memory. */
  readonly droppedEvents?: number;
  /** Only of the logs that the user named. */
  readonly fatalLines?: readonly FatalLine[];
}

/** Of all processes together. Beyond these limits, the oldest processes and members are dropped. */
const allEntriesMax = 400_000;
const membersMax = 500;
/** A process takes as much memory as this many entries. */
const processEntries = 10;
const linesPerTrim = 20_000;

/** So many lines tell what a file is. */
const formLinesMax = 1_000;
/** An input with no more lines of etcd is an excerpt, in which the lines of clients and wrappers were also selected. */
const excerptLinesMax = 100;

/** The last words of Go and of V8 have no time. */
const crash = /^(panic|fatal error|FATAL ERROR|flag provided but not defined): /;

function needsFields(message: string, level: string): boolean {
  return isTelling(message) || isUnclear(message, level);
}

function needsFieldsInExcerpt(message: string, level: string): boolean {
  return isTrace(message) || needsFields(message, level);
}

/** What a part of a file tells by itself, as plain data. */
export interface StoryPart {
  readonly origins: ReadonlyMap<string, readonly ProcessPart[]>;
  readonly lines: number;
  readonly otherLines: number;
  readonly fatalLines: readonly FatalLine[];
}

export class LogStoryReader {
  /** The lines are from the middle of a file, and `part` is read. */
  readonly #isPart: boolean;
  /** By what the lines come from: the processes that wrote them, in this order. */
  readonly #origins = new Map<string, ProcessLog[]>();
  #lines = 0;
  #otherLines = 0;
  #cutLines = 0;
  #droppedEvents = 0;
  #linesAtTrim = 0;
  #fatalLines: readonly FatalLine[] = [];
  readonly #otherForms = new Map<OtherForm, number>();
  #otherTold: OtherTold | null = null;
  /** Something other than a line of etcd came first: what it means depends on the lines before. */
  #isLoose = false;
  /** Of the last line of etcd. */
  #container: string | undefined;

  constructor(isPart = false) {
    this.#isPart = isPart;
  }

  /**
   * Starts a file. `origin` names its member when the lines do not, and `savedMs` is when the file was saved. Returns what
   * takes its lines, in order.
   */
  file(origin: string, savedMs: number, unwrapper = new Unwrapper(savedMs)): (line: string) => void {
    return (line) => {
      if (line === '') return;
      const unwrapped = unwrapper.unwrap(line);
      if (unwrapped !== null) this.#read(unwrapped, unwrapped.origin === '' ? origin : unwrapped.origin);
      if (unwrapped?.isCut) this.#cutLines++;
      this.#trim();
    };
  }

  #read(unwrapped: Unwrapped, origin: string): void {
    const isExcerpt = !this.#isPart && this.#lines < excerptLinesMax;
    const line = readEtcdLine(unwrapped, isExcerpt ? needsFieldsInExcerpt : needsFields);
    if (line === null) {
      if (unwrapped.program === '' && crash.test(unwrapped.text)) {
        const isOwn = isLastWord(unwrapped.text) || unwrapped.text.includes('etcd');
        const process = this.#origins.get(origin)?.at(-1) ?? (isOwn ? this.#processAt(origin, null) : undefined);
        if (process !== undefined) return this.#readCrash(unwrapped, process, origin);
        this.#isLoose = true;
      }
      this.#otherLines++;
      if (this.#lines <= excerptLinesMax && this.#otherLines <= formLinesMax) this.#countForm(unwrapped);
      const event = readOutsideMessage(unwrapped);
      if (event !== null && unwrapped.stamp !== null) {
        const process = this.#processAt(origin, null);
        this.#isLoose ||= process.wrappedLaterMs === null;
        process.add(entryOf(event, unwrapped.stamp.atMs - (process.wrappedLaterMs ?? 0)));
      }
      return;
    }
    this.#lines++;
    const event = (isExcerpt ? readTrace(line) : null) ?? readMessage(line) ?? readUnclear(line);
    const process = this.#processAt(origin, event, unwrapped.container !== this.#container);
    this.#container = unwrapped.container;
    process.addLine(line, event);
    process.runner ??= runnerIn(unwrapped, event);
    process.wrappedLaterMs ??= zoneBetween(line.stamp, unwrapped.stamp);
    this.#noteFatal(fatalTextOf(line, event), origin, process);
  }

  #readCrash({ text: message, stamp }: Unwrapped, process: ProcessLog, origin: string): void {
    const line: EtcdLine = { stamp: this.#isPart ? null : stamp, level: 'fatal', message, fields: noFields };
    const event = readMessage(line);
    process.addCrash(line, event);
    this.#noteFatal(fatalTextOf(line, event), origin, process);
  }

  #noteFatal(text: string | null, origin: string, { toMs, zoneMinutes }: ProcessLog): void {
    if (text === null) return;
    const atMs = toMs + (zoneMinutes ?? 0) * 60_000;
    this.#fatalLines = withFatalLine(this.#fatalLines, { origin, text, atMs });
  }

  /** Drops the oldest processes when all of them together have too many entries. */
  #trim(): void {
    if (this.#lines + this.#otherLines < this.#linesAtTrim + linesPerTrim) return;
    this.#linesAtTrim = this.#lines + this.#otherLines;
    const sizeOf = ({ entries }: ProcessLog): number => processEntries + entries.length;
    const all = [...this.#origins.values()].flat();
    let excess = sum(all, sizeOf) - allEntriesMax;
    if (excess <= 0) return;
    const dropped = new Set<ProcessLog>();
    for (const process of all.sort((a, b) => a.toMs - b.toMs).slice(0, -1)) {
      if (excess > 0) dropped.add(process);
      excess -= sizeOf(process);
    }
    this.#droppedEvents += sum([...dropped], (process) => process.droppedEvents + eventsIn(process));
    for (const [origin, processes] of this.#origins) {
      const kept = processes.filter((process) => !dropped.has(process));
      if (kept.length > 0) this.#origins.set(origin, kept);
      else this.#origins.delete(origin);
    }
  }

  #countForm({ text: line, program }: Unwrapped): void {
    if (this.#otherTold !== null && troublesEndedBy(line).includes(this.#otherTold.trouble)) this.#otherTold = null;
    if (this.#otherTold === null || isVague(this.#otherTold)) {
      const told = otherToldIn(line, program);
      if (this.#otherTold === null || told?.trouble !== 'wrapper-error') this.#otherTold = told ?? this.#otherTold;
    }
    const form = otherFormOf(line);
    if (form !== null) this.#otherForms.set(form, (this.#otherForms.get(form) ?? 0) + 1);
  }

  get #otherForm(): { readonly otherForm?: OtherForm } {
    const [most] = [...this.#otherForms].sort(([, a], [, b]) => b - a);
    const isMost = most !== undefined && most[1] * 2 > Math.min(this.#otherLines, formLinesMax);
    return this.#lines === 0 && isMost ? { otherForm: most[0] } : {};
  }

  /** A file may have the logs of several members one behind the other: a start, or another id, begins the next one. */
  #processAt(origin: string, event: LogEvent | null, isNewContainer = false): ProcessLog {
    const processes = this.#origins.get(origin) ?? [];
    if (processes.length === 0) this.#origins.set(origin, processes);
    const last = processes.at(-1);
    // Of the first process of a part the beginning is not known. Whatever ends it, the next one is known well enough.
    const ends = this.#isPart && processes.length === 1 ? mayEndBefore : endsBefore;
    if (last !== undefined && !isNewContainer && (event === null || !ends(last, event))) return last;
    const next = new ProcessLog(event);
    next.wrappedLaterMs = last?.wrappedLaterMs ?? null;
    processes.push(next);
    return next;
  }

  /** Adds what `readPart` has found, as if its lines had been read here. */
  join({ origins, lines, otherLines, fatalLines }: StoryPart): void {
    this.#lines += lines;
    this.#otherLines += otherLines;
    for (const [origin, parts] of origins) for (const part of parts) this.#processAt(origin, part.first).join(part);
    this.#fatalLines = fatalLines.reduce(withFatalLine, this.#fatalLines);
    this.#trim();
  }

  /** Null if it has an event whose meaning depends on the lines before, or too much. */
  get part(): StoryPart | null {
    const isVague = [...this.#origins.values()].some((logs) => logs.some((log) => log.isVague));
    return this.#isLoose || isVague || this.#cutLines > 0
      ? null
      : { origins: this.#origins, lines: this.#lines, otherLines: this.#otherLines, fatalLines: this.#fatalLines };
  }

  get story(): LogStory {
    const members = new Map<string, { readonly origin: string; readonly processes: ProcessLog[] }>();
    const namesEtcd = [...this.#origins.keys()].some((origin) => origin.includes('etcd'));
    for (const [origin, processes] of this.#origins) {
      if (namesEtcd && !origin.includes('etcd') && !processes.some(isRecognized)) continue;
      const idBeside = idsBeside(processes);
      for (const process of processes) {
        process.settle();
        const known = process.id ?? idBeside(process) ?? origin;
        const member = members.get(known) ?? { origin, processes: [] };
        members.set(known, member);
        member.processes.push(process);
      }
    }
    const timed = [...members.values()].flatMap(({ origin, processes }) => {
      const known = processes.filter(({ toMs }) => toMs > 0);
      return known.length > 0 ? [{ origin, processes: known }] : [];
    });
    // Somebody who pastes a line or two may leave out the time of all.
    const logs = timed.length > 0 ? timed : [...members.values()].filter(({ processes }) => processes.some(isTold));
    const all = logs.map(({ origin, processes }) => memberOf(origin, processes));
    const oldest = new Set(all.toSorted((a, b) => b.toMs - a.toMs).slice(membersMax));
    const droppedEvents =
      this.#droppedEvents +
      sum([...this.#origins.values()].flat(), (process) => process.droppedEvents) +
      sum([...oldest], eventsIn);
    return {
      members: all
        .filter((member) => !oldest.has(member))
        .map((member) => (this.#lines > excerptLinesMax ? withoutTraces(member) : member)),
      lines: this.#lines,
      otherLines: this.#otherLines,
      ...(this.#cutLines > 0 && { cutLines: this.#cutLines }),
      ...(droppedEvents > 0 && { droppedEvents }),
      ...(this.#fatalLines.length > 0 && { fatalLines: this.#fatalLines }),
      ...this.#otherForm,
      ...(this.#lines <= excerptLinesMax && this.#otherTold !== null ? { otherTold: this.#otherTold } : {}),
    };
  }
}

/**
 * Reads some lines of a file, so that several threads can share it. Null if what they tell depends on the lines before or
 * behind them.
 */
export function readPart(part: Uint8Array, origin: string, savedMs: number): StoryPart | null {
  const reader = new LogStoryReader(true);
  const unwrapper = new Unwrapper(savedMs);
  takeLines(part, reader.file(origin, savedMs, unwrapper));
  return unwrapper.isOpen ? null : reader.part;
}

/** For a process that ended early, and has not written its id. A crash loop has tens of thousands of them. */
function idsBeside(processes: readonly ProcessLog[]): (process: ProcessLog) => string | null {
  const known = processes.flatMap(({ id, name }) => (id === null ? [] : [{ id, name }]));
  const isAlone = new Set(known.map(({ id }) => id)).size === 1;
  const byName = new Map(known.toReversed().map(({ id, name }) => [name, id]));
  // A replaced member keeps its name, so the last id before the process applies.
  const ids = new Map<ProcessLog, string | undefined>();
  for (const process of processes) {
    if (process.id !== null) byName.set(process.name, process.id);
    else if (process.name !== null) ids.set(process, byName.get(process.name));
  }
  return (process) => (isAlone ? known[0]!.id : (ids.get(process) ?? null));
}

/** Each may come before the line with etcd's release: others tell of a kill, and a start fails early. */
const killers: ReadonlySet<LogEntry['kind'] | undefined> = new Set([
  'ended',
  'out-of-memory',
  'killed',
  'failed-probe',
] as const);

/** A process that logs one of these exits, but not at once. */
const shutdowns: ReadonlySet<LogEntry['kind']> = new Set(['asked-to-stop', 'removed'] as const);

/** Whether this event is of the next process. `begins` comes before `started`, but not in each release. */
function endsBefore({ hasStarted, id, entries }: ProcessPart, { kind, facts: { self } }: LogEvent): boolean {
  if (kind !== 'begins' && kind !== 'started') return self !== undefined && id !== null && self !== id;
  return (
    hasStarted || id !== null || killers.has(entries.at(-1)?.kind) || entries.some((each) => shutdowns.has(each.kind))
  );
}

/** The same where the beginning of the process is not known. `endsBefore` decides when the parts are joined. */
function mayEndBefore({ id }: ProcessPart, { kind, facts: { self } }: LogEvent): boolean {
  return kind === 'begins' || kind === 'started' || (self !== undefined && self !== id);
}

const quarterHourMs = 900_000;
/** A journal gets lines soon after they were written. */
const writtenMs = 5_000;

/** Between the zones of two times of one moment; null if they are of two moments. */
function zoneBetween(own: Stamp | null, wrapping: Stamp | null): number | null {
  if (own === null || wrapping === null) return null;
  const laterMs = wrapping.atMs - own.atMs;
  const zoneMs = Math.round(laterMs / quarterHourMs) * quarterHourMs;
  return Math.abs(laterMs - zoneMs) < writtenMs && Math.abs(zoneMs) < 15 * 3_600_000 ? zoneMs : null;
}

function eventsIn({ entries }: Pick<ProcessPart, 'entries'>): number {
  return sum(entries, ({ count }) => count);
}

function startOf({ fromMs, toMs }: ProcessLog): number {
  return Math.min(fromMs, toMs);
}

/** Other services of a Compose project or a namespace use the same logging libraries. */
function isRecognized({ entries }: ProcessLog): boolean {
  return entries.some(({ kind }) => !kind.startsWith('unknown-') && kind !== 'routine');
}

function isTold({ lines }: ProcessLog): boolean {
  return lines > 0;
}

function memberOf(origin: string, processes: readonly ProcessLog[]): MemberLog {
  const ordered = [...processes].sort((a, b) => startOf(a) - startOf(b));
  const newest = ordered.toReversed();
  const name = newest.find((process) => process.name !== null)?.name ?? null;
  const runner =
    newest.find((process) => process.runner !== null)?.runner ?? (isStaticPod(origin, name) ? 'static-pod' : null);
  return {
    id: newest.find(({ id }) => id !== null)?.id ?? null,
    name: name ?? origin,
    ...(runner === null ? {} : { runner }),
    version: newest.find(({ version }) => version !== null)?.version ?? null,
    lines: ordered.reduce((sum, { lines }) => sum + lines, 0),
    fromMs: startOf(ordered[0]!),
    toMs: maxOf(ordered.map(({ toMs }) => toMs)),
    lives: ordered.map((process) => ({ fromMs: startOf(process), toMs: process.toMs })),
    zoneMinutes: newest.find(({ zoneMinutes }) => zoneMinutes !== null)?.zoneMinutes ?? null,
    entries: ordered.flatMap(timedEntries),
  };
}

/** Those of the first lines say nothing about a long log. */
function withoutTraces(member: MemberLog): MemberLog {
  return { ...member, entries: member.entries.filter(({ kind }) => kind !== 'traced') };
}

/** The first line of a paste often lacks its beginning, and so its time. */
function timedEntries(process: ProcessLog): readonly LogEntry[] {
  const first = process.entries.findIndex(({ fromMs }) => fromMs > 0);
  const firstMs = startOf(process);
  return process.entries.map((entry, i) =>
    entry.fromMs === 0 && i < first ? { ...entry, fromMs: firstMs, toMs: Math.max(firstMs, entry.toMs) } : entry,
  );
}

export function joinStories(stories: readonly LogStory[]): LogStory {
  const total = (of: 'lines' | 'otherLines' | 'cutLines' | 'droppedEvents'): number =>
    sum(stories, (story) => story[of] ?? 0);
  return {
    members: stories.flatMap(({ members }) => members),
    fatalLines: stories.flatMap(({ fatalLines = [] }) => fatalLines),
    ...{ lines: total('lines'), otherLines: total('otherLines') },
    ...{ cutLines: total('cutLines'), droppedEvents: total('droppedEvents') },
  };
}
