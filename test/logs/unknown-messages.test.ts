/**
 * The diagnosis says "No problems found" only for members that served requests, and whose warnings are all recognized.
 */
import { expect, it } from 'vitest';
import { type LogDocument, toldOf } from '../tools/told.ts';
import { LogStoryReader } from '../../src/logs/story.ts';
import { troubles } from '../../src/troubles/table.gen.ts';

const line = (second: number, level: string, msg: string, more = {}): string =>
  JSON.stringify({ level, ts: `2026-12-20T18:45:${second + 10}.000Z`, caller: 'a/b.go:1', msg, ...more });
const start = line(0, 'info', 'starting an etcd server', { 'etcd-version': '3.7.1', name: 'infra1' });
const ready = line(1, 'info', 'ready to serve client requests');
const frob = (second: number): string => line(second, 'warn', 'failed to frob', { error: `no frob ${second}` });

function told(...lines: readonly string[]): LogDocument {
  const reader = new LogStoryReader();
  const take = reader.file('infra1', 0);
  for (const each of lines) take(each);
  return toldOf(reader.story);
}

it.each([
  { what: 'a single message', lines: [frob(2)], says: /unrecognized warning \(failed to frob: no frob 2\)\./ },
  {
    what: 'a repeated message',
    lines: [frob(2), frob(3), frob(4)],
    says: /unrecognized warning 3 times \(failed to frob: /,
  },
  {
    what: 'several messages, with the error first',
    lines: [frob(2), frob(3), line(4, 'error', 'frobbed 17 in vain'), line(5, 'warn', 'odd')],
    says: /unrecognized error \(frobbed 17 in vain\)\. 2 more kinds/,
  },
  {
    what: 'a message in the text format of 3.4',
    lines: ['2026-12-20 18:45:20.000000 W | etcdserver: failed to frob 12 (no frob)'],
    says: /unrecognized warning \(failed to frob 12 \(no frob\)\)\./,
  },
])(
  'log diagnosis quotes warnings that it does not recognize, and still exits with code 0, given $what',
  ({ lines, says }) => {
    const { answer, exitCode, causes } = told(start, ready, ...lines);
    expect({ exitCode, causes }).toEqual({ exitCode: 0, causes: [] });
    expect(answer).toMatch(/^infra1 logged an unrecognized .* Nothing else in the etcd log /);
    expect(answer).toMatch(says);
  },
);

it('log diagnosis recognizes the warnings that a healthy etcd logs', () => {
  const lines = [
    line(2, 'warn', 'simple token is not cryptographically signed'),
    line(3, 'warn', 'failed to find remote peer in cluster'),
    line(4, 'error', 'setting up serving from embedded etcd failed.', { error: 'http: Server closed' }),
  ];
  expect(told(start, ready, ...lines).answer).toMatch(/^No problems found/);
});

it('log diagnosis reports that a member never became ready', () => {
  expect(told(start, line(9, 'info', 'opened backend db')).answer).toMatch(
    /infra1 ends before it was ready, 9 s after/,
  );
  const stopped = line(9, 'info', 'received signal; shutting down', { signal: 'terminated' });
  expect(told(start, stopped).answer).toMatch(/^At 18:45:19 infra1 was stopped by .* 9 s after startup/);
});

it('log diagnosis reports what a startup is waiting for, unless the startup then continued', () => {
  const sign = line(2, 'warn', 'failed to resolve URL Host', { error: 'lookup infra2.example.com: no such host' });
  expect(told(start, sign)).toMatchObject({
    exitCode: 1,
    causes: [{ id: 'start', trouble: 'unknown-name', member: 'infra1' }],
    answer: expect.stringMatching(/stuck in startup: the hostname infra2\.example\.com /) as string,
  });
  expect(told(start, sign, line(3, 'info', 'ready to serve client requests')).answer).toMatch(/^No problems found/);
});

it("log diagnosis reports a member's warning with advice, and does not fail the check for it", () => {
  const quota = line(2, 'warn', 'quota exceeds the maximum value', { 'quota-size-bytes': 2e10 });
  expect(told(start, ready, quota)).toMatchObject({
    exitCode: 0,
    causes: [{ id: 'large-quota', member: 'infra1', holds: false }],
    answer: `At 18:45:12 infra1 warned: ${troubles['large-quota'].told}.`,
    remedy: troubles['large-quota'].remedy,
  });
});
