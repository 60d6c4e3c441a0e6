/** Every format of the journal that a repair leaves on a host still opens. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { formatJournal, parseJournal } from '../../src/collect/repair-journal.ts';

const golden = (format: number) => readFileSync(new URL(`../golden/journals/${format}.txt`, import.meta.url), 'utf8');

it('reads format 1 as a command without details', () => {
  expect(parseJournal(golden(1))).toEqual({ command: golden(1).trim(), details: null });
});

it('reads all of format 2', () => {
  expect(formatJournal(parseJournal(golden(2))!)).toBe(golden(2).trim());
});
