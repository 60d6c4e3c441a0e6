/**
 * Diagnoses messages that follow unknown log headers, stack traces, request traces, and errors whose details name the
 * cause. All lines are invented.
 */
import { expect, it } from 'vitest';
import { hasOnlyBareMessages } from '../../src/logs/bare-messages.ts';
import { normalizePaste } from '../../src/logs/pasted-text.ts';
import { LogStoryReader } from '../../src/logs/story.ts';
import type { TroubleId } from '../../src/troubles/table.gen.ts';
import { type LogDocument, toldOf } from '../tools/told.ts';

function judged(text: string): LogDocument {
  const reader = new LogStoryReader();
  normalizePaste(text)
    .split('\n')
    .forEach(reader.file('infra1', Date.UTC(2026, 2, 1)));
  return toldOf(reader.story);
}

const ts = '2026-03-01T10:00:00.000Z';
const json = (level: string, msg: string, more = {}): string =>
  JSON.stringify({ level, ts, caller: 'a/b.go:1', msg, ...more });
const fatal = (error: string): string => `2026-03-01 10:00:00.000001 C | etcdmain: ${error}`;
const slowSync = '[2026-03-01 10:00:01] [node-1] [WARN] sync duration of 4.2s, expected less than 1s';

it.each<[text: string, problem: TroubleId]>([
  [`${slowSync}\n${slowSync}`, 'slow-disk'],
  [`${ts}  warn  wal/wal.go:805  slow fdatasync  {"took": "3.1s"}`, 'standstill-in-sync'],
  [`level=warn ts=${ts} msg="slow fdatasync" took=3.1s`, 'standstill-in-sync'],
  ['Mar  1 10:00:01 a docker[9]: the clock difference against peer bbbbbb is too high [7.2s > 1s]', 'clocks'],
  ['[2026/03/01 10:00:01.000 +00:00] [WARN] [wal.go:712] ["slow fdatasync"] [took=5.2s]', 'standstill-in-sync'],
  [fatal('open wal error: permission denied'), 'data-permission'],
  ['member bbbbbb has already been bootstrapped', 'known-already'],
  ['goroutine 9 [running]:\ngo.etcd.io/bbolt.(*DB).freepages.func2(0xc0)', 'damaged-database'],
  ['go.etcd.io/raft/v3.(*raftLog).commitTo(0xc0, 0x5)', 'lost-data'],
  ['goroutine 1 [running]:\ngithub.com/coreos/bbolt.(*Cursor).search(0xc4)', 'crash'],
  ['2015/03/01 10:00:01 sender: error posting to bbbbbb: dial tcp 10.0.0.2:2380: connection refused', 'peer-down'],
  [fatal('expected IP in URL for binding (http://:2379)'), 'empty-host'],
  [fatal('expected IP in URL for binding (http://${HOST_IP}:2379)'), 'unexpanded-variable'],
  [fatal('open : no such file or directory'), 'empty-path'],
  [fatal('cannot access data directory: mkdir /data: not a directory'), 'wrong-file-type'],
  [fatal('recovering backend from snapshot error: open db: too many open files'), 'open-files'],
  [
    fatal('failed to resolve http://a:2380 to match --initial-cluster=a=http://a:2380 (lookup a: no such host)'),
    'unknown-name',
  ],
])('log diagnosis finds the problem $1 in the pasted text $0', (text, problem) => {
  expect(judged(text).causes[0]?.trouble).toBe(problem);
});

it.each([
  'E0301 10:00:01.000001       1 status.go:71] apiserver received an error: etcdserver: request timed out',
  '{"ts":1772359200000.1,"caller":"a/status.go:71","msg":"failed","err":"etcdserver: request timed out"}',
  json('warn', 'retrying of unary invoker failed', {
    caller: 'clientv3/retry_interceptor.go:62',
    error: 'etcdserver: request timed out',
  }),
  '[talos] service[etcd](Running): Health check failed: context deadline exceeded',
  'goroutine 7 [select]:\ngo.etcd.io/bbolt.(*DB).freepages(0xc0)',
])('log diagnosis is inconclusive, and blames no member, for the pasted text %j', (text) => {
  expect(judged(text)).toMatchObject({ causes: [], exitCode: 4 });
});

it('searches a long file for bare messages only if it has no line in a known log format', () => {
  expect(hasOnlyBareMessages(slowSync)).toBe(true);
  expect(hasOnlyBareMessages(`${slowSync}\n${json('info', 'a')}`)).toBe(false);
});

it("blames the server certificate only if etcd's own gateway is rejected", () => {
  const error = 'tls: failed to verify certificate: x509: certificate specifies an incompatible key usage';
  const rejection = json('warn', 'rejected connection', { 'remote-addr': '127.0.0.1:5000', error });
  const dial = json(
    'warn',
    '[core] grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379", }. Err: remote error: tls: bad certificate',
  );
  expect(judged(`${rejection}\n${dial}`).causes[0]?.words).toMatch(/--cert-file.*127\.0\.0\.1:2379/);
  expect(judged(rejection).causes[0]?.words).not.toContain('--cert-file');
});

it.each([
  ['agreement among raft nodes before linearized reading', /Raft agreement/],
  ['process raft request', /WAL fsync/],
  ['range keys from bolt db', /9,000 keys under "\/registry\/pods"/],
])('log diagnosis explains a slow request trace by its slowest step, "%s"', (step, words) => {
  const detail = '{range_begin:/registry/pods/a; response_count:9000; }';
  const steps = ["trace[1] 'compare'  (duration: 1ms)", `trace[1] '${step}'  (duration: 1.8s)`];
  expect(judged(json('info', 'trace[1] range', { detail, duration: '1.9s', steps })).answer).toMatch(words);
});

it.each([
  json('warn', 'request stats', { 'time spent': '420ms' }),
  json('info', 'aaaaaa snapshot failed, resumed sending replication messages to bbbbbb [next = 5]'),
])('log diagnosis does not report "No problems" for the line %s', (line) => {
  expect(judged(line).answer).not.toContain('No problems');
});
