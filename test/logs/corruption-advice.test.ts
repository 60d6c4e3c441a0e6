/** A member is never told to recover from the file that is corrupt. */
import { describe, expect, it } from 'vitest';
import { LogStoryReader } from '../../src/logs/story.ts';
import { troubles } from '../../src/troubles/table.gen.ts';
import { toldOf } from '../tools/told.ts';

const line = (level: string, msg: string, fields = {}): string =>
  JSON.stringify({ level, ts: '2026-03-01T10:00:00.000Z', caller: 'etcdserver/server.go:1', msg, ...fields });
const fromOwnDatabase = 'bench fix restore DATA-DIR';
const fromBackup = 'bench fix restore FILE';
const verification = 'bench check DATA-DIR';

/** `voters` are member ids; empty if the log does not list them. */
function causeIn(fatal: string, voters: string): { readonly trouble: string; readonly remedy: string | null } {
  const reader = new LogStoryReader();
  const members = voters === '' ? [] : [line('info', `8e9e05c52164694d switched to configuration voters=(${voters})`)];
  const lines = [line('info', 'starting an etcd server'), ...members, fatal];
  lines.forEach(reader.file('infra1', Date.UTC(2026, 2, 2)));
  return toldOf(reader.story).causes[0]!;
}

describe.each([
  {
    trouble: 'damaged-database',
    fatal: 'panic: freepages: failed to get all reachable pages (page 7: multiple references)',
  },
  { trouble: 'damaged-database', fatal: 'fatal error: fault' },
  { trouble: 'damaged-database', fatal: line('fatal', 'range failed to find revision pair') },
  {
    trouble: 'missing-database',
    fatal: line('fatal', 'discovery failed', {
      error: 'database file (/data/member/snap/db) of the backend is missing',
    }),
  },
])('the remedy for the fatal error $fatal', ({ trouble, fatal }) => {
  for (const { where, voters, advice } of [
    { where: 'if the log does not list the voters', voters: '', advice: ['fix replace', 'no other member', 'backup'] },
    { where: 'in a single-member cluster', voters: '1', advice: [fromBackup] },
    { where: 'in a three-member cluster', voters: '1 2 3', advice: ['quorum', 'fix replace', 'backup'] },
  ])
    it(`mentions "${advice.join('", "')}" ${where}, and no restore from the member's own database`, () => {
      const cause = causeIn(fatal, voters);
      expect(cause.trouble).toBe(trouble);
      expect(cause.remedy).not.toContain(fromOwnDatabase);
      for (const each of advice) expect(cause.remedy).toContain(each);
    });
});

it('a single-member cluster is advised to recover from its own database if its WAL is corrupt', () => {
  const { remedy } = causeIn(
    line('fatal', 'failed to read WAL, cannot be repaired', { error: 'walpb: crc mismatch' }),
    '1',
  );
  expect(remedy).toMatch(new RegExp(`${verification}.*${fromOwnDatabase}`));
  expect(remedy).not.toContain('fix replace');
});

it('no catalogue entry for a server log problem has its own restore or replace advice', () => {
  const own = Object.entries(troubles).filter(([, { log, remedy }]) => log && /fix restore|fix replace/.test(remedy));
  expect(own.map(([id]) => id)).toEqual([]);
});
