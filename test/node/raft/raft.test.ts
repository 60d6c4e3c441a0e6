import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import type { Effects, Input, Persist, RaftConfig, Restored } from '../../../src/node/raft/effects.ts';
import { type ConfState, type Entry, EntryType, type HardState, MessageType } from '../../../src/wal/raftpb.ts';
import { Raft } from '../../../src/node/raft/raft.ts';
import { plainConfig } from './script.ts';

const me = 1n;
const alone: ConfState = { voters: [me], learners: [] };
const firstEntry: Entry = { term: 1, index: 1, type: EntryType.confChange, data: utf8('conf') };

/** The inputs and effects of one run of a member. */
interface Life {
  readonly config: RaftConfig;
  readonly restored: Restored;
  readonly inputs: Input[];
  readonly effects: Effects[];
}

/**
 * A member and its disk. A crash may lose writes that are not synced, the newest ones first. Every entry that is given
 * out to be applied is compared with all that were ever given out, also before crashes.
 */
class Member {
  readonly lives: Life[] = [];
  readonly given: Entry[] = [];
  #raft!: Raft;
  #life!: Life;
  // The disk.
  #entries: Entry[] = [firstEntry];
  #hardState: HardState = { term: 1, vote: 0n, commit: 1 };
  #handed: Persist[] = [];
  #persistedNumber = 0;
  #applied = 0;
  #reads = 0;
  readonly #askedAt = new Map<number, number>();
  #leaders = new Set<number>();

  constructor() {
    this.restart(1);
  }

  /** `seed` also decides how many of the unsynced writes survive. */
  restart(seed: number): void {
    for (const persist of this.#handed.slice(0, seed % (this.#handed.length + 1))) this.#write(persist);
    this.#handed = [];
    this.#persistedNumber = 0;
    // The state keeps a part of what it has applied, like a backend that is flushed from time to time.
    const applied = Math.min(this.#applied, Math.max(0, this.#applied - (seed % 4)));
    this.given.length = applied;
    this.#applied = applied;
    this.#askedAt.clear();
    const config = { ...plainConfig, seed };
    const restored: Restored = {
      hardState: { ...this.#hardState, commit: Math.max(this.#hardState.commit, applied) },
      confState: applied === 0 ? { voters: [], learners: [] } : alone,
      snapshotIndex: 0,
      snapshotTerm: 0,
      entries: [...this.#entries],
      applied,
    };
    this.#raft = new Raft(config, restored);
    this.#life = { config, restored, inputs: [], effects: [] };
    this.lives.push(this.#life);
  }

  step(input: Input): void {
    const effects = this.#raft.step(input);
    this.#life.inputs.push(input);
    this.#life.effects.push(effects);
    if (effects.role?.role === 'leader') this.#checkLeader(effects.role.term);
    if (effects.persist !== null) this.#handed.push(effects.persist);
    for (const entry of effects.commit) this.#checkGiven(entry);
    for (const { id, index } of effects.reads)
      if (index >= 0) expect(index).toBeGreaterThanOrEqual(this.#askedAt.get(id)!);
  }

  /** Syncs some of the writes and reports the newest number once, like the log store. */
  sync(count: number): void {
    const persists = this.#handed.splice(0, count);
    for (const persist of persists) this.#write(persist);
    const newest = persists.at(-1);
    if (newest === undefined) return;
    expect(newest.number).toBeGreaterThan(this.#persistedNumber);
    this.#persistedNumber = newest.number;
    this.step({ kind: 'persisted', number: newest.number });
  }

  applySome(count: number): void {
    const index = Math.min(this.#applied + count, this.given.length);
    if (index === this.#applied) return;
    const configured = this.#applied === 0;
    this.#applied = index;
    this.step({ kind: 'applied', index, confState: configured ? alone : null });
  }

  read(): void {
    const id = ++this.#reads;
    this.#askedAt.set(id, this.#applied); // what is applied may be acknowledged
    this.step({ kind: 'readIndex', id });
  }

  compact(back: number): void {
    this.step({ kind: 'compact', keepAfter: Math.max(0, this.#applied - back) });
  }

  #write({ entries, hardState }: Persist): void {
    for (const entry of entries) {
      this.#entries.length = entry.index - 1;
      this.#entries.push(entry);
    }
    if (hardState !== null) this.#hardState = hardState;
  }

  #checkLeader(term: number): void {
    expect(this.#leaders).not.toContain(term);
    this.#leaders.add(term);
    expect(this.#hardState).toMatchObject({ term, vote: me }); // on the disk before anybody leads
  }

  #checkGiven(entry: Entry): void {
    expect(entry.index).toBe(this.given.length + 1); // consecutive over all steps
    expect(this.#entries[entry.index - 1]).toEqual(entry); // and on the disk
    this.given.push(entry);
  }
}

type Move = readonly [
  move: 'tick' | 'campaign' | 'propose' | 'sync' | 'apply' | 'read' | 'compact' | 'crash',
  count: number,
];

const moves = fc.array(
  fc.oneof(
    ...(['tick', 'campaign', 'propose', 'sync', 'apply', 'read', 'compact'] as const).map((move) =>
      fc.tuple(fc.constant(move), fc.nat(5)),
    ),
    { weight: 1, arbitrary: fc.tuple(fc.constant('crash' as const), fc.nat(1_000)) },
  ),
  { maxLength: 200 },
);

function play(member: Member, list: readonly Move[]): void {
  let proposed = 0;
  for (const [move, count] of list) {
    if (move === 'tick') for (let i = 0; i <= count; i++) member.step({ kind: 'tick' });
    else if (move === 'campaign') member.step({ kind: 'campaign' });
    else if (move === 'propose') member.step({ kind: 'propose', proposals: some(count, () => `p${proposed++}`) });
    else if (move === 'sync') member.sync(count);
    else if (move === 'apply') member.applySome(count);
    else if (move === 'read') member.read();
    else if (move === 'compact') member.compact(count);
    else member.restart(count);
  }
}

function some(count: number, text: () => string): { type: EntryType; data: Uint8Array }[] {
  return Array.from({ length: count }, () => ({ type: EntryType.normal, data: utf8(text()) }));
}

function json(value: unknown): string {
  return JSON.stringify(value, (_, each: unknown) => (typeof each === 'bigint' ? `${each}n` : each));
}

describe('a single voter', () => {
  it('keeps all invariants under random inputs and crashes, and eventually serves requests', () => {
    fc.assert(
      fc.property(moves, (list) => {
        const member = new Member();
        play(member, list);
        member.restart(7); // whatever state it was in, quiet times bring it back
        for (let i = 0; i < 40; i++) {
          member.step({ kind: 'tick' });
          member.sync(10);
          member.applySome(1_000);
        }
        const before = member.given.length;
        member.step({ kind: 'propose', proposals: some(1, () => 'last') });
        member.sync(10);
        expect(member.given.length).toBe(before + 1);
      }),
      { numRuns: 300 },
    );
  });

  it('produces the same outputs when recorded inputs are replayed', () => {
    fc.assert(
      fc.property(moves, (list) => {
        const member = new Member();
        play(member, list);
        for (const { config, restored, inputs, effects } of member.lives) {
          const again = new Raft(config, restored);
          expect(json(inputs.map((input) => again.step(input)))).toBe(json(effects));
        }
      }),
      { numRuns: 100 },
    );
  });
});

it('a member that cannot campaign still forgets a silent leader, because others may need its vote', () => {
  const restored = { hardState: { term: 2, vote: 0n, commit: 1 }, confState: { voters: [2n, 3n], learners: [] } };
  const log = { snapshotIndex: 0, snapshotTerm: 0, entries: [firstEntry], applied: 1 };
  const message = { to: me, logTerm: 1, index: 1, entries: [], commit: 1, reject: false, rejectHint: 0, context: 0 };
  for (let seed = 1; seed <= 30; seed++) {
    const raft = new Raft({ ...plainConfig, seed }, { ...restored, ...log });
    raft.step({ kind: 'receive', message: { ...message, type: MessageType.heartbeat, from: 2n, term: 2 } });
    for (let i = 0; i < 2 * plainConfig.electionTicks; i++) raft.step({ kind: 'tick' });
    const question = { ...message, type: MessageType.preVote, from: 3n, term: 3 };
    const { send } = raft.step({ kind: 'receive', message: question });
    expect(send).toMatchObject([{ type: MessageType.preVoteReply, to: 3n, reject: false }]);
  }
});

it('a candidate persists its own vote before it requests votes, so that a crash cannot reuse the term', () => {
  const confState = { voters: [me, 2n, 3n], learners: [] };
  const hardState = { term: 2, vote: 0n, commit: 1 };
  const log = { snapshotIndex: 0, snapshotTerm: 0, entries: [firstEntry], applied: 1 };
  const raft = new Raft({ ...plainConfig, preVote: false }, { hardState, confState, ...log });
  const { persist, send } = raft.step({ kind: 'campaign' });
  expect(send).toEqual([]);
  const { send: asked } = raft.step({ kind: 'persisted', number: persist!.number });
  expect(asked.map(({ type, to }) => [type, to])).toEqual([
    [MessageType.vote, 2n],
    [MessageType.vote, 3n],
  ]);
});

describe('Raft throws a "broken invariant" error', () => {
  const hardState = { term: 1, vote: 0n, commit: 1 };
  const sound: Restored = {
    hardState,
    confState: alone,
    snapshotIndex: 0,
    snapshotTerm: 0,
    entries: [firstEntry],
    applied: 1,
  };

  it.each([
    { name: 'a gap in the log', restored: { entries: [{ ...firstEntry, index: 2 }] } },
    {
      name: 'a term that decreases',
      restored: {
        entries: [
          { ...firstEntry, term: 2 },
          { ...firstEntry, index: 2 },
        ],
      },
    },
    { name: 'a commit index beyond the log', restored: { hardState: { ...hardState, commit: 2 } } },
    { name: 'an applied index beyond the commit index', restored: { hardState: { ...hardState, commit: 0 } } },
  ])('when it starts from stored state with $name', ({ restored }) => {
    expect(() => new Raft(plainConfig, { ...sound, ...restored })).toThrow('broken invariant');
  });

  it.each<{ readonly name: string; readonly input: Input }>([
    { name: 'a sync of entries that were never handed to storage', input: { kind: 'persisted', number: 1 } },
    { name: 'an apply of entries that were never handed out', input: { kind: 'applied', index: 2, confState: null } },
    { name: 'a compaction of entries that are not applied', input: { kind: 'compact', keepAfter: 2 } },
  ])('when it is notified of $name', ({ input }) => {
    expect(() => new Raft(plainConfig, sound).step(input)).toThrow('broken invariant');
  });
});

/** Follows member 2 in term 1, as one of three. */
function follower(config: RaftConfig): Raft {
  const restored: Restored = {
    hardState: { term: 1, vote: 0n, commit: 1 },
    confState: { voters: [1n, 2n, 3n], learners: [] },
    snapshotIndex: 0,
    snapshotTerm: 0,
    entries: [firstEntry],
    applied: 1,
  };
  const raft = new Raft(config, restored);
  const fields = { logTerm: 0, index: 0, entries: [], commit: 0, reject: false, rejectHint: 0, context: 0 };
  raft.step({ kind: 'receive', message: { type: MessageType.heartbeat, to: config.id, from: 2n, term: 1, ...fields } });
  return raft;
}

it('a follower splits the proposals that it forwards into messages within the size limit', () => {
  const raft = follower({ ...plainConfig, flowLimits: { appendBytesMax: 100, inFlightMax: 1, inFlightBytesMax: 100 } });
  const proposals = [60, 40, 1, 300, 5].map((bytes) => ({ type: EntryType.normal, data: new Uint8Array(bytes) }));
  const { send } = raft.step({ kind: 'propose', proposals });
  expect(send.map(({ entries }) => entries.map(({ data }) => data.length))).toEqual([[60, 40], [1], [300], [5]]);
});

describe('a follower that has lost its connection to the leader', () => {
  // Without that it would wait for 10 to 19 ticks.
  for (const { id, after } of [
    { id: 1n, after: 11 },
    { id: 3n, after: 12 },
  ])
    it(`campaigns in a staggered order: member ${id} after ${after} ticks`, () => {
      const raft = follower({ ...plainConfig, id, seed: 7 });
      raft.step({ kind: 'unreachable', id: 2n });
      let ticks = 0;
      for (; raft.role.role === 'follower' && ticks < 20; ticks++) raft.step({ kind: 'tick' });
      expect(ticks).toBe(after);
    });
});
