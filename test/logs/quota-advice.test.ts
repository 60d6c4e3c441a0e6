/** Advice for a full quota follows the database sizes and disk errors in the log. */
import { describe, expect, it } from 'vitest';
import { LogStoryReader } from '../../src/logs/story.ts';
import { troubles, ways } from '../../src/troubles/table.gen.ts';
import { type LogDocument, toldOf } from '../tools/told.ts';

const at = (second: number): string => new Date(Date.UTC(2026, 2, 1, 10, 0, second)).toISOString();
const line = (second: number, msg: string, fields = {}, level = 'info'): string =>
  JSON.stringify({ level, ts: at(second), caller: 'etcdserver/server.go:1', msg, ...fields });
const k3s = (second: number, msg: string): string => `time="${at(second)}" level=info msg="${msg}"`;
const sizes = (inUseMb: number, sizeMb: number) => ({
  'current-db-size-bytes': sizeMb * 1e6,
  'current-db-size-in-use-bytes': inUseMb * 1e6,
});

const quota = line(0, 'enabled backend quota', { 'quota-size-bytes': 1000e6 });
const alarm = line(100, 'alarm raised', { alarm: 'NOSPACE' }, 'warn');
/** etcd 3.6 and later do not log the alarm. */
const rejected = line(100, 'failed to apply request', { error: 'etcdserver: no space' }, 'warn');
const compacted = (second: number, inUseMb: number, sizeMb = 1000): string =>
  line(second, 'finished scheduled compaction', sizes(inUseMb, sizeMb));
const defragmented = (second: number, inUseMb: number, sizeMb = 1000): readonly string[] => [
  line(second, 'defragmenting', sizes(inUseMb, sizeMb)),
  line(second + 1, 'finished defragmenting directory', sizes(inUseMb, inUseMb)),
];
const k3sStart = (inUseMb: number): readonly string[] => [
  k3s(100, `Connected to etcd v3.5.21 - datastore using ${inUseMb * 1e6} of 1000000000 bytes`),
  k3s(100, 'Errors present on etcd cluster: memberID:1 alarm:NOSPACE '),
];
const k3sDefragmented = (inUseMb: number): string =>
  k3s(110, `Datastore using ${inUseMb * 1e6} of ${inUseMb * 1e6} bytes after defragment`);
const noSpace = 'write /data/member/snap/db.tmp.1: no space left on device';
const failed = (error: string): string => line(110, 'failed to defragment', { error }, 'warn');

function diagnose(lines: readonly string[]): LogDocument {
  const reader = new LogStoryReader();
  lines.forEach(reader.file('infra1', Date.UTC(2026, 2, 2)));
  return toldOf(reader.story);
}

describe.each([
  {
    advice: 'delete keys or raise the quota',
    remedy: ways['shrink-data'],
    cases: [
      { log: 'a compaction freed nothing', lines: [alarm, compacted(110, 990)] },
      { log: 'the size in use neared the quota before the alarm', lines: [quota, compacted(10, 950, 960), alarm] },
      { log: 'a defragmentation freed nothing', lines: [alarm, ...defragmented(110, 990)] },
      { log: 'a defragmentation freed nothing on 3.6', lines: [rejected, ...defragmented(110, 990)] },
      { log: 'k3s reports the size', lines: [...k3sStart(999), ...defragmented(101, 999)] },
      {
        log: 'RKE2 reports the size, and there are no etcd log lines',
        lines: [...k3sStart(999), k3sDefragmented(999)],
      },
    ],
  },
  {
    advice: 'free disk space',
    remedy: ways['free-disk'],
    cases: [
      { log: 'a defragmentation filled the disk', lines: [alarm, failed(noSpace)] },
      { log: 'the disk is full and so is the database', lines: [alarm, compacted(105, 990), failed(noSpace)] },
    ],
  },
  {
    advice: 'check what can be reclaimed',
    remedy: troubles.quota.remedy,
    cases: [
      { log: 'no database size is logged', lines: [alarm] },
      { log: 'half of the file is unused', lines: k3sStart(500) },
      { log: 'a second compaction freed half', lines: [alarm, compacted(110, 990), compacted(115, 500)] },
      { log: 'a small file was fully in use before the alarm', lines: [compacted(10, 99, 100), alarm] },
      { log: 'a small file is fully in use after a defragmentation', lines: [alarm, defragmented(110, 100)[1]!] },
      {
        log: 'a small file was fully in use between two alarms',
        lines: [alarm, line(101, 'alarm disarmed'), compacted(150, 99, 100), alarm.replace(at(100), at(500))],
      },
      { log: 'a file was defragmented twice', lines: [alarm, ...defragmented(110, 99), ...defragmented(115, 99, 99)] },
      { log: 'the file is far below the logged quota', lines: [quota, alarm, compacted(110, 99, 100)] },
      { log: 'a defragmentation failed for another reason', lines: [alarm, failed('permission denied')] },
      { log: 'a retry succeeded', lines: [alarm, failed(noSpace), ...defragmented(120, 100)] },
    ],
  },
])('the remedy for an exceeded quota is to $advice', ({ remedy, cases }) => {
  it.each(cases)('when $log', ({ lines }) => {
    expect(diagnose(lines)).toMatchObject({ exitCode: 1, remedy, causes: { 0: { trouble: 'quota', holds: true } } });
  });
});

it.each([
  { by: 'etcd', lines: [rejected, ...defragmented(110, 100)] },
  { by: 'RKE2', lines: [...k3sStart(100), k3sDefragmented(100)] },
])('a NOSPACE alarm whose end is not logged counts as resolved when $by reports that space was freed', ({ lines }) => {
  expect(diagnose(lines).causes[0]).toMatchObject({ trouble: 'quota', holds: false });
});

it('the database size alone, which RKE2 logs at every start, is not reported as a problem', () => {
  expect(diagnose(k3sStart(999).slice(0, 1))).toMatchObject({ causes: [], members: [] });
});

it.each([
  { format: 'JSON', text: failed(noSpace) },
  {
    format: 'the text of 3.4',
    text: `2026-03-01 10:00:00.000001 E | etcdserver/api/v3rpc: failed to defragment the storage backend (${noSpace})`,
  },
])('a defragmentation that filled the disk is recognized in $format', ({ text }) => {
  expect(diagnose([text]).causes).toMatchObject([{ trouble: 'defragmentation-failed', remedy: ways['free-disk'] }]);
});

it('every remedy that advises defragmentation names its preconditions, or a command that checks them', () => {
  const remedies = Object.entries(troubles).flatMap(([id, { remedy, run }]) => [
    { id, remedy },
    { id, remedy: run?.remedy ?? '' },
  ]);
  const advising = remedies.filter(({ remedy }) => /\bdefrag(ments?)?\b/i.test(remedy));
  expect(advising.map(({ id }) => id)).toContain('quota');
  expect(advising.filter(({ remedy }) => !/bench fix (space|defrag)/.test(remedy))).toEqual([]);
});
