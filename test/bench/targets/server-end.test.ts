/** Classifies why a server exited, from its exit status and from the last log lines that real servers wrote. */
import { expect, it } from 'vitest';
import { endOf } from '../../../src/bench/targets/server-end.ts';

const json = (level: string, msg: string, error: string): string =>
  JSON.stringify({ level, ts: '2026-12-20T18:45:28.380Z', caller: 'cli/node-command.ts:237', msg, error });
const accepting = '2026-12-20 18:45:00.000000 W | embed: accept tcp 127.0.0.1:2379: accept4: too many open files';

for (const { what, how = 'exit code 1', lines, kind } of [
  { what: 'a SIGKILL after an unrelated error', how: 'signal SIGKILL', lines: [accepting], kind: 'killed' },
  {
    what: 'a full disk',
    lines: ['2026-12-20 18:45:10.332967 C | mvcc/backend: cannot commit tx (write /d/db: no space left on device)'],
    kind: 'disk-full',
  },
  {
    what: 'a port in use',
    lines: [accepting, json('fatal', 'discovery failed', 'listen tcp 127.0.0.1:41300: bind: address already in use')],
    kind: 'address-in-use',
  },
  {
    what: 'an existing member that has lost its data',
    lines: [json('fatal', 'discovery failed', 'member 79af5d9a696e7d29 has already been bootstrapped')],
    kind: 'lost-data',
  },
  {
    what: 'an exhausted heap',
    how: 'signal SIGABRT',
    lines: [
      json('info', 'ready to serve client requests', ''),
      'FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory',
    ],
    kind: 'no-memory',
  },
  {
    what: 'a Go panic',
    how: 'exit code 2',
    lines: [accepting, 'panic: runtime error: index out of range [3] with length 3', 'goroutine 1 [running]:'],
    kind: 'crashed',
  },
  { what: 'no error in the server log', lines: [json('info', 'ready to serve client requests', '')], kind: undefined },
]) {
  it(`the exit of a server is ${kind === undefined ? 'left unclassified' : `classified as "${kind}"`} given ${what}`, () =>
    expect(endOf(how, lines)?.kind).toBe(kind));
}
