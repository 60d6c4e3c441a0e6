/** What one process of a member has written: its events with their times. Equal events that follow each other are one. */
import { sum } from '../base/sum.ts';
import type { EtcdLine } from './etcd-line.ts';
import type { EventKind, Facts, LogEvent } from './messages.ts';
import type { OutsideKind } from './outside-messages.ts';
import type { Runner } from './runners.ts';

/** One event, or equal ones in a row. */
export interface LogEntry {
  readonly kind: EventKind | OutsideKind;
  /** By the clock of the machine that wrote it. */
  readonly fromMs: number;
  toMs: number;
  /** At least: etcd and journald leave out equal lines. */
  count: number;
  /** The longest time that one of them tells; null if they tell none. */
  seconds: number | null;
  /** Of the first one. For database sizes: the latest size in use, and the largest file. */
  facts: Facts;
}

/** What one process of a member has written, from its first line to its last. */
export interface Life {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Equal events this close belong together. */
const closeMs = 30_000;

/** Longer than a leader may be late before the others elect another one. */
export const standstillSeconds = 0.9;

/** For each group of one process, so that a flood of one kind of event cannot displace another kind. */
const entriesMax = 20_000;
/** When a group is full, its newest entries stay as they are, and runs of older ones are merged. */
const exactEntries = 5_000;
const mergedRun = 100;

/** These events are only meaningful together, so they are one group. */
const consensus: ReadonlySet<LogEntry['kind']> = new Set([
  ...(['has-leader', 'lost-leader', 'leads', 'took-over', 'asked-for-vote', 'gave-vote', 'got-vote'] as const),
  ...(['peer-active', 'peer-inactive'] as const),
]);

/** Each of these is an event by itself, however close. */
const single: ReadonlySet<LogEntry['kind']> = new Set<LogEntry['kind']>([
  ...consensus,
  ...(['started', 'asked-to-stop', 'stopped', 'panicked', 'ended'] as const),
  ...(['alarm-raised', 'alarm-disarmed', 'voters', 'serves', 'member-removed', 'member-added'] as const),
  ...(['bootstrapped', 'resumed', 'database-opened', 'traced'] as const),
]);

/** Without lines of etcd, these are no basis for a diagnosis. */
const background: ReadonlySet<LogEntry['kind']> = new Set([
  ...(['machine-started', 'disk-error', 'size-reported', 'defragmentation-reported'] as const),
]);

/** These have the name of the member that writes them. */
const naming: ReadonlySet<LogEntry['kind']> = new Set(['named', 'started', 'published'] as const);

/** What is known of a process by some of its lines. */
export interface ProcessPart {
  /** The event that began it, if one did. */
  readonly first: LogEvent | null;
  readonly hasStarted: boolean;
  /** In hex; null if no line has it. */
  readonly id: string | null;
  readonly name: string | null;
  readonly version: string | null;
  /** Null if nothing shows who runs it. */
  readonly runner: Runner | null;
  /** Of etcd. */
  readonly lines: number;
  readonly fromMs: number;
  readonly toMs: number;
  /** Of its times, as minutes east of Greenwich; null if they have none. */
  readonly zoneMinutes: number | null;
  readonly entries: readonly LogEntry[];
  /** It has said why it cannot go on. What it still does, such as closing its files, is no reason. */
  readonly hasFailed: boolean;
  /** The one of `entries` that Go wrote about its crash. */
  readonly crash: LogEntry | null;
  /**
   * How much later its wrapping says that a line was written: journals have local times, and etcd mostly UTC. The lines of the kernel
   * have only the wrapping. Null if it is not known.
   */
  readonly wrappedLaterMs: number | null;
}

export class ProcessLog implements ProcessPart {
  readonly first: LogEvent | null;
  hasStarted = false;
  id: string | null = null;
  name: string | null = null;
  version: string | null = null;
  runner: Runner | null = null;
  lines = 0;
  fromMs = Infinity;
  toMs = 0;
  zoneMinutes: number | null = null;
  entries: LogEntry[] = [];
  /** Old events that could not be merged when their group was full. */
  droppedEvents = 0;
  /** `last` has the entry that the next equal event may join, by what the event is about. */
  readonly #groups = new Map<string, { size: number; readonly last: Map<string | undefined, LogEntry> }>();
  hasFailed = false;
  crash: LogEntry | null = null;
  wrappedLaterMs: number | null = null;

  constructor(first: LogEvent | null) {
    this.first = first && { kind: first.kind, facts: detached(first.facts) };
  }

  join(part: ProcessPart): void {
    const beforeMs = this.toMs;
    this.lines += part.lines;
    this.fromMs = Math.min(this.fromMs, part.fromMs);
    this.toMs = Math.max(this.toMs, part.toMs);
    this.zoneMinutes ??= part.zoneMinutes;
    this.id ??= part.id;
    this.name ??= part.name;
    this.version ??= part.version;
    this.runner ??= part.runner;
    this.wrappedLaterMs ??= part.wrappedLaterMs;
    this.hasStarted ||= part.hasStarted;
    for (const entry of part.entries) {
      // The part did not know how the process had gone on before: see `addLine` and `addCrash`.
      if (this.hasFailed && (entry.kind === 'stopped' || entry === part.crash)) continue;
      const atMs = entry === part.crash ? Math.max(beforeMs, entry.fromMs) : entry.fromMs;
      this.add(atMs === entry.fromMs ? entry : { ...entry, fromMs: atMs, toMs: atMs }, true);
    }
    if (this.hasFailed && part.crash !== null) this.lines--;
    this.hasFailed ||= part.hasFailed;
  }

  addLine({ stamp, level }: EtcdLine, event: LogEvent | null): void {
    this.lines++;
    if (stamp !== null) {
      this.fromMs = Math.min(this.fromMs, stamp.atMs);
      this.toMs = Math.max(this.toMs, stamp.atMs);
      this.zoneMinutes ??= stamp.zoneMinutes;
    }
    if (event === null || event.kind === 'begins' || (event.kind === 'stopped' && this.hasFailed)) return;
    if (level === 'fatal') this.hasFailed = true;
    const { self, name, why } = event.facts;
    this.id ??= self ?? null;
    if (naming.has(event.kind)) this.name ??= name ?? null;
    if (event.kind === 'started') {
      this.hasStarted = true;
      this.version = why ?? null;
    }
    this.add(entryOf(event, stamp?.atMs ?? this.toMs));
  }

  /**
   * Go also ends so after a line of etcd that says the same better. A process that rejects a flag logs no time at all, so it gets
   * the time that the kubelet or the journal has added.
   */
  addCrash(line: EtcdLine, event: LogEvent | null): void {
    if (this.hasFailed) return;
    const at = this.entries.length;
    this.addLine(this.toMs === 0 ? line : { ...line, stamp: null }, event);
    this.crash = this.entries[at] ?? null;
  }

  /**
   * Call it when all is read. What other programs tell is all there is of an etcd that was never started, or that ended before the log
   * begins.
   */
  settle(): void {
    if (this.lines > 0) return;
    for (const { kind, fromMs, toMs } of this.entries) {
      if (background.has(kind)) continue;
      this.fromMs = Math.min(this.fromMs, fromMs);
      this.toMs = Math.max(this.toMs, toMs);
    }
  }

  /** As a part of a file it has an event whose meaning depends on the lines before, or too much. */
  get isVague(): boolean {
    return this.entries.length >= exactEntries || this.entries.some(({ fromMs }) => fromMs === 0);
  }

  /** `isOwn`: nobody else has it, and its words are no parts of a line. */
  add(more: LogEntry, isOwn = false): void {
    const { kind, facts, fromMs } = more;
    const name = groupOf(more);
    const group = this.#groups.get(name) ?? { size: 0, last: new Map<string | undefined, LogEntry>() };
    const last = single.has(kind) ? undefined : group.last.get(aboutOf(kind, facts));
    if (last !== undefined && fromMs - last.toMs <= closeMs) return merge(last, more);
    const entry = isOwn ? more : { ...more, facts: detached(facts) };
    this.entries.push(entry);
    this.#groups.set(name, group);
    group.last.set(aboutOf(kind, entry.facts), entry);
    if (++group.size < entriesMax) return;
    group.size = this.#shrink(name);
    group.last.clear();
  }

  /** Merges the older entries of a group, or drops them if they differ too much. Returns the new size of the group. */
  #shrink(group: string): number {
    const old = this.entries.filter((entry) => groupOf(entry) === group).slice(0, -exactEntries);
    const merged = new Map<string | number, LogEntry>();
    for (const [i, entry] of old.entries()) {
      if (ofClients.has(entry.kind)) entry.facts = { ...entry.facts, name: '' };
      const key = single.has(entry.kind) ? i : `${Math.floor(i / mergedRun)} ${aboutOf(entry.kind, entry.facts)}`;
      if (merged.has(key)) merge(merged.get(key)!, entry);
      else merged.set(key, entry);
    }
    const kept = [...merged.values()].slice(-exactEntries);
    this.droppedEvents += sum([...merged.values()].slice(0, -exactEntries), ({ count }) => count);
    const removed = new Set(old);
    for (const entry of kept) removed.delete(entry);
    this.entries = this.entries.filter((entry) => !removed.has(entry));
    return exactEntries + kept.length;
  }
}

/** Clients choose the `name` of these events, a key or an address, so there can be any number of names. */
const ofClients: ReadonlySet<LogEntry['kind']> = new Set(['slow-request', 'refused-connection'] as const);

/** A smaller response does not explain a slow request. */
export const largeResponseBytes = 1e6;

/** Neither a stall of seconds nor a large response may be counted together with the small delays around it. */
function groupOf({ kind, seconds, facts }: LogEntry): string {
  if (kind !== 'late-heartbeat' && kind !== 'slow-request') return consensus.has(kind) ? 'consensus' : kind;
  return `${kind} ${(seconds ?? 0) >= standstillSeconds} ${(facts.bytes ?? 0) >= largeResponseBytes} ${facts.why}`;
}

function merge(entry: LogEntry, { count, toMs, seconds, facts }: LogEntry): void {
  entry.count += count;
  entry.toMs = Math.max(entry.toMs, toMs);
  if (seconds !== null) entry.seconds = Math.max(seconds, entry.seconds ?? 0);
  if (facts.sizeBytes !== undefined)
    entry.facts = { ...facts, sizeBytes: Math.max(facts.sizeBytes, entry.facts.sizeBytes ?? 0) };
}

/** A substring keeps all the text that was read with it in memory. Concatenation copies it, and is much faster than `structuredClone`. */
function detached(facts: Facts): Facts {
  const copy: Record<string, unknown> = { ...facts };
  for (const name in copy) {
    const value = copy[name];
    if (typeof value === 'string') copy[name] = ` ${value}`.slice(1);
  }
  return copy;
}

/** What tells events of one kind apart. Each caller has another port, and each error may have another cause. */
function aboutOf(kind: LogEntry['kind'], { peer, name, why, port }: Facts): string | undefined {
  if (kind === 'refused-connection') return `${port} ${name?.replace(/:\d+$/, '')} ${why?.replace(/\d+/g, '')}`;
  return why !== undefined && byError.has(kind)
    ? (name ?? '') + why.slice(-errorEndChars).replace(/[\da-f]+/g, '')
    : (peer ?? name);
}

const byError: ReadonlySet<LogEntry['kind']> = new Set([
  ...(['routine', 'sign', 'trouble', 'unknown-error', 'unknown-warning', 'write-refused'] as const),
]);
/** The end of an error is its innermost part. */
const errorEndChars = 24;

export function entryOf({ kind, facts }: Pick<LogEntry, 'kind' | 'facts'>, atMs: number): LogEntry {
  return { kind, fromMs: atMs, toMs: atMs, count: 1, seconds: facts.seconds ?? null, facts };
}
