import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type EventAccount, EventRecord } from '../../../../src/bench/load/watchers/event-record.ts';
import { RevisionSet } from '../../../../src/bench/load/watchers/revision-set.ts';

/** `7b` is an event of revision 7 for key b. */
function feed(...watchers: readonly string[]): { record: EventRecord; accounts: readonly EventAccount[] } {
  const record = new EventRecord();
  const accounts = watchers.map(() => record.open());
  watchers.forEach((events, i) => {
    for (const event of events.split(' ')) {
      record.received(accounts[i]!, Number.parseInt(event, 10), event.charCodeAt(event.length - 1));
    }
  });
  return { record, accounts };
}

const faults = ({ lost, doubled, disordered, compacted }: EventAccount) => ({ lost, doubled, disordered, compacted });
const none = { lost: 0, doubled: 0, disordered: 0, compacted: 0 };

describe('the check of watch event delivery', () => {
  for (const { what, events, fault } of [
    { what: 'receives every event', events: '5a 6a 7a 7b 9a', fault: {} },
    { what: 'misses one event', events: '5a 7a 7b 9a', fault: { lost: 1 } },
    { what: 'misses one event of a transaction', events: '5a 6a 7b 9a', fault: { lost: 1 } },
    { what: 'receives one event twice', events: '5a 6a 6a 7a 7b 9a', fault: { doubled: 1 } },
    { what: 'receives an old event again', events: '5a 6a 7a 7b 5a 9a', fault: { doubled: 1 } },
    { what: 'receives two events out of order', events: '5a 7a 6a 7b 9a', fault: { disordered: 1 } },
    {
      what: 'misses several events, and receives one of them late and twice',
      events: '9a 6a 6a',
      fault: { lost: 3, disordered: 1, doubled: 1 },
    },
  ]) {
    it(`counts the lost, duplicate and out-of-order events of a watcher that ${what}`, () => {
      const whole = '5a 6a 7a 7b 9a';
      for (const order of [
        [whole, events, whole],
        [events, whole, whole],
      ]) {
        const { record, accounts } = feed(...order);
        record.finish([]);
        expect(accounts.map(faults)).toEqual(order.map((each) => ({ ...none, ...(each === events && fault) })));
      }
    });
  }

  it('does not count events as lost that were compacted before the watcher could request them', () => {
    const record = new EventRecord();
    const [one, other] = [record.open(), record.open()];
    for (const revision of [5, 6, 7, 8]) record.received(one, revision, 0);
    record.received(other, 5, 0);
    record.compacted(other, 7);
    record.received(other, 8, 0);
    record.finish([]);
    expect([one, other].map(faults)).toEqual([none, { ...none, compacted: 1, lost: 1 }]);
    expect(other.faultRevision).toBe(7);
  });
});

it('the check of watch event delivery detects acknowledged puts that no watcher received', () => {
  const { record } = feed('5a 6a 8a', '5a 6a 8a');
  const [one, other] = [new RevisionSet(), new RevisionSet()];
  for (const revision of [8, 5]) one.add(revision);
  for (const revision of [9, 7, 6]) other.add(revision);
  expect(record.finish([one.bits(), other.bits()])).toEqual({ count: 1, first: 7, after: 1 });
});

it('the check of watch event delivery counts exactly, whichever watcher is ahead and however long the run is', () => {
  const plan = fc.record({ seed: fc.integer(), watchers: fc.integer({ min: 2, max: 5 }) });
  fc.assert(
    fc.property(plan, ({ seed, watchers }) => {
      let state = seed;
      const random = (below: number): number => {
        state = (Math.imul(state, 1_103_515_245) + 12_345) | 0;
        return ((state >>> 8) & 0xffff) % below;
      };
      const record = new EventRecord();
      const accounts = Array.from({ length: watchers }, () => record.open());
      const expected = accounts.map(() => ({ ...none }));
      const places = accounts.map(() => 0);
      const total = 3_000;
      while (places.some((place) => place < total)) {
        const who = random(watchers);
        for (let left = random(50); left > 0 && places[who]! < total; left--) {
          // The first watcher has every event once. The last event is the fence, which all get.
          const kind = who === 0 || places[who] === total - 1 ? 3 : random(100);
          const revision = 10 + places[who]!++ * 2;
          if (kind === 0) expected[who]!.lost++;
          else record.received(accounts[who]!, revision, 1);
          if (kind !== 1) continue;
          expected[who]!.doubled++;
          record.received(accounts[who]!, revision, 1);
        }
      }
      record.finish([]);
      expect(accounts.map(faults)).toEqual(expected);
    }),
    { numRuns: 30 },
  );
});

it('the check of watch event delivery discards events that all watchers have received, and still detects faults', () => {
  const record = new EventRecord();
  const accounts = [record.open(), record.open()];
  for (let revision = 1; revision <= 400_000; revision++) {
    for (const account of accounts)
      if (revision !== 300_000 || account === accounts[0]) record.received(account, revision, 0);
  }
  record.received(accounts[0]!, 2, 0);
  record.finish([]);
  expect(accounts.map(faults)).toEqual([
    { ...none, doubled: 1 },
    { ...none, lost: 1 },
  ]);
});
