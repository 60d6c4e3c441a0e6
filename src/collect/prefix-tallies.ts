/**
 * Adds up keys, revisions and bytes by prefix: for Kubernetes by kind (`/registry/pods`,
 * `/registry/example.com/things`), for others by the first two parts of the key. Small prefixes are added to their
 * parent, so that the result stays short even if every key has its own prefix. No I/O.
 */
import type { KeyValue } from '../api/gen/mvccpb/kv.ts';
import { sum } from '../base/sum.ts';

export interface PrefixEvidence {
  /** `/registry/pods`, `/app/users/`, or '' for keys without one. If it is no text, as `etcdctl --hex` prints it: `\x00\x2f`. */
  readonly prefix: string;
  /** The prefix is a kind of Kubernetes or OpenShift. */
  readonly isKind: boolean;
  /** Of a kind: the namespace that has most of its bytes, if one does. */
  readonly namespace?: string | undefined;
  readonly keys: number;
  /** How many revisions of these keys the database has. An estimate after a compaction. */
  readonly revisions: number;
  /** The size of these revisions. An estimate, because only some values are fetched. */
  readonly bytes: number;
}

/** A key whose value is fetched, and whose size counts for others. */
export interface Sample {
  readonly key: Uint8Array;
  weigh(valueBytes: number): void;
}

/** `pods`, `services/specs`, or the group and the kind of a custom resource. */
const kindPattern =
  /^\/(?:registry|kubernetes\.io|openshift\.io)\/(?:services\/[a-z]+|[a-z0-9]+|[a-z0-9-]+(?:\.[a-z0-9-]+)+\/[a-z0-9]+)(?=\/)/;
const namespacePattern = new RegExp(`${kindPattern.source}/([a-z0-9][a-z0-9-]*)/`);
const firstParts = /^\/?[^/]*\/(?:[^/]*\/)?/;
/** Numbers as keys have no parts. Those of one table mostly begin alike. */
const firstBytes = /^(?=.?\p{Cc})../su;
/** How much of a key is read for its prefix. A key can be as long as a request. */
const keyBytesMax = 512;

/** A cluster with many custom resources has fewer kinds. */
const prefixesMax = 2_000;
/** A prefix with a smaller share of all bytes is small. */
const smallShare = 0.01;
/** A value counts for at most a fiftieth of the revisions of its prefix, so that no single one decides. */
const samplesPerPrefix = 50;
/** Only reached if nearly every key has its own prefix. */
const samplesMax = 50_000;
/** The size of a record without its key and value: revisions, field tags, and its header in the page. */
const recordBytes = 60;

interface Tally {
  keys: number;
  revisions: number;
  /** The value of `revisions` at the last sample. */
  sampledAt: number;
  /** For how many revisions the samples count, and their bytes. */
  weighed: number;
  weighedBytes: number;
}

export class PrefixTallies {
  /** Below 0 if the database was never compacted. */
  readonly #compactRevision: number;
  /** By prefix, in Latin-1: a character for each byte, so that no key is lost that is not UTF-8. */
  readonly #tallies = new Map<string, Tally>();
  /** By kind and namespace: their part of `weighedBytes`. */
  readonly #namespaces = new Map<Tally, Map<string, number>>();
  #samples = 0;
  #largest = { prefix: '', bytes: -1 };

  constructor(compactRevision: number) {
    this.#compactRevision = compactRevision;
  }

  /** Adds the next keys, in key order. Returns the keys whose values it needs before the next call. */
  add(kvs: readonly KeyValue[]): Sample[] {
    if (this.#tallies.size > prefixesMax) this.#foldSmall(() => true);
    return kvs.flatMap((kv) => this.#addKey(kv) ?? []);
  }

  /** Adds one revision. `keys` is 1 if it creates a key, and -1 if it deletes one. `bytes` is the size of the record. */
  addRevision({ key, value }: KeyValue, { keys, bytes }: { readonly keys: number; readonly bytes: number }): void {
    if (this.#tallies.size > prefixesMax) this.#foldSmall(() => true);
    const tally = this.#tallyOf(prefixOf(key));
    this.#noteSize(key, value.length);
    tally.keys += keys;
    tally.revisions++;
    tally.weighed++;
    tally.weighedBytes += bytes;
  }

  /** Adds keys that were counted elsewhere. Each of `sizes` represents an equal share of their revisions. */
  addEstimate(
    prefix: string,
    { keys, revisions }: Pick<Tally, 'keys' | 'revisions'>,
    sizes: readonly { readonly key: Uint8Array; readonly valueBytes: number }[],
  ): void {
    const tally = this.#tallyOf(prefix);
    tally.keys += keys;
    tally.revisions += revisions;
    for (const { key, valueBytes } of sizes) this.#weigh(tally, key, valueBytes, revisions / sizes.length);
  }

  /** The largest first. */
  prefixes(): PrefixEvidence[] {
    this.#foldAll();
    const all = [...this.#tallies].map(([prefix, tally]) => {
      const { keys, revisions } = tally;
      const bytes = Math.round(bytesOf(tally));
      const [namespace] =
        [...(this.#namespaces.get(tally) ?? [])].find(([, own]) => own > tally.weighedBytes / 2) ?? [];
      return {
        prefix: shownPrefix(prefix),
        isKind: isKind(prefix),
        ...(namespace && { namespace }),
        keys,
        revisions: Math.round(revisions),
        bytes,
      };
    });
    return all.sort((a, b) => b.bytes - a.bytes);
  }

  /** The largest value, with the one of `prefixes` that has its key; null if there was none. */
  largest(): { readonly prefix: string; readonly bytes: number } | null {
    this.#foldAll();
    let { prefix } = this.#largest;
    while (prefix !== '' && !this.#tallies.has(prefix)) prefix = parentOf(prefix);
    const { bytes } = this.#largest;
    return bytes < 0 ? null : { prefix: shownPrefix(prefix), bytes };
  }

  #noteSize(key: Uint8Array, bytes: number): void {
    if (bytes > this.#largest.bytes) this.#largest = { prefix: prefixOf(key), bytes };
  }

  #addKey(kv: KeyValue): Sample | null {
    const tally = this.#tallyOf(prefixOf(kv.key));
    tally.keys++;
    tally.revisions += revisionsKept(kv, this.#compactRevision);
    const standsFor = tally.revisions - tally.sampledAt;
    if (standsFor < tally.revisions / samplesPerPrefix || this.#samples >= samplesMax) return null;
    this.#samples++;
    tally.sampledAt = tally.revisions;
    return { key: kv.key, weigh: (valueBytes) => this.#weigh(tally, kv.key, valueBytes, standsFor) };
  }

  #weigh(tally: Tally, key: Uint8Array, valueBytes: number, revisions: number): void {
    this.#noteSize(key, valueBytes);
    tally.weighed += revisions;
    const bytes = revisions * (key.length + valueBytes + recordBytes);
    tally.weighedBytes += bytes;
    const namespace = namespacePattern.exec(Buffer.from(key.subarray(0, keyBytesMax)).toString('latin1'))?.[1];
    if (namespace === undefined) return;
    const own = this.#namespaces.get(tally) ?? new Map<string, number>();
    this.#namespaces.set(tally, own.set(namespace, (own.get(namespace) ?? 0) + bytes));
  }

  #tallyOf(prefix: string): Tally {
    const known = this.#tallies.get(prefix);
    if (known !== undefined) return known;
    const tally = { keys: 0, revisions: 0, sampledAt: 0, weighed: 0, weighedBytes: 0 };
    this.#tallies.set(prefix, tally);
    return tally;
  }

  /** `/a/b/` is added to `/a/`, and that to '' if it is still small. */
  #foldAll(): void {
    for (let i = 0; i < 2; i++) this.#foldSmall((prefix) => !isKind(prefix));
  }

  #foldSmall(mayGo: (prefix: string) => boolean): void {
    const total = sum([...this.#tallies.values()], bytesOf);
    for (const [prefix, tally] of [...this.#tallies]) {
      if (prefix === '' || bytesOf(tally) >= smallShare * total || !mayGo(prefix)) continue;
      this.#tallies.delete(prefix);
      const above = this.#tallyOf(parentOf(prefix));
      for (const field of ['keys', 'revisions', 'sampledAt', 'weighed', 'weighedBytes'] as const) {
        above[field] += tally[field];
      }
    }
  }
}

export function isKind(prefix: string): boolean {
  return kindPattern.test(`${prefix}/`);
}

export function parentOf(prefix: string): string {
  return prefix.replace(/[^/]+\/?$/, '');
}

export function prefixOf(key: Uint8Array): string {
  const text = Buffer.from(key.subarray(0, keyBytesMax)).toString('latin1');
  return (kindPattern.exec(text) ?? firstParts.exec(text) ?? firstBytes.exec(text))?.[0] ?? '';
}

const strictUtf8 = new TextDecoder('utf-8', { fatal: true });

/** As `prefix` in PrefixEvidence. */
export function shownPrefix(prefix: string): string {
  const bytes = Buffer.from(prefix, 'latin1');
  try {
    const text = strictUtf8.decode(bytes);
    if (!/\p{Cc}/u.test(text)) return text;
  } catch {
    // It is no text.
  }
  return bytes.toString('hex').replace(/../g, '\\x$&');
}

function bytesOf({ revisions, weighed, weighedBytes }: Tally): number {
  return weighed === 0 ? 0 : (weighedBytes / weighed) * revisions;
}

/**
 * Estimates how many revisions of a key are left. A compaction leaves one of those before it. Assumes that the changes
 * of a key are spread evenly over time.
 */
export function revisionsKept(
  { version, create_revision: created, mod_revision: changed }: KeyValue,
  compacted: number,
): number {
  if (version === 1 || changed <= compacted) return 1;
  return 1 + ((version - 1) * (changed - Math.max(created, compacted))) / (changed - created);
}
