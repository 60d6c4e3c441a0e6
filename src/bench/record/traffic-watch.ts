/**
 * Watches every write of a cluster at one member, without harm to it.
 *
 * A watch that catches up makes the writes of others wait, and takes the member's memory (etcd#22264). So it never does:
 * one that is behind is ended, and so is one that brings more than `bytesPerSecMax`. The next one begins with the newest
 * revision. `spans` has the times at which nothing was missed.
 */
import { type Event, Event_EventType } from '../../api/gen/mvccpb/kv.ts';
import type { WatchResponse } from '../../api/gen/etcdserverpb/watch.ts';
import { KV, Watch } from '../../api/methods.ts';
import { nowMs, sleep } from '../../base/clock.ts';
import { Failure } from '../../base/failure.ts';
import { sum } from '../../base/sum.ts';
import type { Client } from '../../client/client.ts';
import type { Endpoint } from '../../client/endpoint.ts';
import { StatusError } from '../../wire/status.ts';
import { isKind, parentOf, prefixOf, shownPrefix } from '../../collect/prefix-tallies.ts';
import { Sizes } from './sizes.ts';

export interface TrafficOptions {
  /** The member that is watched. A follower has less to do than the leader. */
  readonly endpoint: Endpoint;
  /** Ends the watch. */
  readonly signal: AbortSignal;
  readonly bytesPerSecMax: number;
  /** Starts no second watch after the first has had to end. */
  readonly endsAtGap?: boolean;
  /** Gets all events of a revision in one call, and maybe those of the next ones too. */
  onEvents(events: readonly Event[]): void;
}

/** `behind`: the watch did not keep up. `rate`: there was more than `bytesPerSecMax`. `lost`: the member or its leader was away. */
export type Ending = 'behind' | 'rate' | 'lost';

export interface WatchedTraffic {
  /** On the clock of `nowMs`. */
  readonly spans: readonly { readonly fromMs: number; readonly toMs: number }[];
  /** Why there are gaps between them, and how often. */
  readonly gaps: Readonly<Record<Ending, number>>;
  /** How many reads the watch itself has sent. */
  readonly ownReads: number;
}

/** For how long nothing was missed. */
export function watchedSeconds({ spans }: Pick<WatchedTraffic, 'spans'>): number {
  return sum(spans, ({ fromMs, toMs }) => toMs - fromMs) / 1e3;
}

export const defaultBytesPerSecMax = 10e6;
const revisionsBehindMax = 1_000;
const lookMs = 1_000;
const everything = { key: Uint8Array.of(0), range_end: Uint8Array.of(0) };

type Caller = Pick<Client, 'unary' | 'duplex'>;

/** Throws a Failure if the user may not read every key, which the watch needs. */
export async function requireFullRead(client: Caller, endpoint: Endpoint, timeoutMs?: number): Promise<void> {
  const options = { endpoint, ...(timeoutMs !== undefined && { timeoutMs }) };
  try {
    await client.unary(KV.Range, { ...everything, limit: 1, keys_only: true, serializable: true }, options);
  } catch (thrown) {
    if (!(thrown instanceof StatusError) || !thrown.message.endsWith('permission denied')) throw thrown;
    throw new Failure('AUTH', 'watching all writes requires read permission on all keys', {
      remedy: "use --user root, or: etcdctl role grant-permission ROLE read '' --from-key",
      cause: thrown,
    });
  }
}

/** Resolves when `signal` aborts. */
export async function watchTraffic(client: Caller, options: TrafficOptions): Promise<WatchedTraffic> {
  const spans: { fromMs: number; toMs: number }[] = [];
  const gaps = { behind: 0, rate: 0, lost: 0 };
  let ownReads = 0;
  while (!options.signal.aborted) {
    const watch = new OneWatch(client, options);
    const ending = await watch.run();
    ownReads += watch.reads;
    if (watch.fromMs !== null) spans.push({ fromMs: watch.fromMs, toMs: watch.toMs });
    if (ending === null) break;
    gaps[ending]++;
    if (options.endsAtGap === true) break;
    const excess = ending === 'rate' ? watch.bytesPerSec / options.bytesPerSecMax - 1 : 1;
    await sleep(Math.ceil(excess) * lookMs, options.signal);
  }
  return { spans, gaps, ownReads };
}

/** One watch, from the newest revision until it has to end. */
class OneWatch {
  readonly #client: Caller;
  readonly #options: TrafficOptions;
  readonly #stop = new AbortController();
  #ending: Ending | null = null;
  #firstRevision = 0;
  #revision = 0;
  #bytes = 0;
  fromMs: number | null = null;
  toMs = 0;
  /** In the last second. */
  bytesPerSec = 0;
  reads = 0;

  constructor(client: Caller, options: TrafficOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Resolves with the reason of its end; null if that is the end of all. */
  async run(): Promise<Ending | null> {
    const { endpoint, signal } = this.#options;
    const stop = (): void => this.#stop.abort();
    signal.addEventListener('abort', stop);
    const looks = this.#lookAgainAndAgain();
    try {
      const options = { endpoint, signal: this.#stop.signal, metadata: [['hasleader', 'true']] as const };
      const stream = await this.#client.duplex(Watch.Watch, options);
      await stream.send({ request_union: { $case: 'create_request', value: everything } });
      for await (const answer of stream) {
        if (answer.canceled || this.#stop.signal.aborted) break;
        this.#take(answer);
      }
    } catch (thrown) {
      if (!(thrown instanceof StatusError)) throw thrown;
    } finally {
      if (this.#ending === null) this.toMs = nowMs();
      signal.removeEventListener('abort', stop);
      stop();
      await looks;
    }
    return signal.aborted ? null : (this.#ending ?? 'lost');
  }

  #take({ header, created, events }: WatchResponse): void {
    if (created) {
      this.fromMs = nowMs();
      this.#firstRevision = this.#revision = header?.revision ?? 0;
    }
    if (events.length === 0) return;
    for (const { kv } of events) this.#bytes += (kv?.key.length ?? 0) + (kv?.value.length ?? 0);
    this.#revision = events.at(-1)!.kv?.mod_revision ?? this.#revision;
    this.#options.onEvents(events);
  }

  /** Once a second. */
  async #lookAgainAndAgain(): Promise<void> {
    const { signal } = this.#stop;
    let lastMs = nowMs();
    for (;;) {
      await sleep(lookMs, signal);
      if (signal.aborted) return;
      this.bytesPerSec = (this.#bytes * 1e3) / (nowMs() - lastMs);
      [lastMs, this.#bytes] = [nowMs(), 0];
      if (this.bytesPerSec > this.#options.bytesPerSecMax) return this.#end('rate', 0);
      if (this.fromMs === null) continue;
      const behind = await this.#revisionsBehind();
      if (behind > revisionsBehindMax) return this.#end('behind', behind);
    }
  }

  /** What has not come yet was written at the end of the time. */
  #end(why: Ending, revisionsBehind: number): void {
    const [fromMs, seen] = [this.fromMs ?? nowMs(), this.#revision - this.#firstRevision];
    this.toMs = fromMs + ((nowMs() - fromMs) * seen) / Math.max(1, seen + revisionsBehind);
    this.#ending = why;
    this.#stop.abort();
  }

  async #revisionsBehind(): Promise<number> {
    const { endpoint } = this.#options;
    this.reads++;
    // The header of any answer has the revision, and a user who may read keys may ask for one that does not exist.
    const request = { key: Uint8Array.of(0), serializable: true };
    const options = { endpoint, signal: this.#stop.signal, timeoutMs: lookMs };
    const answer = await this.#client.unary(KV.Range, request, options).catch(() => null);
    return (answer?.header?.revision ?? 0) - this.#revision;
  }
}

/** The writes below one prefix. */
export class PrefixTraffic {
  /** As PrefixEvidence has it. */
  readonly prefix: string;
  /** It is a kind of Kubernetes or OpenShift, built in or not. */
  readonly isKind: boolean;
  creates = 0;
  updates = 0;
  /** Also those by the end of a lease. */
  deletes = 0;
  readonly keySizes = new Sizes();
  readonly valueSizes = new Sizes();

  constructor(prefix: string) {
    this.prefix = shownPrefix(prefix);
    this.isKind = isKind(prefix);
  }

  get writes(): number {
    return this.creates + this.updates + this.deletes;
  }

  get bytes(): number {
    return this.keySizes.total + this.valueSizes.total;
  }
}

/** Beyond that, a new prefix counts as the one above it. */
const prefixesMax = 2_000;

/** Counts writes by prefix: for Kubernetes by kind, for others by the first two parts of the key. */
export class TrafficTallies {
  readonly #prefixes = new Map<string, PrefixTraffic>();

  add({ type, kv }: Event): PrefixTraffic {
    const { key, value, version } = kv!;
    const traffic = this.of(key);
    traffic.keySizes.add(key.length);
    if (type === Event_EventType.DELETE) {
      traffic.deletes++;
      return traffic;
    }
    traffic.valueSizes.add(value.length);
    if (version === 1) traffic.creates++;
    else traffic.updates++;
    return traffic;
  }

  /** The largest first, by bytes. */
  prefixes(): PrefixTraffic[] {
    return [...this.#prefixes.values()].sort((a, b) => b.bytes - a.bytes);
  }

  of(key: Uint8Array): PrefixTraffic {
    const prefix = prefixOf(key);
    return this.#known(prefix) ?? this.#known(parentOf(prefix)) ?? this.#known('')!;
  }

  /** Null if it is new, and there are too many. */
  #known(prefix: string): PrefixTraffic | null {
    const known = this.#prefixes.get(prefix);
    if (known !== undefined) return known;
    if (this.#prefixes.size >= prefixesMax && prefix !== '') return null;
    const traffic = new PrefixTraffic(prefix);
    this.#prefixes.set(prefix, traffic);
    return traffic;
  }
}
