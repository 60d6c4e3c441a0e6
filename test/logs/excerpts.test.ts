/** When quorum is lost, the diagnosis starts with the cause. A short excerpt of a log is never called healthy. */
import { expect, it } from 'vitest';
import { Logs } from '../../src/checks/rules/log-clues.ts';
import { type LogStory, LogStoryReader } from '../../src/logs/story.ts';
import { judgeLogs } from '../tools/judges.ts';
import { toldOf } from '../tools/told.ts';

const startMs = Date.UTC(2026, 2, 1, 10);
const at = (second: number): string => new Date(startMs + second * 1e3).toISOString();
const line = (second: number, level: string, msg: string, more = {}): string =>
  JSON.stringify({ level, ts: at(second), caller: 'a/b.go:1', msg, ...more });

function storyOf(...lines: readonly string[]): LogStory {
  const reader = new LogStoryReader();
  lines.forEach(reader.file('infra1', startMs));
  return reader.story;
}
const headline = (...lines: readonly string[]): string | undefined => toldOf(storyOf(...lines)).causes[0]?.words;

const campaign = (logTerm: number): readonly string[] => [
  line(0, 'info', 'aaaaaa became candidate at term 50'),
  line(0, 'info', 'aaaaaa received MsgVoteResp from aaaaaa at term 50'),
  line(0, 'info', `aaaaaa [logterm: ${logTerm}, index: 9] sent MsgVote request to bbbbbb at term 50`),
];
const probe = (peer: string, error: string): string =>
  line(1, 'warn', 'prober detected unhealthy status', { 'remote-peer-id': peer, error });

it.each([
  ['dial tcp: lookup HOST on 10.0.0.10:53: no such host', /:00 the hostnames b and c of .* do not resolve/],
  ['dial tcp HOST:2380: i/o timeout', /:00 a firewall or the network drops peer traffic to b:2380 and c:2380/],
  ['dial tcp HOST:2380: connect: connection refused', /are not running.* refused at b:2380 and c:2380/],
])(
  'the diagnosis of a log excerpt starts with the network cause if connections to all peers fail with "%s"',
  (error, words) => {
    const probes = ['b', 'c'].map((host) => probe(host.repeat(6), error.replace('HOST', host)));
    expect(headline(...campaign(49), ...probes)).toMatch(words);
  },
);

it('infers a lost quorum from a term far above the log term, unless a peer answers', () => {
  expect(headline(...campaign(7))).toMatch(/member bbbbbb is down or unreachable \(43 election terms/);
  expect(headline(...campaign(49))).toMatch(/Cause not found/);
  const denial = line(0, 'info', 'aaaaaa received MsgVoteResp rejection from bbbbbb at term 50');
  expect(headline(...campaign(7), denial)).toMatch(/Cause not found/);
});

it('reports a failed dial in an excerpt, unless the peer came back', () => {
  const error = 'failed to dial bbbbbb on stream Message (dial tcp 10.0.0.2:2380: i/o timeout)';
  const loss = line(0, 'warn', 'peer became inactive (message send to peer failed)', { 'peer-id': 'bbbbbb', error });
  expect(headline(loss)).toMatch(/could not reach member bbbbbb.*firewall.*10\.0\.0\.2:2380/);
  expect(headline(loss, line(1, 'info', 'peer became active', { 'peer-id': 'bbbbbb' }))).toBeUndefined();
});

it('blames the disk for a late heartbeat during a slow fsync', () => {
  const late = 'failed to send out heartbeat on time (exceeded the 100ms timeout for 2.9s)';
  const lines = [line(5, 'warn', 'slow fdatasync', { took: '3.1s' }), line(5, 'warn', late)];
  expect(headline(...lines)).toMatch(/the disk of infra1 stalled: .* 3\.1 s/);
});

it.each([
  ['waiting for ReadIndex response took too long, retrying', {}],
  ['apply request took too long', { took: '150ms' }],
  ['A tick missed to fire. Node blocks too long!', {}],
  ['finished scheduled compaction', { took: '48s' }],
  ['lost TCP streaming connection with remote peer', { 'remote-peer-id': 'bbbbbb', error: 'read tcp: i/o timeout' }],
])(
  'log diagnosis explains the single warning "%s" instead of reporting no problems, and still exits with code 0',
  (message, fields) => {
    const { meaning, exitCode } = judgeLogs(storyOf(line(0, 'warn', message, fields)));
    expect(meaning).not.toMatch(/No problems found/);
    expect(exitCode).toBe(0);
  },
);

it.each([
  ['an ongoing flood of warnings', 'warn', 400, 0, 1],
  ['a current unknown error', 'error', 1, 0, 1],
  ['no isolated warning', 'warn', 1, 0, 0],
  ['no flood of warnings that has ended', 'warn', 400, 600, 0],
])('the check of a live cluster quotes %s from its logs', (_, level, count, ageSeconds, quotes) => {
  const { members } = storyOf(...Array.from({ length: count }, (_, i) => line(i, level, 'failed to frob')));
  expect(new Logs(members, {}, at(count + ageSeconds)).unexplained()).toHaveLength(quotes);
});
