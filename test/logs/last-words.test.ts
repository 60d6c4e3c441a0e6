/** Fatal errors as etcd, Go, V8 and LMDB write them, and the cause that the diagnosis must name for each. */
import { expect, it } from 'vitest';
import { toldOf } from '../tools/told.ts';
import { LogStoryReader } from '../../src/logs/story.ts';

const line = (level: string, second: number, msg: string, more = {}): string =>
  JSON.stringify({ level, ts: `2026-12-20T18:45:0${second}.000Z`, caller: 'start/start.ts:1', msg, ...more });
const start = line('info', 0, 'starting an etcd server', { 'etcd-version': '3.7.1' });
const closing = [line('info', 2, 'closing etcd server'), line('info', 3, 'closed etcd server')];
const fatal = (msg: string, error: string): string => line('fatal', 1, msg, { error });

for (const { what, lines, problem, says } of [
  {
    what: 'a full disk, logged on the same line as an LMDB error',
    lines: [
      `Write error: No space left on device position 131072, size 49152${fatal('failed to commit to the backend', 'No space left on device: Attempting to write page')}`,
      ...closing,
    ],
    problem: 'disk-full',
    says: 'exited',
  },
  {
    what: 'a disk failure followed by a clean shutdown',
    lines: [fatal('failed to write to the log', 'EIO: i/o error, fdatasync'), ...closing],
    problem: 'disk-failed',
    says: '(EIO: i/o error, fdatasync)',
  },
  {
    what: 'a Go runtime crash without a timestamp',
    lines: ['fatal error: concurrent map writes', '', 'goroutine 71 [running]:'],
    problem: 'crash',
    says: '(concurrent map writes)',
  },
  {
    what: 'a panic whose cause etcd has logged',
    lines: [fatal('failed to commit tx', 'input/output error'), 'panic: failed to commit tx'],
    problem: 'disk-failed',
    says: '(input/output error)',
  },
  {
    what: 'an exhausted heap',
    lines: [
      '<--- Last few GCs --->',
      'FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory',
    ],
    problem: 'no-memory',
    says: '(Reached heap limit Allocation failed - JavaScript heap out of memory)',
  },
  {
    what: 'a truncated database',
    lines: ['unexpected fault address 0x7f31a61db000', 'fatal error: fault', '[signal SIGBUS: bus error code=0x2]'],
    problem: 'damaged-database',
    says: '(fatal error: fault)',
  },
  {
    what: 'a broken file system',
    lines: [fatal('failed to create WAL', 'structure needs cleaning')],
    problem: 'disk-failed',
    says: '(structure needs cleaning)',
  },
  {
    what: 'a Raft log that has lost its last entries',
    lines: [line('panic', 1, 'd241f35f522492d6 state.commit 1852 is out of range [1821, 1850]')],
    problem: 'short-log',
    says: 'state.commit 1852',
  },
  {
    what: 'no space for an incoming snapshot, although the process keeps running',
    lines: [
      line('error', 1, 'failed to save incoming database snapshot', { error: 'write /d/x: no space left on device' }),
      line('info', 2, 'receiving database snapshot'),
    ],
    problem: 'no-room',
    says: 'snapshot',
  },
  { what: 'a clean shutdown and no fatal error', lines: closing, problem: undefined, says: 'No problems found' },
])
  it(`the diagnosis says "${says}" for a server log with ${what}`, () => {
    const reader = new LogStoryReader();
    const take = reader.file('infra1', Date.UTC(2026, 11, 20, 19));
    for (const each of [start, ...lines]) take(each);
    const { answer, causes } = toldOf(reader.story);
    expect(causes[0]?.trouble).toBe(problem);
    expect(answer).toContain(says);
  });

it('a crash of a program other than etcd is ignored', () => {
  const reader = new LogStoryReader();
  reader.file('web', Date.now())('panic: no route');
  expect(reader.story).toMatchObject({ lines: 0, otherLines: 1, members: [] });
});
