/**
 * A workload: which requests to send, at what rate, for how long, and the thresholds for passing. It is plain data, so
 * it can be passed to worker threads and stored in the result. workload-schema.ts defines and documents the fields.
 * This file adds what the schema cannot express.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { formatBytes } from '../../base/figures.ts';
import type { MixEntry } from './mix-schema.ts';
import type { SizeSpec } from './schema-values.ts';
import type { VariantFile } from './variant-schema.ts';
import type { EventFile, PhaseFile, WorkloadFile } from './workload-schema.ts';
import type { EventAction } from './event-kinds.ts';

export type { SizeSpec };

/** Fields of the file that the workload does not keep. */
export const compared = ['variants', 'matrix', 'rounds', 'confirmMs', 'goal', 'quick', 'rateFactor'] as const;

type Compared = (typeof compared)[number];

type DeepReadonly<T> = T extends object ? { readonly [Name in keyof T]: DeepReadonly<T[Name]> } : T;

export interface Workload extends DeepReadonly<Omit<WorkloadFile, keyof Completed | Compared>>, Completed {}

/** The fields of a workload whose defaults depend on other fields (workload-values.ts). */
interface Completed {
  readonly name: string;
  readonly connections: number;
  readonly parameters?: Readonly<Record<string, number>> | undefined;
  readonly prefixes?: Readonly<Record<string, PrefixKeys>> | undefined;
  readonly watchers?: Watchers | undefined;
  readonly phases: readonly Phase[];
  readonly events: readonly PlannedEvent[];
}

export type KeySpace = Workload['keys'];
export type Thresholds = Workload['thresholds'];
export type NetworkPlan = NonNullable<Workload['network']>;
export type Goal = DeepReadonly<NonNullable<WorkloadFile['goal']>>;
export type Neighbour = DeepReadonly<NonNullable<VariantFile['neighbour']>>;

/** The keys below `<prefix of the run><name>/`. */
export type PrefixKeys = DeepReadonly<WorkloadFile['prefixes'][string]>;

/**
 * With watchers, every value starts with its request's scheduled time: a little-endian float64, in µs on the monotonic
 * clock. A watcher uses it to measure the latency from the scheduled time to the event's arrival.
 */
export interface Watchers extends DeepReadonly<NonNullable<WorkloadFile['watchers']>> {
  readonly streams: number;
}

export interface Phase extends Omit<DeepReadonly<PhaseFile>, 'arrival' | 'mix'> {
  readonly arrival: Arrival;
  /** Weights are relative, and need not add up to any total. */
  readonly mix: readonly MixEntry[];
}

/**
 * Whether the operation creates or deletes keys in sequence. Their numbers form a sliding window (plan/moving-keys.ts).
 */
export function movesKeys({ op }: Pick<MixEntry, 'op'>): boolean {
  return op === 'create' || op === 'delete-oldest';
}

/** Whether the operation gets exactly its share of the requests. Other operations are chosen at random. */
export function takesTurns(entry: MixEntry): boolean {
  return movesKeys(entry) || entry.op === 'compact' || (entry.op === 'range' && entry.even === true);
}

type ArrivalFile = DeepReadonly<NonNullable<PhaseFile['arrival']>>;
type OpenFile = Extract<ArrivalFile, { readonly model: 'open' }>;
/** If the file specifies no rate for the phase, the rate is the sum of the rates in the mix. */
export type Arrival = Exclude<ArrivalFile, OpenFile> | (Omit<OpenFile, 'rate'> & NonNullable<OpenFile['rate']>);

/** A fault injected into one member, each member in turn, or the whole cluster. Has the fields of all event types. */
export interface PlannedEvent extends Omit<AnyOf<EventFile>, 'after' | 'atMs' | 'member'> {
  readonly action: EventAction;
  /**
   * The time since the first request after the warm-up. Null: once the previous event is over and the cluster is
   * stable.
   */
  readonly atMs: number | null;
  /** The member's role when the event starts. Null if the event does not target a single member. */
  readonly member: MemberRole | 'any' | 'each' | null;
  /**
   * The time until the fault is undone, by restarting the member or restoring the network. 0 if there is nothing to
   * undo.
   */
  readonly durationMs: number;
}

type AnyOf<Union> = {
  readonly [Name in Union extends unknown ? keyof Union : never]?:
    (Union extends unknown ? (Name extends keyof Union ? DeepReadonly<Union[Name]> : never) : never) | undefined;
};

/** A set of keys and its prefix name. The name is undefined for the workload's top-level keys. */
export interface NamedKeys extends PrefixKeys {
  readonly name: string | undefined;
}

/** The workload's top-level keys, followed by the keys of each named prefix. */
export function prefixesOf(workload: Workload): readonly NamedKeys[] {
  const named = Object.entries(workload.prefixes ?? {}).map(([name, keys]) => ({ ...keys, name }));
  const { keys, values, preload } = workload;
  return [{ keys, values, preload, name: undefined }, ...named];
}

/** The key segment that follows the run's prefix, such as `pods/`. Empty for the workload's top-level keys. */
export function pathOf(prefix: string | undefined): string {
  return prefix === undefined ? '' : `${prefix}/`;
}

/** The content of a workload file: a load, and what to compare. */
export interface Experiment {
  readonly workload: Workload;
  /** The variants to compare. Empty if only the targets are compared. */
  readonly variants: readonly Variant[];
  readonly isMatrix?: true;
  /** Invalid combinations that were skipped, each with the reason. */
  readonly leftOut: readonly string[];
  /** The duration of the confirmation run of the recommended variant; null for no such run. */
  readonly confirmMs: number | null;
  /** The rounds for each variant or target; null if the file does not say. */
  readonly rounds: number | null;
  /** The run searches for the highest rate that meets this goal; null to use the workload's rates. */
  readonly goal: Goal | null;
}

/** etcd's flags without dashes, and the variables of the Go runtime. */
export type ServerSettings = Readonly<Record<'flags' | 'env', Readonly<Record<string, string>>>>;

/** What `bench run tune` can improve. */
export const tuningGoals = ['latency', 'throughput', 'memory'] as const;
export type TuningGoal = (typeof tuningGoals)[number];

/** One configuration in a comparison: how to start the servers, and the load to send to them. */
export interface Variant {
  /** Unique within the run. */
  readonly name: string;
  /** Only in a matrix: the names of its load and its target. */
  readonly cell?: { readonly load: string; readonly target: string } | undefined;
  /** The cluster size; null to use the size from `--target`. */
  readonly members: number | null;
  /** etcd's flags without dashes, for every member. */
  readonly flags: Readonly<Record<string, string>>;
  /** The variables of the Go runtime, for every member. Undefined if there are none. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** The workload fields that the variant overrides, by path. */
  readonly set: Readonly<Record<string, string>>;
  /** The disk for the data directory; null to use the run's directory. */
  readonly data: Disk | null;
  /** The disk for the WAL; null to keep the WAL in the data directory. */
  readonly wal: Disk | null;
  /** The disk of each member, for data and WAL. `data` and `wal` are null then. */
  readonly memberDisks?: readonly Disk[] | undefined;
  /** The member that is leader when the load starts, counted from 1. Default: any. */
  readonly leader?: number | undefined;
  /** A noisy neighbor: another process that writes to the same disk. */
  readonly neighbour: Neighbour | null;
  /** Whether this variant costs more than the variants before it, and so is recommended only if they fail. */
  readonly fallback?: boolean | undefined;
  readonly workload: Workload;
}

export type MemberRole = 'leader' | 'follower';

/** A directory given with `--disk`, and its file system. */
export interface Disk {
  readonly name: string;
  readonly directory: string;
  readonly device: string;
  readonly fileSystem: string;
  /** The options of the mount: `rw,noatime`. */
  readonly options: string;
  /** The I/O scheduler. Undefined in older results, and until a remote host has been surveyed. */
  readonly scheduler?: string | undefined;
}

/** The average requests per second of a phase. A `shape` does not change the average. A closed loop counts as 0. */
export function meanRate(arrival: Arrival): number {
  return arrival.model === 'open' ? (arrival.fromPerSec + arrival.toPerSec) / 2 : 0;
}

/**
 * The planned requests per second of the fastest phase. A ramp counts with its highest rate, a `shape` with its
 * average, and a closed loop as 0.
 */
export function peakRate({ phases }: Pick<Workload, 'phases'>): number {
  const rates = phases.flatMap(({ arrival }) =>
    arrival.model === 'open' ? [arrival.fromPerSec, arrival.toPerSec] : 0,
  );
  return Math.max(...rates);
}

/** Like `peakRate`, but ignoring warm-ups. */
export function measuredRate({ phases }: Pick<Workload, 'phases'>): number {
  return peakRate({ phases: phases.filter(({ warmUp }) => !warmUp) });
}

/** Whether the phase offers the same load from start to end. */
export function isSteady({ arrival }: Phase): boolean {
  return arrival.model === 'closed' || (arrival.fromPerSec === arrival.toPerSec && arrival.shape === undefined);
}

/** The length of the longest key, excluding the run's prefix. */
export function longestKeyBytes(workload: Workload): number {
  return Math.max(...prefixesOf(workload).map(({ name, keys }) => pathOf(name).length + largestBytes(keys.sizeBytes)));
}

export function leastBytes(size: SizeSpec): number {
  return size.kind === 'fixed' ? size.bytes : size.minBytes;
}

/** The upper bound of a size specification. */
export function largestBytes(size: SizeSpec): number {
  return size.kind === 'fixed' ? size.bytes : size.maxBytes;
}

/** The zipfian order multiplies two numbers of this size, which is exact below 2^53. */
export const zipfianCountMax = 2 ** 26;

/** The simulated network that a workload needs; null for none. */
export function networkOf({ network, events }: Workload): NetworkPlan | null {
  const isDisturbed = events.some(({ action }) => action === 'cut' || action === 'slow');
  return network ?? (isDisturbed ? { rttMs: 0, jitterMs: 0 } : null);
}

/** The number of decimal digits needed to number `count` keys, which is the minimum key size. */
export function keyDigits(count: number): number {
  return String(count - 1).length;
}

/** Enough digits for the largest key count that a workload may have. */
const digitsMax = 8;

/** The number of digits at the start of a numbered key. It does not depend on the key count. */
export function numberDigits(keys: KeySpace): number {
  return Math.min(digitsMax, leastBytes(keys.sizeBytes));
}

/** The verb forms that describe a drill event. */
interface Words {
  readonly done: string;
  readonly doing: string;
  /** The object of the action, if it is not a member. */
  readonly thing?: string;
}

const words: Readonly<Record<EventAction, Words>> = {
  kill: { done: 'killed', doing: 'killing' },
  stop: { done: 'stopped', doing: 'stopping' },
  pause: { done: 'paused', doing: 'pausing' },
  cut: { done: 'partitioned', doing: 'partitioning' },
  slow: { done: 'slowed', doing: 'slowing' },
  defragment: { done: 'defragmented', doing: 'defragmenting' },
  wipe: { done: 'wiped', doing: 'wiping' },
  'stall-watch': { done: 'with a stalled watcher', doing: 'stalling a watcher on' },
  'replay-watch': { done: 'with a watcher far behind', doing: 'starting a watcher far behind on' },
  'move-leader': { thing: 'leader', done: 'moved', doing: 'moving' },
  compact: { thing: 'keys', done: 'compacted', doing: 'compacting' },
  'no-space': { thing: 'quota', done: 'exhausted', doing: 'exhausting' },
  list: { thing: 'keys', done: 'listed', doing: 'listing' },
  neighbour: { thing: 'disk', done: 'shared with a neighbour', doing: 'sharing' },
};

/** `leader slowed by 50 ms`, `leader slowed to 1 MiB/s`, `leader partitioned, outgoing only` */
export function doneWords(
  { action, byMs, bytesPerSec, direction, reset, zone }: PlannedEvent,
  role: MemberRole | null,
): string {
  const { thing, done } = words[action];
  const by = byMs === undefined ? '' : ` by ${formatDurationMs(byMs)}`;
  const to = bytesPerSec === undefined ? '' : ` to ${formatBytes(bytesPerSec)}/s`;
  const how = reset === true ? ', with a reset' : direction === undefined ? '' : `, ${direction} only`;
  return `${role ?? thing ?? 'member'}${zone ? "'s zone" : ''} ${done}${by}${to}${how}`;
}

/** `slowing the leader`, `slowing a follower` */
export function doingWords(
  event: Pick<PlannedEvent, 'action' | 'zone'> & { readonly role: MemberRole | null },
): string {
  const { thing, doing } = words[event.action];
  const whom = event.role === 'follower' ? 'a follower' : `the ${event.role ?? thing ?? 'member'}`;
  return `${doing} ${whom}${event.zone ? "'s zone" : ''}`;
}
