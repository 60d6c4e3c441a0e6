import { expect, it } from 'vitest';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { put } from './entries.ts';
import { Machine } from './machine.ts';

/** Everything from a revision on, read at once or in pieces of one revision. */
function historyOf({ state }: Machine, from: number, isWhole: boolean): string[] {
  const seen: string[] = [];
  for (let next = from; next <= state.mvcc.revision;) {
    next = state.history.read(next, ({ revision, isTombstone, record, keyStart, keyEnd }) => {
      seen.push(`${isTombstone ? 'delete' : 'put'} ${utf8Text(record.subarray(keyStart, keyEnd))}@${revision}`);
      return isWhole;
    });
  }
  return seen;
}

it('reading the MVCC history from a revision returns every change once and in order, at every stage of a backend flush', () => {
  const machine = Machine.manual();
  const expected: string[] = [];
  const check = (): void => {
    for (const from of [2, 3, machine.state.mvcc.revision]) {
      const wanted = expected.filter((text) => Number(text.split('@')[1]) >= from);
      for (const isWhole of [true, false]) expect(historyOf(machine, from, isWhole)).toEqual(wanted);
    }
  };
  for (let round = 0; round < 4; round++) {
    machine.apply(put('a', ''));
    machine.apply(put('b', ''));
    const { revision } = machine.apply({ delete: { key: utf8('a'), range_end: utf8('c') } });
    expected.push(`put a@${revision - 2}`, `put b@${revision - 1}`, `delete a@${revision}`, `delete b@${revision}`);
    check();
    machine.beginFlush();
    check();
    machine.storage.writePending();
    check();
    machine.apply(put('c', ''));
    expected.push(`put c@${revision + 1}`);
    check();
    machine.endFlush();
    check();
  }
});
