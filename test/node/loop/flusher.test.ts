import { expect, it } from 'vitest';
import { Flusher, keptAfter } from '../../../src/node/loop/flusher.ts';
import { MemoryClock } from '../memory-clock.ts';
import { put } from '../state/entries.ts';
import { Machine } from '../state/machine.ts';

const MiB = 2 ** 20;

it.each([
  { what: 'is not compacted for only a few entries', bytes: MiB, neededAfter: 1_200, kept: 1_000 },
  { what: 'keeps recent applied entries so that followers can catch up', bytes: MiB, neededAfter: 9_000, kept: 5_000 },
  { what: 'keeps more entries if a member needs them', bytes: MiB, neededAfter: 2_000, kept: 2_000 },
  {
    what: 'keeps only the entries that a member needs when it uses much memory',
    bytes: 100 * MiB,
    neededAfter: 9_000,
    kept: 9_000,
  },
  {
    what: 'keeps no applied entries if it is large and no member needs them',
    bytes: 100 * MiB,
    neededAfter: Infinity,
    kept: 10_000,
  },
  {
    what: 'keeps the entries that the receiver of a snapshot needs',
    bytes: 500 * MiB,
    neededAfter: 2_000,
    kept: 2_000,
  },
  {
    what: 'drops even the entries that a member needs when it uses far too much memory',
    bytes: 600 * MiB,
    neededAfter: 2_000,
    kept: 10_000,
  },
])('the in-memory Raft log $what', ({ bytes, neededAfter, kept }) => {
  expect(keptAfter({ snapshotIndex: 1_000, appliedIndex: 10_000, spareEntries: 5_000, bytes, neededAfter })).toBe(kept);
});

const puts = (count: number, valueBytes: number) =>
  Array.from({ length: count }, (_, i) => put(`key${i}`, 'v'.repeat(valueBytes)));
const txn = (count: number) => ({
  txn: {
    success: Array.from({ length: count }, (_, i) => ({
      request: { $case: 'request_put', value: { key: Buffer.from(`key${i}`) } } as const,
    })),
  },
});

for (const { what, commands, flushes } of [
  { what: '99 small puts', commands: puts(99, 10), flushes: false },
  { what: '100 small puts', commands: puts(100, 10), flushes: true },
  { what: 'two transactions of 50 puts', commands: [txn(50), txn(50)], flushes: true },
  { what: '5 puts of 1 MiB', commands: puts(5, MiB), flushes: false },
  { what: '7 puts of 1 MiB', commands: puts(7, MiB), flushes: true },
])
  it(`with a batch limit of 100 operations, ${what} ${flushes ? 'trigger a' : 'trigger no'} backend flush`, () => {
    const machine = Machine.manual();
    const ignore = () => {};
    const flusher = new Flusher({
      state: machine.state,
      clock: new MemoryClock(),
      logger: { debug: ignore, info: ignore, warn: ignore, error: ignore, fatal: ignore },
      intervalMs: 500,
      operationsMax: 100,
      commitSeconds: { observe: ignore },
      onFlushed: ignore,
      onFailed: ignore,
    });
    for (const command of commands) machine.apply(command);
    flusher.check();
    machine.endFlush();
    expect(machine.state.flushedIndex).toBe(flushes ? commands.length : 0);
  });
