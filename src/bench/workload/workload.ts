/**
 * A workload: what to send, at which rate, for how long, and the thresholds. Plain data, which is passed to worker
 * threads and stored in the result. The fields are those of workload-schema.ts, with their meaning; here is what the schema
 * cannot say.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { formatBytes } from '../../base/figures.ts';
import type { MixEntry } from './mix-schema.ts';
import type { SizeSpec } from './schema-values.ts';
import type { EventFile, PhaseFile, VariantFile, WorkloadFile } from './workload-schema.ts';
import type { Compared } from './workload-values.ts';

export type { SizeSpec };

type DeepReadonly<T> = T extends object ? { readonly [Name in keyof T]: DeepReadonly<T[Name]> } : T;

export interface Workload extends DeepReadonly<Omit<WorkloadFile, keyof Completed | Compared>>, Completed {}

/** Defaults that depend on other fields. */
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
 * With watchers, every value begins with 8 bytes: the time at which its request was due, as a float64 (little-endian) in
 * µs on the monotonic clock. So a watcher measures from the due time to the arrival of the event.
 */
export interface Watchers extends DeepReadonly<NonNullable<WorkloadFile['watchers']>> {
  readonly streams: number;
}

export interface Phase extends Omit<DeepReadonly<PhaseFile>, 'arrival' | 'mix'> {
  readonly arrival: Arrival;
  /** Weights need no particular sum. */
  readonly mix: readonly MixEntry[];
}

/** Whether it changes which keys exist, one after the other. Such keys have a window of numbers (plan/moving-keys.ts). */
export function movesKeys({ op }: Pick<MixEntry, 'op'>): boolean {
  return op === 'create' || op === 'delete-oldest';
}

/** Whether it has exactly its share of the requests. Others are drawn at random. */
export function takesTurns(entry: MixEntry): boolean {
  return movesKeys(entry) || entry.op === 'compact' || (entry.op === 'range' && entry.even === true);
}

type ArrivalFile = DeepReadonly<NonNullable<PhaseFile['arrival']>>;
type OpenFile = Extract<ArrivalFile, { readonly model: 'open' }>;
/** With the sum of the rates in the mix, if the file has no other rate. */
export type Arrival = Exclude<ArrivalFile, OpenFile> | (Omit<OpenFile, 'rate'> & NonNullable<OpenFile['rate']>);

/** A fault of one member, of each member in turn, or of the whole cluster: all fields that any of them has. */
export interface PlannedEvent extends Omit<AnyOf<EventFile>, 'after' | 'atMs' | 'member'> {
  readonly action: EventAction;
  /** The time since the first request after the warm-up. Null: when the last event is over and the cluster is stable. */
  readonly atMs: number | null;
  /** The role of the member at the beginning of the event. Null if it is not about a single member. */
  readonly member: MemberRole | 'any' | 'each' | null;
  /** When to undo it, by a restart of the member or with the old network. 0 if there is nothing to undo. */
  readonly durationMs: number;
}

type AnyOf<Union> = {
  readonly [Name in Union extends unknown ? keyof Union : never]?:
    (Union extends unknown ? (Name extends keyof Union ? DeepReadonly<Union[Name]> : never) : never) | undefined;
};

/** The name is undefined for the keys of the workload itself. */
export interface NamedKeys extends PrefixKeys {
  readonly name: string | undefined;
}

/** The keys of the workload itself, and those of its prefixes. */
export function prefixesOf(workload: Workload): readonly NamedKeys[] {
  const named = Object.entries(workload.prefixes ?? {}).map(([name, keys]) => ({ ...keys, name }));
  const { keys, values, preload } = workload;
  return [{ keys, values, preload, name: undefined }, ...named];
}

/** What keys have after the prefix of the run: `pods/`, or nothing for the keys of the workload itself. */
export function pathOf(prefix: string | undefined): string {
  return prefix === undefined ? '' : `${prefix}/`;
}

/** The content of a workload file: a load, and what to compare. */
export interface Experiment {
  readonly workload: Workload;
  /** The variants to compare. Empty if only the targets are compared. */
  readonly variants: readonly Variant[];
  /** Combinations that make no sense, each with the reason. */
  readonly leftOut: readonly string[];
  /** How long the recommended variant runs once more, to confirm it; null for not at all. */
  readonly confirmMs: number | null;
  /** The rounds for each variant or target; null if the file does not say. */
  readonly rounds: number | null;
  /** The run searches the highest rate that keeps this goal; null to use the rates of the workload. */
  readonly goal: Goal | null;
}

/** A variant: how to start the servers, and the load for them. */
export interface Variant {
  /** Unique within the run. */
  readonly name: string;
  /** Null for the number of `--target`. */
  readonly members: number | null;
  /** etcd's flags without dashes, for every member. */
  readonly flags: Readonly<Record<string, string>>;
  /** The fields of the load that it sets, by path. */
  readonly set: Readonly<Record<string, string>>;
  /** The disk for the data; null for the folder of the run. */
  readonly data: Disk | null;
  /** Null if the WAL is with the data. */
  readonly wal: Disk | null;
  /** The disk of each member, for data and WAL. `data` and `wal` are null then. */
  readonly memberDisks?: readonly Disk[] | undefined;
  /** Which member leads at the beginning of the load, from 1. Default: any. */
  readonly leader?: number | undefined;
  /** Another program that writes to the same disk. */
  readonly neighbour: Neighbour | null;
  readonly workload: Workload;
}

/** `kill` is SIGKILL, `stop` SIGTERM, and `pause` SIGSTOP. */
export const memberActions = ['kill', 'stop', 'pause', 'cut', 'slow', 'defragment', 'wipe'] as const;
export const clusterActions = ['move-leader', 'compact', 'no-space', 'list', 'neighbour'] as const;
export type MemberAction = (typeof memberActions)[number];
export type ClusterAction = (typeof clusterActions)[number];
export type EventAction = MemberAction | ClusterAction;
export type MemberRole = 'leader' | 'follower';

/** A folder of `--disk`, and its file system. */
export interface Disk {
  readonly name: string;
  readonly directory: string;
  readonly device: string;
  readonly fileSystem: string;
  /** The options of the mount: `rw,noatime`. */
  readonly options: string;
}

/** The longest key after the prefix of the run. */
export function longestKeyBytes(workload: Workload): number {
  return Math.max(...prefixesOf(workload).map(({ name, keys }) => pathOf(name).length + largestBytes(keys.sizeBytes)));
}

export function leastBytes(size: SizeSpec): number {
  return size.kind === 'fixed' ? size.bytes : size.minBytes;
}

/** The largest value of a size. */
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

/** How many decimal digits `count` keys need, which is the smallest size of a key. */
export function keyDigits(count: number): number {
  return String(count - 1).length;
}

/** Enough for any number of keys. */
const digitsMax = 8;

/** How many digits a numbered key begins with. They do not depend on the number of keys. */
export function numberDigits(keys: KeySpace): number {
  return Math.min(digitsMax, leastBytes(keys.sizeBytes));
}

/** The words for an event of a drill. */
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
  'move-leader': { thing: 'leader', done: 'moved', doing: 'moving' },
  compact: { thing: 'keys', done: 'compacted', doing: 'compacting' },
  'no-space': { thing: 'quota', done: 'exhausted', doing: 'exhausting' },
  list: { thing: 'keys', done: 'listed', doing: 'listing' },
  neighbour: { thing: 'disk', done: 'shared with a neighbour', doing: 'sharing' },
};

/** `leader slowed by 50 ms`, `leader slowed to 1 MiB/s`, `leader partitioned, outgoing only` */
export function doneWords(
  { action, byMs, bytesPerSec, direction, reset }: PlannedEvent,
  role: MemberRole | null,
): string {
  const { thing, done } = words[action];
  const by = byMs === undefined ? '' : ` by ${formatDurationMs(byMs)}`;
  const to = bytesPerSec === undefined ? '' : ` to ${formatBytes(bytesPerSec)}/s`;
  const how = reset === true ? ', with a reset' : direction === undefined ? '' : `, ${direction} only`;
  return `${role ?? thing ?? 'member'} ${done}${by}${to}${how}`;
}

/** `slowing the leader`, `slowing a follower` */
export function doingWords(event: { readonly action: EventAction; readonly role: MemberRole | null }): string {
  const { thing, doing } = words[event.action];
  return event.role === 'follower' ? `${doing} a follower` : `${doing} the ${event.role ?? thing ?? 'member'}`;
}
