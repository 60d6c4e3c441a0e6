/**
 * Every format of the repair journal, and of the marker files that a repair leaves on a host, must still be readable.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { formatJournal, parseJournal } from '../../src/collect/repair-journal.ts';
import {
  formatLastMembers,
  formatRestoreMark,
  parseLastMembers,
  parseRestoreMark,
} from '../../src/collect/repair-marks.ts';
import { readSnapshotFile } from '../../src/fix/ssh/read-copy.ts';

const golden = (format: number | string, kind = 'journals') =>
  readFileSync(new URL(`../golden/${kind}/${format}.txt`, import.meta.url), 'utf8');

it('a repair journal of format 1 is read as a command without details', () => {
  expect(parseJournal(golden(1))).toEqual({ command: golden(1).trim(), details: null });
});

it.for(['2', '2-supersedes'])(
  'the recorded repair journal "%s" (format 2) is read and written back unchanged, except for a "supersedes" field',
  (name) => {
    expect(formatJournal(parseJournal(golden(name))!)).toBe(
      golden(name)
        .trim()
        .replace(/"supersedes":"\d+",/, ''),
    );
  },
);

it('the marker of an incomplete salvage is read from a snapshot', async () => {
  const { salvages } = await readSnapshotFile(new URL('../golden/incomplete-salvage.db', import.meta.url).pathname);
  expect(salvages).toEqual(['quorumbenchSalvage/3']);
});

it('the marker of a restore is read with two, four and five fields', () => {
  const common = { id: '20261230101500', revision: 2e9 };
  const [short, longer, full] = [2, 4, 5].map((fields) => parseRestoreMark(golden(fields, 'restore-marks')));
  expect(short).toEqual({ ...common, omittedCount: 0, sourceRevision: 0, origin: '' });
  expect(longer).toEqual({ ...common, omittedCount: 1, sourceRevision: 4711, origin: '' });
  expect(full).toEqual({ ...longer, origin: 'member' });
  expect(formatRestoreMark(full!)).toBe(golden(5, 'restore-marks').trim());
});

it('the member list that a replacement has recorded is read', () => {
  const text = golden(1, 'last-members');
  expect(parseLastMembers(text)!.members.at(-1)).toEqual({ name: 'h3', peerUrls: ['http://192.0.2.4:2380'] });
  expect(formatLastMembers(parseLastMembers(text)!)).toBe(text.trim());
});
