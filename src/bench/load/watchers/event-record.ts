/**
 * Finds out whether a watcher has missed an event, or has had one twice or too late.
 *
 * All watchers of the same keys must get the same events in the same order. The record keeps this order once for all of
 * them: the first watcher that gets an event adds it. Each account only has its place in the record, so memory grows with
 * the events and not with events x watchers. Faults take more, because they are few.
 *
 *   record    | 5 | 6 | 7 | 7 | 9 |        revisions; a transaction has several events in one
 *   account A               ^ next: has had 5 and 6 and the first of 7
 *
 * An event is told by its revision and a few bytes of its key, as a transaction puts no key twice.
 */
import { assert } from '../../../base/assert.ts';
import { type RevisionBits, revisionsIn, RevisionSet } from './revision-set.ts';

const startSlots = 4_096;
/** The record forgets events that every watcher has had, but not the last ones: they may come once more. */
const keptSlots = 65_536;
/** With more gaps an event that comes too late counts as doubled. */
const gapsMax = 1_000;

/** What one watcher has had. */
export class EventAccount {
  /** Its place in the record: the number of the next event. */
  next: number;
  events = 0;
  /** Events that did not come, although later ones did. */
  lost = 0;
  doubled = 0;
  /** Events that came after a later one. */
  disordered = 0;
  /** Events that were compacted before the watcher could get them. */
  compacted = 0;
  /** The revision of the first fault; 0 if there is none. */
  faultRevision = 0;
  /** Events before this revision were compacted when the watcher asked for them. */
  compactRevision = 0;
  /** The largest revision that has come. */
  revision = 0;
  /** Lost events, as places in the record: from, up to. */
  gaps: (readonly [from: number, to: number])[] = [];

  constructor(next: number) {
    this.next = next;
  }
}

/** Acknowledged puts of which no watcher was told. */
export interface Untold {
  /** Those before the last event, and the revision of the first; 0 without any. */
  readonly count: number;
  readonly first: number;
  /** Those after the last event: it may still come. */
  readonly after: number;
}

export class EventRecord {
  readonly accounts: EventAccount[] = [];
  /** How many events there were. */
  end = 0;
  /** The number of the first event that is kept. */
  #first = 0;
  #revisions = new Float64Array(startSlots);
  #tags = new Float64Array(startSlots);
  readonly #seen = new RevisionSet();
  /** Events that the first watchers did not get in time, with those who have had them. */
  readonly #extras = new Map<string, { readonly revision: number; readonly had: Set<EventAccount> }>();

  /** Adds a watcher. All begin at the same revision. */
  open(): EventAccount {
    const account = new EventAccount(this.#first);
    this.accounts.push(account);
    return account;
  }

  /** `account` has got an event. `tag` tells events of one revision apart. */
  received(account: EventAccount, revision: number, tag: number): void {
    account.events++;
    const at = account.next - this.#first;
    const count = this.end - this.#first;
    if (at < count) {
      if (this.#revisions[at] !== revision || this.#tags[at] !== tag) return this.#unexpected(account, revision, tag);
      account.next++;
    } else if (count === 0 || revision > this.#revisions[count - 1]!) {
      this.#append(revision, tag);
      account.next++;
    } else return this.#unexpected(account, revision, tag);
    account.revision = revision;
  }

  /** An event from before the watch began, whose result the client knows. */
  receivedOld(account: EventAccount, revision: number): void {
    account.events++;
    this.#fault(account, 'doubled', revision);
  }

  /** The watcher gets nothing before `revision` any more: it is compacted. */
  compacted(account: EventAccount, revision: number): void {
    account.compactRevision = Math.max(account.compactRevision, revision);
  }

  /** Call it at the end, once. `acknowledged` are puts that the load knows to be done. */
  finish(acknowledged: readonly RevisionBits[]): Untold {
    for (const { revision, had } of this.#extras.values()) {
      for (const account of this.accounts) {
        if (had.has(account) || revision > account.revision) continue;
        if (revision < account.compactRevision) account.compacted++;
        else this.#fault(account, 'lost', revision);
      }
    }
    const compacted = this.accounts.reduce((most, { compactRevision }) => Math.max(most, compactRevision), 0);
    const last = this.end === 0 ? 0 : this.#revisionAt(this.end - 1);
    const untold = { count: 0, first: 0, after: 0 };
    for (const bits of acknowledged) {
      for (const revision of revisionsIn(bits)) {
        if (revision < compacted || this.#seen.has(revision)) continue;
        if (revision > last) untold.after++;
        else if (untold.count++ === 0 || revision < untold.first) untold.first = revision;
      }
    }
    return untold;
  }

  /** Any event that is not the next one of the record. */
  #unexpected(account: EventAccount, revision: number, tag: number): void {
    const known = this.#find(revision, tag);
    if (known >= account.next) {
      this.#skip(account, known);
      account.next = known + 1;
    } else if (known >= 0) this.#again(account, known, revision);
    else if (this.#first > 0 && revision < this.#revisionAt(this.#first)) this.#fault(account, 'doubled', revision);
    else if (revision >= this.#revisionAt(this.end - 1)) {
      this.#skip(account, this.end);
      this.#append(revision, tag);
      account.next = this.end;
    } else this.#extra(account, revision, tag);
    account.revision = Math.max(account.revision, revision);
  }

  /** The events from its next one to `to` did not come. */
  #skip(account: EventAccount, to: number): void {
    let from = account.next;
    while (from < to && this.#revisionAt(from) < account.compactRevision) from++;
    account.compacted += from - account.next;
    if (from === to) return;
    this.#fault(account, 'lost', this.#revisionAt(from), to - from);
    if (account.gaps.length < gapsMax) account.gaps.push([from, to]);
  }

  /** An event that the watcher has passed: it comes too late, or again. */
  #again(account: EventAccount, event: number, revision: number): void {
    const gap = account.gaps.findIndex(([from, to]) => event >= from && event < to);
    if (gap < 0) return this.#fault(account, 'doubled', revision);
    const [from, to] = account.gaps[gap]!;
    const rest = [[from, event] as const, [event + 1, to] as const].filter(([a, b]) => a < b);
    account.gaps.splice(gap, 1, ...rest);
    account.lost--;
    this.#fault(account, 'disordered', revision);
  }

  /** An event that no watcher had got when it was due. */
  #extra(account: EventAccount, revision: number, tag: number): void {
    const name = `${revision} ${tag}`;
    const extra = this.#extras.get(name) ?? { revision, had: new Set() };
    this.#extras.set(name, extra);
    this.#seen.add(revision);
    if (extra.had.has(account)) this.#fault(account, 'doubled', revision);
    else if (revision < account.revision) this.#fault(account, 'disordered', revision);
    extra.had.add(account);
  }

  #fault(account: EventAccount, kind: 'lost' | 'doubled' | 'disordered', revision: number, count = 1): void {
    account[kind] += count;
    if (account.faultRevision === 0) account.faultRevision = revision;
  }

  /** The number of an event; -1 if the record does not have it. */
  #find(revision: number, tag: number): number {
    let low = this.#first;
    let high = this.end;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.#revisionAt(middle) < revision) low = middle + 1;
      else high = middle;
    }
    for (; low < this.end && this.#revisionAt(low) === revision; low++) {
      if (this.#tags[low - this.#first] === tag) return low;
    }
    return -1;
  }

  #revisionAt(event: number): number {
    return this.#revisions[event - this.#first]!;
  }

  #append(revision: number, tag: number): void {
    if (this.end - this.#first === this.#revisions.length) this.#makeRoom();
    const at = this.end++ - this.#first;
    assert(at === 0 || revision >= this.#revisions[at - 1]!, 'the record is in order');
    this.#revisions[at] = revision;
    this.#tags[at] = tag;
    this.#seen.add(revision);
  }

  /** Forgets what all watchers have had, or doubles the memory: 16 bytes for an event. */
  #makeRoom(): void {
    const behind = this.accounts.reduce((least, { next }) => Math.min(least, next), this.end);
    const first = Math.max(this.#first, behind - keptSlots);
    const size = this.#revisions.length;
    const larger = first - this.#first < size / 2 ? 2 * size : size;
    const [revisions, tags] = [new Float64Array(larger), new Float64Array(larger)];
    revisions.set(this.#revisions.subarray(first - this.#first));
    tags.set(this.#tags.subarray(first - this.#first));
    [this.#revisions, this.#tags, this.#first] = [revisions, tags, first];
  }
}
