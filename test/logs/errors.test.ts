/** The innermost error identifies the problem, whichever message wraps it, and no notable line is silently ignored. */
import { expect, it } from 'vitest';
import { normalizePaste } from '../../src/logs/pasted-text.ts';
import { LogStoryReader } from '../../src/logs/story.ts';
import { type LogDocument, toldOf } from '../tools/told.ts';

const startMs = Date.UTC(2026, 2, 1, 10);
const line = (second: number, level: string, msg: string, more = {}): string =>
  JSON.stringify({ level, ts: new Date(startMs + second * 1e3).toISOString(), caller: 'a/b.go:1', msg, ...more });
const times = (count: number, make: (i: number) => string): string[] =>
  Array.from({ length: count }, (_, i) => make(i));

function told(...lines: readonly string[]): LogDocument {
  const reader = new LogStoryReader();
  normalizePaste(lines.join('\n')).split('\n').forEach(reader.file('infra1', startMs));
  return toldOf(reader.story);
}

interface Start {
  readonly data?: { readonly index: number; readonly revision: number };
  readonly term?: number;
  readonly id?: string;
  readonly leader?: string;
  readonly fields?: object;
}

/** A start that gets a leader and serves. Without `data`, it bootstraps. */
function start(second: number, { data, term = 2, id = 'aaaaaa', leader = id, fields }: Start = {}): readonly string[] {
  const ids = { 'local-member-id': id, 'cluster-id': 'c1c1c1' };
  return [
    line(second, 'info', 'starting an etcd server', { 'etcd-version': '3.6.4', name: 'infra1', ...fields }),
    line(second, 'info', `${data ? 're' : ''}starting local member`, { ...ids, 'commit-index': data?.index }),
    line(second, 'info', 'kvstore restored', { 'current-rev': data?.revision ?? 1 }),
    ...(leader === id ? [line(second + 0.1, 'info', `${id} became leader at term ${term}`)] : []),
    line(second + 0.1, 'info', `raft.node: ${id} elected leader ${leader} at term ${term}`),
    line(second + 0.2, 'info', 'ready to serve client requests'),
  ];
}
const stop = (second: number, signal = 'interrupt'): string =>
  line(second, 'info', 'received signal; shutting down', { signal });
/** The beginning of a log that is too long to be an excerpt. */
const healthy = [...start(0), ...times(100, () => line(1, 'info', 'saved snapshot'))];

it.each([
  ['write /var/lib/etcd/member/snap/x: no space left on device', 'disk-full'],
  ['open /var/lib/etcd/member/snap/x: read-only file system', 'read-only-disk'],
  ['open /var/lib/etcd/member/snap/x: permission denied', 'data-permission'],
  ['dial tcp: lookup infra2 on 10.0.0.10:53: no such host', 'unknown-name'],
  ['dial tcp: lookup infra2 on 10.0.0.10:53: dial udp 10.0.0.10:53: socket: too many open files', 'open-files'],
  ['proxyconnect tcp: dial tcp 10.0.0.1:3128: connect: connection refused', 'peer-proxy'],
  ['proxyconnect tcp: x509: certificate signed by unknown authority', 'certificate-ca'],
  ['rpc error: code = ResourceExhausted desc = grpc: message too large (4316856106 bytes)', 'huge-response'],
])('the logged error "%s" is diagnosed as "%s", even inside an unknown or a harmless message', (error, trouble) => {
  for (const message of ['failed to frob', 'failed to revoke lease'])
    expect(told(...healthy, line(5, 'warn', message, { error })).causes).toMatchObject([{ trouble }]);
});

it('log diagnosis fails the check for a repeated error in a full log, but not for a single one', () => {
  const failure = (i: number): string => line(5 + i, 'warn', 'failed to frob', { error: 'input/output error' });
  expect(told(...healthy, failure(0)).exitCode).toBe(0);
  expect(told(...healthy, ...times(3, failure)).exitCode).toBe(1);
});

it('log diagnosis does not blame DNS for the reverse lookup of a rejected caller', () => {
  const error = 'tls: "10.0.0.9" does not match any of DNSNames ["a"] (lookup 9.0.0.10.in-addr.arpa.: no such host)';
  expect(told(...healthy, line(5, 'warn', 'rejected connection', { error })).causes).toEqual([]);
});

it('log diagnosis quotes a harmless message only if it floods the log', () => {
  const warning = (i: number): string => line(5 + i, 'warn', 'failed to lock file', { error: 'frob is busy' });
  expect(told(...healthy, ...times(5, warning)).answer).toMatch(/^No problems found/);
  expect(told(...healthy, ...times(600, warning)).answer).toMatch(
    /^infra1 .* 600 times, about once a second .*frob is busy/,
  );
});

it('log diagnosis treats the canceled watches of a busy cluster as routine', () => {
  const canceled = (i: number): string =>
    line(5 + i, 'warn', 'failed to send watch response to gRPC stream', { error: 'context canceled' });
  expect(told(...healthy, ...times(600, canceled)).answer).toMatch(/^No problems found/);
});

it.each([
  ['client', 'a client at 10.0.0.6'],
  ['peer', 'a peer at 10.0.0.6'],
])('log diagnosis says whose certificate expired on the %s port, and when', (port, who) => {
  const error =
    'x509: certificate has expired or is not yet valid: current time 2026-03-01T10:00:00Z is after 2026-02-27T08:00:00Z';
  const { answer } = told(
    line(0, 'warn', `rejected connection on ${port} endpoint`, { 'remote-addr': '10.0.0.6:4011', error }),
  );
  expect(answer).toContain(who);
  expect(answer).toContain('expired on 2026-02-27');
});

const old = { index: 900, revision: 800 };

for (const { what, later, found } of [
  { what: 'a restart', later: start(200, { data: old, term: 4 }), found: [] },
  { what: 'a replacement', later: start(200, { id: 'bbbbbb', leader: 'cccccc', term: 3 }), found: [] },
  { what: 'a lost data directory', later: start(200), found: [{ trouble: 'restarted-empty', holds: true }] },
  {
    what: 'a lost data directory and a new member ID',
    later: start(200, { id: 'bbbbbb' }),
    found: [{ trouble: 'restarted-empty', holds: true }],
  },
  {
    what: 'a lost data directory and another restart',
    later: [...start(200), stop(210), ...start(220, { data: { index: 9, revision: 4 }, term: 3 })],
    found: [{ trouble: 'restarted-empty', holds: true }],
  },
  {
    what: 'a lost data directory whose old data is back',
    later: [...start(200), stop(210), ...start(220, { data: old, term: 4 })],
    found: [{ trouble: 'restarted-empty', holds: false }],
  },
  {
    what: 'an older backup',
    later: start(200, { data: { index: 1, revision: 500 } }),
    found: [{ trouble: 'revision-fall', holds: false }],
  },
])
  it(`log diagnosis compares a member's successive starts, and reports ${found.length > 0 ? 'lost data' : 'no problem'} after ${what}`, () => {
    expect(told(...start(0, { data: old, term: 3 }), stop(100), ...later).causes).toMatchObject(found);
  });

const voters = (second: number, ids: string): string =>
  line(second, 'info', `aaaaaa switched to configuration voters=(${ids})`);
const alone = start(0, { data: old, term: 3 });

it.each([
  { what: 'was the only voter', lines: [...alone, voters(1, '1')], hasLeft: false },
  { what: 'had three voters', lines: [...alone, voters(1, '1 2 3')], hasLeft: true },
  { what: 'followed another leader', lines: start(0, { data: old, term: 3, leader: 'cccccc' }), hasLeft: true },
  { what: 'was the last voter left', lines: [...alone, voters(1, '1 2'), voters(2, '1')], hasLeft: false },
  { what: 'restarts with empty peers', lines: [...alone, voters(1, '1 2 3')], after: '1 2 3', hasLeft: false },
])(
  'a member that restarted without its data is advised to restore only as a last resort, because peers may have the data: the member $what',
  ({ lines, after = '1', hasLeft }) => {
    const { causes } = told(...lines, stop(100), ...start(200).toSpliced(2, 0, voters(200, after)));
    expect(causes).toMatchObject([
      {
        trouble: 'restarted-empty',
        remedy: expect.stringMatching(/check that the other members.*fix replace.*Only if.*fix restore/) as string,
      },
    ]);
    expect(causes[0]!.words.includes('left its cluster')).toBe(hasLeft);
    expect(causes[0]!.remedy!.includes('there is no other member')).toBe(!hasLeft);
  },
);

it.each([
  ['start operation timed out. Terminating.', true],
  ["State 'stop-sigterm' timed out. Killing.", false],
])(
  'log diagnosis decides whether the systemd message "%s" means that the start of etcd timed out: %s',
  (message, isStart) => {
    const journal = [message, "Failed with result 'timeout'."].map(
      (each) => `Mar 01 10:01:30 h systemd[1]: etcd.service: ${each}`,
    );
    for (const lines of [journal, [...start(0), ...journal]])
      expect(JSON.stringify(told(...lines)).includes('start timeout')).toBe(isStart);
  },
);

it('log diagnosis names the flag that changed before a problem began', () => {
  const { answer } = told(
    ...start(0, { fields: { 'quota-backend-bytes': 8e9 } }),
    stop(100),
    ...start(110, { data: old, term: 3, fields: { 'quota-backend-bytes': 2e9 } }),
    line(112, 'warn', 'alarm raised', { alarm: 'NOSPACE' }),
  );
  expect(answer).toContain('--quota-backend-bytes changed from 8000000000 to 2000000000');
});

it.each([
  [[300, 600, 900, 1200], true],
  [[300, 400, 900, 1200], false],
])(
  'log diagnosis suspects a scheduled job only if slow fsyncs are periodic (at the seconds %j: %s)',
  (seconds, isRegular) => {
    const { answer } = told(...healthy, ...seconds.map((at) => line(at, 'warn', 'slow fdatasync', { took: '2s' })));
    expect(answer.includes('scheduled job')).toBe(isRegular);
  },
);

it.each([
  [[5, 5, 5], ['stopped']],
  [[4, 15, 9], []],
])(
  'log diagnosis reports repeated SIGTERMs only after equal uptimes, as from a liveness probe: uptimes of %j seconds give the problems %j',
  (uptimes, troubles) => {
    const lives = uptimes.flatMap((up, i) => [
      ...start(i * 30, { data: old, term: 3 + i }),
      stop(i * 30 + up, 'terminated'),
    ]);
    expect(told(...lives).causes.map(({ trouble }) => trouble)).toEqual(troubles);
  },
);

it.each([
  ['go.etcd.io/etcd/server/v3/lease.(*lessor).frob(0x0)', 'crash'],
  ['go.etcd.io/bbolt.(*freelist).read(0xc000, 0x7f)', 'damaged-database'],
])('a panic with only the stack frame %s is diagnosed as "%s"', (frame, trouble) => {
  const panic = 'panic: runtime error: index out of range [7] with length 2';
  expect(told(panic, '', 'goroutine 1 [running]:', frame).causes).toMatchObject([{ trouble }]);
});

it('log diagnosis reads a JSON array of log records, even if it is truncated', () => {
  const records = [line(0, 'warn', 'request cluster ID mismatch'), line(1, 'info', 'a } in a string')];
  const array = JSON.stringify(
    records.map((each) => JSON.parse(each) as unknown),
    null,
    2,
  );
  for (const text of [array, array.slice(0, -20)])
    expect(told(text).causes).toMatchObject([{ trouble: 'other-cluster' }]);
});

it.each([
  ['crypto/rsa: verification error', ['token-signature']],
  ['token signature is invalid: crypto/ecdsa: verification error', ['token-signature']],
  ['Token is expired', ['old-token']],
  ['token contains an invalid number of segments', []],
])('the logged JWT error "%s" is diagnosed as the problems %j', (error, troubles) => {
  const { causes } = told(line(0, 'warn', 'failed to parse a JWT token', { error }));
  expect(causes.map(({ trouble }) => trouble)).toEqual(troubles);
});

it("log diagnosis does not report a client's panic as a crash of etcd", () => {
  const [cause] = told(line(0, 'info', 'saved snapshot'), 'panic: etcdserver: mvcc: database space exceeded').causes;
  expect(cause).toMatchObject({ trouble: 'quota', words: expect.not.stringMatching(/crashed|come back/) as string });
});

const raft = (second: number, words: string): string => line(second, 'info', words);
const compaction = (second: number): string => line(second, 'info', 'finished scheduled compaction', { took: '9ms' });
const slowSync = (second: number): string => line(second, 'warn', 'slow fdatasync', { took: '2s' });
const stepDown = (second: number): readonly string[] => [
  raft(second, 'aaaaaa stepped down to follower since quorum is not active'),
  raft(second, 'raft.node: aaaaaa lost leader aaaaaa at term 2'),
];
const elected = (second: number): string => raft(second, 'raft.node: aaaaaa elected leader bbbbbb at term 3');
const dialTimeout = { 'remote-peer-id': 'bbbbbb', error: 'dial tcp 10.0.0.2:2380: i/o timeout' };

it.each([
  { when: 'without network errors', before: [], after: [], first: 'lost-leader' },
  {
    when: 'with dial timeouts',
    before: [],
    after: [line(1_003, 'warn', 'prober detected unhealthy status', dialTimeout)],
    first: 'cut-off',
  },
  { when: 'after a slow fsync', before: [slowSync(999)], after: [], first: 'standstill-in-sync' },
  { when: 'between distant slow fsyncs', before: [slowSync(100)], after: [slowSync(2_000)], first: 'lost-leader' },
])('log diagnosis names the problem $first first for a leader that steps down $when', ({ before, after, first }) => {
  const lines = [...before, ...stepDown(1_000), elected(1_005), ...after, compaction(3_000)];
  const timeOf = (each: string): number => Date.parse((JSON.parse(each) as { ts: string }).ts);
  expect(told(...healthy, ...lines.sort((a, b) => timeOf(a) - timeOf(b))).causes[0]!.trouble).toBe(first);
});

it('log diagnosis reports no outage across a compaction, because a compaction is a successful write', () => {
  const { outages } = told(...healthy, ...stepDown(100), compaction(400), elected(9_000));
  expect(Math.max(...outages.map(({ seconds }) => seconds))).toBeLessThan(3);
});

it('log diagnosis reports the connections of port scanners as a single warning', () => {
  const error = (i: number) =>
    i % 2 ? "tls: client didn't provide a certificate" : 'tls: first record does not look like a TLS handshake';
  const scans = times(8, (i) =>
    line(100 * (i + 1), 'warn', 'rejected connection', {
      'remote-addr': `${i % 2 ? '203.0.113' : '198.51.100'}.${i + 1}:4000`,
      error: error(i),
    }),
  );
  expect(told(...healthy, ...scans).causes).toMatchObject([{ trouble: 'scanned-port', holds: false }]);
});
