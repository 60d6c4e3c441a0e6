/**
 * Tests `bench check FILE` on invented files. There is one for each kind of false alarm or missed problem that occurred
 * with complete, publicly posted files.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { explain } from '../../../src/checks/advice/explain.ts';
import { documentOf } from '../../../src/checks/evidence/document.ts';
import { judgeEvidence } from '../../../src/checks/evidence/judge.ts';
import { forOthers } from '../../../src/checks/evidence/redaction.ts';
import type { Evidence } from '../../../src/collect/evidence.ts';
import { renderCheck } from '../../../src/report/check-text.ts';
import { collectFrom } from '../../tools/recorded-cases.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-whole-'));
afterAll(() => rmSync(folder, { recursive: true }));

function collect(lines: readonly unknown[], name = 'm1.txt', ...flags: string[]) {
  writeFileSync(join(folder, name), `${lines.flat().join('\n')}\n`);
  return collectFrom(...flags, join(folder, name));
}
const screenOf = (evidence: Evidence) =>
  renderCheck(judgeEvidence(evidence), { width: 100, all: false }).replace(/\s+/g, ' ');

const line = (second: number, level: string, msg: string, fields = {}) =>
  JSON.stringify({ level, ts: new Date(Date.UTC(2026, 4, 4, 8, 0, second)), caller: 'a/b.go:1', msg, ...fields });
const begin = (second: number) =>
  line(second, 'info', 'starting an etcd server', { 'etcd-version': '3.5.30', name: 'm1' });
const ready = (second: number) => line(second, 'info', 'ready to serve client requests');
const idle = (second: number) =>
  Array.from({ length: 40 }, (_, i) => line(second + i * 20, 'info', 'compact tree index'));
const healthy = [begin(0), ready(1), ...idle(2)];
const slow = (second: number, took: string, size = 9) =>
  line(second, 'warn', 'apply request took too long', {
    took,
    prefix: 'read-only range ',
    request: 'key:"/a" ',
    response: `range_response_count:1 size:${size}`,
  });
const plainHttp = (second: number, address: string) =>
  line(second, 'warn', 'rejected connection on peer endpoint', {
    'remote-addr': `${address}:4000`,
    error: 'tls: first record does not look like a TLS handshake',
  });
const klog = (message: string) => `E0504 08:13:00.000000 1 a.go:1] ${message}`;

describe('bench check FILE passes a healthy log, and counts one member,', () => {
  it.each(
    Object.entries({
      'the older container comes second': [
        '==> etcd [b2] <==',
        begin(60),
        ready(61),
        '==> etcd [a1] <==',
        ready(1),
        line(50, 'info', 'received signal; shutting down', { signal: 'terminated' }),
      ],
      'another container logs like etcd': [
        '==> etcd [b2] <==',
        healthy,
        '==> shop [c3] <==',
        line(900, 'fatal', 'no database'),
      ],
      'another service logs like etcd': [
        healthy.map((each) => `etcd-1 | ${each}`),
        `shop-1 | ${line(9, 'error', 'no stock')}`,
      ],
      "Go's HTTP server logs for dockerd": [
        healthy,
        'May 04 08:01:00 h dockerd[9]: 2026/05/04 08:01:00 http: superfluous call',
      ],
      'an error mentions etcd only in a pod name': [
        ready(1),
        klog('"Failed to create" err="pods etcd-m1 already exists"'),
      ],
      'an error mentions etcd only in the names of a manifest and a namespace': [
        ready(1),
        klog('Failed to create "00_etcd-cm.yaml": no "openshift-etcd"'),
      ],
      'an error mentions etcd only in a path': [ready(1), "ls: cannot access '/certs/etcd': No such file or directory"],
      'one watch was compacted': [ready(1), klog('etcdserver: mvcc: required revision has been compacted')],
      'a starting member retried at once': [
        begin(0),
        [1, 1, 1].map((at) => line(at, 'warn', 'failed to publish local member to cluster through raft')),
        line(1, 'info', 'published local member to cluster through raft'),
        ready(1),
      ],
      'one call failed': [healthy, klog('dial tcp 127.0.0.1:2379: connect: connection refused')],
      'someone mistyped a URL long ago': [begin(0), ready(1), plainHttp(2, '10.0.0.9'), idle(3)],
      'one large list was fast': [healthy, slow(800, '170ms', 1_900_000)],
      'one request among small delays took a second': [
        healthy,
        slow(800, '110ms'),
        slow(801, '1.1s'),
        slow(802, '120ms'),
      ],
      'the host was off overnight': [healthy, begin(50_000), ready(50_001)],
    }),
  )('even if %s', async (_, lines) => {
    expect(screenOf(await collect(lines))).toMatch(/^PASS No problems found .* of 1 member\)/);
  });
});

const fatal = (error: string) => line(1, 'fatal', 'discovery failed', { error });
const checkPerf = ['PASS: Throughput is 150 writes/s', 'PASS: Slowest request took 0.2s', 'PASS: Stddev is 0.01s'];
const iostat = (wait: string) => [
  'Device r/s w/s r_await w_await %util',
  `sda 0,0 90,0 0,0 ${wait} 50,0`,
  'sdb 0 0.01 0 900 0',
];

it.each([
  [
    'the specific error that precedes a generic fatal error',
    [
      begin(0),
      line(1, 'error', 'problem loading JWT options', { error: 'open /k.pem: permission denied' }),
      fatal('auth: invalid auth options'),
    ],
    /^FAIL [^.]*cannot load .*permission denied\)\. Impact/,
  ],
  [
    'the last distinct errors before a fatal error',
    [begin(0), ['odd', 'odd', 'odder'].map((error) => line(1, 'error', 'step failed', { error })), fatal('gave up')],
    /Evidence Just before, it logged "step failed: odd" and "step failed: odder"/,
  ],
  [
    'a defragmentation among slow requests',
    [
      healthy,
      slow(790, '200ms'),
      line(816, 'info', 'finished defragmenting directory', { took: '16s' }),
      slow(816, '15s'),
      slow(840, '200ms'),
    ],
    /^WARNING .* defragmentation for 16 s(?!.*not found)/,
  ],
  [
    'the measured value of a second problem without truncating it',
    [healthy, line(800, 'warn', 'slow fdatasync', { took: '2s' }), slow(1800, '9s')],
    /WAL fsync took 2 s \(a paused process or VM has the same effect\)/,
  ],
  [
    'the missing quorum behind a start timeout',
    [0, 100, 200, 300]
      .flatMap((at) => [
        begin(at),
        line(at + 2, 'info', 'a1a1a1a1 became pre-candidate at term 2'),
        line(at + 5, 'warn', 'prober detected unhealthy status', {
          'remote-peer-id': 'b2',
          error: 'dial tcp 10.0.0.2:2380: connect: connection refused',
        }),
      ])
      .slice(0, -2),
    /connection refused at 10.0.0.2:2380\), so m1 had no quorum, and was killed before it was ready/,
  ],
  [
    'the number of addresses whose connections were rejected',
    Array.from({ length: 30 }, (_, i) => plainHttp(i, `${i % 2 ? '192.0.2' : '203.0.113'}.${i}`)),
    /from 30 unrelated/,
  ],
  [
    'several members with the same peer URL',
    [1, 2, 3].map((i) => `${i}00000000000000a, started, m1, http://10.0.0.1:2380, http://10.0.0.1:2379`),
    /^FAIL the member list has 3 members on 1 peer URL/,
  ],
  [
    'a bad compaction retention in Helm values',
    ['replicaCount: 3', 'autoCompactionMode: revision', 'autoCompactionRetention: 1'],
    /keeps 1 revision/,
  ],
  [
    'only a warning for a pod manifest with the YAML 1.1 boolean True',
    [
      'apiVersion: v1',
      'kind: Pod',
      'metadata: { name: etcd }',
      'spec:',
      '  hostNetwork: True',
      '  containers:',
      '  - { name: etcd, image: etcd, command: [etcd, --listen-client-urls=http://10.0.0.1:2379, --advertise-client-urls=http://10.0.0.1:2379] }',
    ],
    /^WARNING/,
  ],
  [
    'the fatal error of a program that embeds etcd',
    ['[INFO] [etcd.go:1] ["starting an etcd server"]', '[FATAL] [main.go:1] ["bad licence"]'].map(
      (each) => `[2026/05/04 08:00:00.000 +08:00] ${each}`,
    ),
    /^FAIL At 08:00:00 .*bad licence/,
  ],
])('bench check FILE reports %s', async (_, lines, expected) => {
  expect(screenOf(await collect(lines))).toMatch(expected);
});

it.each([
  [
    'a passing etcdctl check perf gets PASS',
    checkPerf,
    /^PASS .* 150 writes\/s, slowest request 200 ms .* bench run capacity /,
  ],
  [
    'etcdctl check perf with errors and too low a throughput gets FAIL',
    [
      '$ etcdctl check perf --load=l',
      'FAIL: ERROR(etcdserver: request timed out) -> 7',
      'FAIL: Throughput too low: 900 writes/s',
    ],
    /^FAIL .* 900 of 8,000 writes\/s, 7 errors .* bench run l /,
  ],
  [
    'etcdctl check perf with too slow a request gets FAIL',
    checkPerf.with(1, 'Slowest request took too long: 0.9s'),
    /^FAIL .* 900 ms \(limit 500 ms\).* bench run s /,
  ],
  [
    'the etcd benchmark tool gets PASS with its read rate',
    ['benchmark --clients=50 range a', ' Stddev: 0.1 secs.', ' Requests/sec: 1200.4', ' 99% in 0.0500 secs.'],
    /^PASS .* 1,200 reads\/s .* 50 ms; .* bench run range-max --clients 50 /,
  ],
  [
    'fio with a p99 fsync of 5 ms gets PASS',
    ['fio-3.28', 'sync percentiles (usec):', '| 99.00th=[ 5000]'],
    /^PASS .* 5 ms, and the limit is 10 ms .* bench run s /,
  ],
  [
    'etcdctl check perf that is truncated gets INCONCLUSIVE',
    checkPerf.slice(0, 1),
    /^INCONCLUSIVE etcdctl check perf was cut off/,
  ],
  [
    'iostat whose last sample shows 1.5 ms writes gets INCONCLUSIVE',
    [...iostat('40,0'), ...iostat('1,5')],
    /^INCONCLUSIVE writes to sda took 1.5 ms/,
  ],
  ['fio without results gets INCONCLUSIVE', ['fio-3.1'], /^INCONCLUSIVE the fio output has no/],
  ['iostat with 1.5 ms writes gets INCONCLUSIVE', iostat('1,5'), /^INCONCLUSIVE writes to sda took 1.5 ms/],
  [
    'iostat without a write latency gets INCONCLUSIVE',
    iostat('0,0'),
    /^INCONCLUSIVE iostat shows no write latency on sda/,
  ],
  ['iostat with 40 ms writes gets WARNING', iostat('40,0'), /^WARNING writes to sda took 40 ms .* bench run s /],
])('saved output of %s, also when it is read from a bundle', async (_, lines, expected) => {
  const evidence = await collect(lines);
  for (const each of [evidence, forOthers(evidence)]) expect(screenOf(each)).toMatch(expected);
});

it('only the code blocks of a Markdown document are read', async () => {
  const lines = ['You may see "Error: etcdserver: mvcc: database space exceeded".', '```', checkPerf, '```'];
  expect(screenOf(await collect(lines, 'ARCHITECTURE.md'))).toMatch(/^PASS etcdctl check perf/);
});

it.each([
  ['"database space exceeded" means a full quota', 'Error: etcdserver: mvcc: database space exceeded', 'quota', 1],
  [
    '"connection refused" means that nothing listens',
    klog('dial tcp 10.0.0.1:2379: connect: connection refused'),
    'no-listener',
    4,
  ],
  [
    '"tls: bad certificate" means a rejected client certificate',
    klog('10.0.0.1:2379: remote error: tls: bad certificate'),
    'client-certificate-rejected',
    1,
  ],
  [
    '"open wal error: permission denied" means wrong permissions on the data',
    fatal('open wal error: open /d/0.wal: permission denied'),
    'data-permission',
    1,
  ],
  [
    '"failed to update storage version" is harmless',
    line(1, 'error', 'failed to update storage version', {
      error: 'cannot detect storage schema version: missing confstate information',
    }),
    null,
    0,
  ],
])('bench check FILE, bench check --log and bench explain agree that %s', async (_, message, problem, exitCode) => {
  const [asFile, asLog] = [await collect([message]), await collect([message], 'm1.txt', '--log')];
  for (const answer of [judgeEvidence(asFile), judgeEvidence(asLog)])
    expect([answer.causes[0]?.trouble ?? null, answer.exitCode]).toEqual([problem, exitCode]);
  expect(explain(message).trouble).toBe(problem);
  expect(documentOf(asLog, judgeEvidence(asLog))).toHaveProperty('timeline');
});
