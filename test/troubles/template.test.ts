/** The syntax of the sentences in troubles/text. */
import { expect, it } from 'vitest';
import { template, type Value } from '../../src/troubles/template.ts';

it.each<[string, Record<string, Value>, string]>([
  ['{members} {members|is|are} down', { members: [{ name: 'a' }] }, 'a is down'],
  ['{members} {members|is|are} down', { members: ['a', 'b', 'c'] }, 'a, b and c are down'],
  ['{keys} {keys|key|keys}, {isFull|full|empty}', { keys: 1_200, isFull: false }, '1,200 keys, empty'],
  [
    '{tookMs}, {bytes}, {usedShare}, {perSec}',
    { tookMs: 1_500, bytes: 2_048, usedShare: 0.5, perSec: 7 },
    '1.5 s, 2 KiB, 50 %, 7/s',
  ],
  ['down[ ({why})][ on {members}]', { why: '', members: [] }, 'down'],
  ['down[ ({why})] at [::1]', { why: 0 }, 'down (0) at [::1]'],
  ['{name} is {state}', { name: '[{state}] $&', state: 'up' }, '[{state}] $& is up'],
])('the message template "%s" with the values %j renders as "%s"', (text, values, sentence) =>
  expect(template<string>(text)(values)).toBe(sentence),
);
