/** Excerpts as people paste them into bug reports: quoted, wrapped, without a time, without a beginning. Names and addresses are invented. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { readLogs } from '../../src/collect/read-logs.ts';
import { type TroubleId, ways } from '../../src/troubles/table.gen.ts';
import { type LogDocument, toldOf } from '../tools/told.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-pasted-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function judged(lines: readonly string[] | string | Buffer): Promise<LogDocument> {
  const path = join(folder, 'infra1.log');
  writeFileSync(path, Array.isArray(lines) ? lines.join('\n') : (lines as string | Buffer));
  return toldOf(await readLogs([path], () => {}));
}

/** `problem` is the first cause, or null for none. `facts` must appear in the answer. */
type Case = [what: string, lines: readonly string[], problem: TroubleId | null, facts?: RegExp];

async function expectProblem(...[, lines, problem, facts]: Case): Promise<void> {
  const { answer, causes } = await judged(lines);
  expect(causes[0]?.trouble ?? null, answer).toBe(problem);
  if (facts !== undefined) expect(answer).toMatch(facts);
}

const fatal = (error: string, msg = 'discovery failed'): string =>
  JSON.stringify({ level: 'fatal', ts: '2025-03-04T10:00:01.000Z', caller: 'etcdmain/etcd.go:204', msg, error });

describe('log diagnosis explains why etcd did not start', () => {
  it.each<[error: string, problem: TroubleId, facts?: RegExp]>([
    ['listen tcp 10.0.0.5:2380: bind: address already in use', 'port-taken', /port 10\.0\.0\.5:2380/],
    ['listen tcp 10.0.0.5:2380: bind: cannot assign requested address', 'no-such-address', /address 10\.0\.0\.5:2380/],
    ['couldn\'t find local name "infra1" in the initial cluster configuration', 'name-not-listed', /--name infra1/],
    ['member 5c1a0f3d2b4e6f70 has already been bootstrapped', 'known-already'],
    [
      'cluster cannot be downgraded (current version: 3.4.9 is lower than determined cluster version: 3.5).',
      'other-release',
    ],
    [
      'cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs',
      'no-other-member',
    ],
    ['walpb: crc mismatch', 'damaged-log'],
    ['wal: max entry size limit exceeded', 'damaged-log'],
    ["failed to find database snapshot file (snap: snapshot file doesn't exist)", 'snapshot-without-database'],
    ['expected IP in URL for binding (http://etcd-1:2380)', 'name-for-binding'],
  ])('the fatal error "%s" is the problem "%s"', async (error, problem, facts) => {
    const { answer, causes, exitCode } = await judged([fatal(error)]);
    expect(causes[0]?.trouble).toBe(problem);
    if (facts !== undefined) expect(answer).toMatch(facts);
    expect(answer).toContain(error.slice(0, 60)); // as evidence
    expect(exitCode).toBe(1);
  });
});

const zap = (second: number, msg: string, more = {}): string =>
  JSON.stringify({
    level: 'warn',
    ts: `2025-03-04T10:00:${String(second).padStart(2, '0')}.000Z`,
    caller: 'a/b.go:1',
    msg,
    ...more,
  });
const peer = '5c1a0f3d2b4e6f70';

describe('diagnosing a pasted excerpt', () => {
  it.each<Case>([
    [
      'lines quoted with ">"',
      [
        '> $ etcd',
        '> 2021-05-19 19:39:19.537896 C | etcdmain: listen tcp 127.0.0.1:2380: bind: address already in use',
      ],
      'port-taken',
    ],
    [
      'lines with a goreman prefix',
      [
        `13:00:18 etcd2 | 2020-03-01 13:00:18.120001 W | rafthttp: health check for peer ${peer} could not connect: dial tcp 127.0.0.1:12380: i/o timeout`,
      ],
      'peer-cut-off',
      /etcd2 .* member 5c1a0f3d2b4e6f70/,
    ],
    [
      'a line without a host and a level',
      [
        'Sep 27 16:24:56   etcd[32979]: member "a" has previously registered with discovery service token (https://d.example.io/1).',
      ],
      'discovery-used',
    ],
    [
      'a line without a timestamp',
      [
        'etcd[4022]: {"level":"warn","caller":"embed/config_logging.go:169","msg":"rejected connection","remote-addr":"10.0.0.9:42176","error":"tls: first record does not look like a TLS handshake"}',
      ],
      'no-tls',
      /^In these lines .* at 10\.0\.0\.9 /,
    ],
    [
      'a wrapped JSON line',
      [
        '{"level":"fatal","ts":"2025-03-04T10:00:01.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery fai',
        'led","error":"couldn\'t find local name \\"infra1\\" in the initial cluster configuration"}',
      ],
      'name-not-listed',
      /--name infra1/,
    ],
    [
      'a panic alone',
      ['panic: tocommit(2111) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?'],
      'lost-data',
    ],
    [
      'a full quota, not mistaken for a full disk',
      [
        'May 04 10:00:01 a etcd[7]: failed to apply request "put" with response "" took (4µs) to execute, err is etcdserver: no space',
      ],
      'quota',
    ],
    [
      'a certificate file that etcd may not read',
      ['2021-05-04 10:00:01.000001 C | etcdmain: open /etc/etcd/infra1.crt: permission denied'],
      'certificate-file',
    ],
    [
      'a systemd service with a different name',
      ['May 04 10:00:01 a snap.daemon-etcd[7]: panic: freepages: failed to get all reachable pages (page 9: x)'],
      'damaged-database',
    ],
    [
      'a slow disk, ahead of the timeouts that it causes',
      [
        '2021-05-04 10:00:01.000001 W | wal: sync duration of 3.5s, expected less than 1s',
        '2021-05-04 10:09:01.000001 W | wal: sync duration of 2.5s, expected less than 1s',
        '2021-05-04 10:30:01.000001 E | etcdserver: publish error: etcdserver: request timed out',
      ],
      'slow-disk',
      /infra1 .* 3\.5 s/,
    ],
    [
      'a line in backticks, with a host but no time',
      [
        '`node-7 etcd[2443]: rejected connection from "10.0.0.9:45644" (error "remote error: tls: bad certificate", ServerName "")`',
      ],
      'certificate',
      /^In these lines the certificate that node-7 presented /,
    ],
    [
      'a message without any prefix',
      ['`cannot access data directory: open /data/etcd/.touch: permission denied', 'app_etcd_1 exited with code 1'],
      'data-permission',
    ],
    [
      'a follower that lost its leader for a moment',
      [
        `May 04 10:00:01 a etcd[7]: ${peer} became candidate at term 12`,
        `May 04 10:00:01 a etcd[7]: raft.node: ${peer} lost leader 2a0965170762fd09 at term 12`,
        `May 04 10:00:01 a etcd[7]: raft.node: ${peer} elected leader ${peer} at term 12`,
      ],
      'lost-leader',
      /member 2a0965170762fd09, the leader.* at least 1\.5 s/,
    ],
    [
      'brief events that healthy clusters also have',
      [
        `2021-05-04 10:00:01.000001 W | rafthttp: health check for peer ${peer} could not connect: dial tcp 10.0.0.5:2380: connect: connection refused`,
        `2021-05-04 10:00:02.000001 I | rafthttp: peer ${peer} became active`,
        `2021-05-04 10:09:02.000001 W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 237ms, to ${peer})`,
      ],
      null,
      /^infra1 could not reach member 5c1a0f3d2b4e6f70 .* 237 ms.* only if it happens often/,
    ],
    [
      'a clock offset, logged after a peer was briefly unreachable',
      [
        `2021-05-04 10:00:01.000001 W | rafthttp: health check for peer ${peer} could not connect: dial tcp 10.0.0.5:2380: connect: connection refused`,
        `2021-05-04 10:00:02.000001 I | rafthttp: peer ${peer} became active`,
        `2021-05-04 10:00:06.000001 W | rafthttp: the clock difference against peer ${peer} is too high [11.5s > 1s] (prober "ROUND_TRIPPER_SNAPSHOT")`,
      ],
      'clocks',
      /infra1 was 11\.5 s ahead/,
    ],
    [
      'fields that a collector has renamed',
      [
        '{"caller":"a/b.go:1","error":"etcdserver: request timed out","message":"failed to publish local member to cluster through raft","severity":"warning","timestamp":"2025-03-04T10:00:01.000+00:00"}',
      ],
      'timed-out-requests',
      /^At 10:00:01 .*infra1/,
    ],
    [
      'reads that repeatedly wait for ReadIndex',
      [1, 2, 3].map((second) => zap(second, 'waiting for ReadIndex response took too long, retrying')),
      'stuck-reads',
      /infra1/,
    ],
    [
      'a lost leader, ahead of the slow requests that it causes',
      [
        zap(1, `raft.node: ${peer} lost leader 2a0965170762fd09 at term 12`),
        zap(3, 'apply request took too long', { took: '2.1s', error: 'context deadline exceeded' }),
      ],
      'lost-leader',
      /member 2a0965170762fd09, the leader.* no leader/,
    ],
    [
      'repeated pre-votes and nothing else',
      [1, 3].map((second) => zap(second, `${peer} became pre-candidate at term 7`)),
      'no-leader-known',
      /no leader/,
    ],
    [
      'probes that find no leader',
      [1, 11, 21].map((second) => zap(second, 'serving /health false; no leader')),
      'no-majority',
      /infra1/,
    ],
    [
      'a pre-vote and a dropped read in the same second',
      [`${peer} no leader at term 2; dropping index reading msg`, `${peer} became pre-candidate at term 2`].map(
        (msg, i) => zap(1, msg).replace('.000Z', `.0${i}0Z`),
      ),
      'no-leader-known',
    ],
    [
      'lease revocations that time out',
      [1, 2, 3].map((second) => zap(second, 'failed to revoke lease', { error: 'etcdserver: request timed out' })),
      'timed-out-requests',
      /infra1/,
    ],
    [
      'a peer that was briefly down, in the log format of 3.1',
      [
        `2016-12-13 15:10:57.208398 E | rafthttp: failed to read ${peer} on stream Message (unexpected EOF)`,
        `2016-12-13 15:10:59.593660 I | rafthttp: the connection with ${peer} became active`,
        '2016-12-13 15:21:04.108666 I | etcdserver: start to snapshot (applied: 60006, lastsnap: 50005)',
      ],
      'killed-peer',
      /member 5c1a0f3d2b4e6f70 .* back 2\.39 s later/,
    ],
    [
      'a single slow sync, which may be the disk or the process',
      [
        '2021-11-16 14:15:39.543951 I | etcdhttp: /health OK (status code 200)',
        '2021-11-16 14:15:49.961626 W | wal: sync duration of 1.1s, expected less than 1s',
      ],
      'standstill-in-sync',
      /1\.1 s/,
    ],
    [
      'a removed member, in the text log format',
      [
        `2020-12-09 08:29:20.515462 E | rafthttp: streaming request ignored (ID mismatch got 337b0a7af77f96a8 want ${peer})`,
        '2020-12-09 08:29:20.531739 E | etcdserver: the member has been permanently removed from the cluster',
        '2020-12-09 08:29:20.531740 I | etcdserver: the data-dir used by this member must be removed.',
      ],
      'removed-while-away',
      /^At 08:29:20 infra1 /,
    ],
    [
      'a member that a peer mistakes for another member',
      [
        zap(1, 'ignored streaming request; ID mismatch', {
          'local-member-id': peer,
          'remote-peer-id-from': 'a612405042',
        }),
      ],
      'other-member',
      /member a612405042 addressed infra1/,
    ],
    [
      'an unreachable peer, seen only in failed version requests',
      [1, 17].map(
        (second) =>
          `2017-01-17 09:34:${second + 10}.359630 W | etcdserver: failed to reach the peerURL(http://10.0.0.7:2380) of member ${peer} (Get http://10.0.0.7:2380/version: dial tcp 10.0.0.7:2380: getsockopt: connection refused)`,
      ),
      'peer-down',
      /member 5c1a0f3d2b4e6f70.*10\.0\.0\.7:2380/,
    ],
    [
      'too many learners, which prevents etcd 3.6 from starting',
      [fatal('membership: too many learner members in cluster')],
      'reverted-learners',
    ],
    [
      'a start that waits for its database',
      [
        zap(1, 'starting an etcd server'),
        zap(11, 'db file is flocked by another process, or taking too long', { path: '/var/lib/etcd/member/snap/db' }),
      ],
      'data-locked',
      /^At 10:00:11 infra1 did not start: /,
    ],
    ['the alarm CORRUPT', [zap(1, 'alarm raised', { alarm: 'CORRUPT', from: peer })], 'unequal-data'],
    [
      'a member that is repeatedly stopped by a signal',
      [0, 1, 2].flatMap((i) => [
        zap(i, 'starting an etcd server').replace('10:00', `10:0${i}`),
        zap(50 + i, 'received signal; shutting down', { signal: 'terminated' }).replace('10:00', `10:0${i}`),
      ]),
      'stopped',
      /infra1 .* 50 s after each of 3 starts/,
    ],
  ])('names the right cause, if there is one, given %s', expectProblem);

  it('finds an OOM kill in a kernel journal that uses local time', async () => {
    const inJournal = (line: string): string => `Mar 04 11:00:0${/00:0(\d)/.exec(line)![1]!} a etcd[7]: ${line}`;
    const { answer } = await judged([
      inJournal(zap(1, 'starting an etcd server')),
      'Mar 04 11:00:42 a kernel: Out of memory: Killed process 7 (etcd) total-vm:1kB',
      inJournal(zap(9, 'starting an etcd server')).replace('11:00:09', '11:01:09').replace('10:00:09', '10:01:09'),
    ]);
    expect(answer).toMatch(/^At 10:00:42 a was OOM-killed .* restarted 27 s later/);
  });

  it('reports nothing for an election that the restart of another member caused', async () => {
    const [restarted, leader] = ['2a0965170762fd09', '8e9e05c52164694d'];
    const { causes } = await judged([
      zap(1, `raft.node: ${peer} elected leader ${leader} at term 2`),
      zap(20, 'lost TCP streaming connection with remote peer', { 'remote-peer-id': restarted, error: 'EOF' }),
      zap(21, 'peer became active', { 'peer-id': restarted }),
      zap(22, `raft.node: ${peer} lost leader ${leader} at term 3`),
      zap(23, `raft.node: ${peer} elected leader ${restarted} at term 3`),
    ]);
    expect(causes).toEqual([]);
  });

  it('reports nothing for a clean stop soon after the start', async () => {
    const { causes, exitCode } = await judged([
      zap(1, 'starting an etcd server'),
      zap(2, 'ready to serve client requests'),
      zap(50, 'received signal; shutting down', { signal: 'terminated' }),
      zap(51, 'closed etcd server'),
    ]);
    expect([causes, exitCode]).toEqual([[], 0]);
  });

  it('reports nothing for a start that waited for its database and then served', async () => {
    const { causes } = await judged([
      zap(1, 'starting an etcd server'),
      zap(11, 'db file is flocked by another process, or taking too long'),
      zap(14, 'ready to serve client requests'),
    ]);
    expect(causes).toEqual([]);
  });

  it('reports nothing for a corrupt snapshot that etcd skipped', async () => {
    const { causes } = await judged([
      '2021-01-03 04:01:00.100001 E | snap: corrupted snapshot file 0002-0005.snap: crc mismatch',
      '2021-01-03 04:01:01.000001 I | embed: ready to serve client requests',
    ]);
    expect(causes).toEqual([]);
  });
});

it('reports repeated NOSPACE alarms as separate outages, with their total duration', async () => {
  const { answer, outages, exitCode } = await judged(
    [5, 20, 40].flatMap((second) => [
      zap(second, 'alarm raised', { alarm: 'NOSPACE', from: peer }),
      zap(second + 4, 'alarm disarmed', { alarm: 'NOSPACE', from: peer }),
    ]),
  );
  expect(answer).toMatch(/quota 3 times.* 12 s in total/);
  expect(outages.map(({ seconds }) => seconds)).toEqual([4, 4, 4]);
  expect(exitCode).toBe(0);
});

describe('a leader that is deposed in the millisecond of its election', () => {
  const other = '2a0965170762fd09';
  const deposed = [
    zap(10, `raft.node: ${peer} elected leader ${peer} at term 9`),
    zap(10, `raft.node: ${peer} lost leader ${peer} at term 11`),
    zap(14, `raft.node: ${peer} elected leader ${other} at term 14`),
  ];

  it('leaves the cluster without a leader until the next election', async () => {
    const { outages } = await judged([zap(1, `raft.node: ${peer} elected leader ${other} at term 8`), ...deposed]);
    expect(outages.at(-1)).toMatchObject({ from: '2025-03-04T10:00:10.000Z', seconds: 4, isAtLeast: false });
  });

  it('gives only a lower bound for the outage if it is the first leader in the log', async () => {
    const { outages } = await judged([zap(1, 'starting an etcd server', { name: 'infra1' }), ...deposed]);
    expect(outages).toMatchObject([{ seconds: 4, isAtLeast: true }]);
  });
});

it('advises a restore for a corrupt WAL in a single-member cluster, and a replacement in a larger cluster', async () => {
  const leads = `raft.node: ${peer} elected leader ${peer} at term 2`;
  const voters = (ids: string): string => zap(1, `${peer} switched to configuration voters=(${ids})`);
  const damage = fatal('walpb: crc mismatch').replace('00:01', '00:30');
  const [one, three] = [
    await judged([voters('1'), zap(2, leads), zap(9, 'starting an etcd server'), damage]),
    await judged([voters('1 2 3'), zap(2, leads), zap(9, 'starting an etcd server'), damage]),
  ];
  expect(one.remedy).toContain('single-member cluster');
  expect(three.remedy).toContain('bench fix replace');
});

describe('a cluster ID mismatch', () => {
  const ignored = (from: string): string =>
    `${from} m1 etcd[7]: request sent was ignored (cluster ID mismatch: peer[${peer}]=2eecb2, local=7c6b2a)`;

  it("blames no member from a single log, which may be the foreign member's, so that no healthy member is wiped", async () => {
    const { answer, remedy } = await judged([ignored('ar 04 10:00:00'), ignored('Mar 04 10:00:05')]);
    expect(answer).toMatch(/^(At|From) [\d:to ]*10:00:0\d.* a member had a different cluster ID/); // a line that lacks its beginning has no time
    expect(remedy).toContain(ways['find-stranger']);
  });

  it('blames no member if the input is a few log lines that a healthy member could have written', async () => {
    const { answer, remedy } = await judged(
      [1, 2].map(
        (second) => `2017-03-23 21:53:0${second}.780930 E | rafthttp: request cluster ID mismatch (got 50ff want eea1)`,
      ),
    );
    expect(answer).toContain('a member had a different cluster ID');
    expect(remedy).toContain(ways['find-stranger']);
  });
});

it.each([
  ['few-descriptors', zap(1, '80% of file descriptors are used', { used: 900, limit: 1024 }), /LimitNOFILE/],
  [
    'few-descriptors',
    'Jul 02 12:22:32 m1 etcd[668]: 2014/07/02 12:22:32 http: Accept error: accept tcp [::]:2379: too many open files; retrying in 1s',
    /LimitNOFILE/,
  ],
  [
    'no-memory',
    `Jul 02 12:22:31 m1 etcd[6]: became active\nJul 02 12:22:32 m1 kernel: etcd invoked oom-killer: gfp_mask=0x14000c0`,
    /memory/,
  ],
])(
  'log diagnosis reports resource exhaustion as "%s", with a remedy, for the log text %j',
  async (id, line, remedy) => {
    const { causes } = await judged(line);
    expect(causes).toMatchObject([{ id, remedy: expect.stringMatching(remedy) as unknown }]);
  },
);

describe('log diagnosis reads a log that was saved', () => {
  const line = '10月 03 22:42:07 a etcd[7]: listen tcp 10.0.0.5:2380: bind: address already in use';
  const old = (month: number[]): Buffer =>
    Buffer.concat([Buffer.from('10'), Buffer.from(month), Buffer.from(line.slice(3))]);
  it.each([
    ['with no-break spaces', line.replaceAll(' ', '\u00a0')],
    ['with classic Mac OS line endings', `${line}\r${line}\r`],
    ['in a Chinese Windows code page', old([0xd4, 0xc2])],
    ['in a Japanese Windows code page', old([0x8c, 0x8e])],
  ])('%s', async (_, saved) => {
    expect((await judged(saved)).answer).toMatch(/^At 22:42:07 .*port 10\.0\.0\.5:2380 is already in use/);
  });
});

describe('log diagnosis reads JSON log records that are spread over several lines', () => {
  const token = { level: 'info', ts: '2025-03-04T10:00:01.000Z', caller: 'auth/simple_token.go:170' };
  const spread = (object: object): string => JSON.stringify(object).replaceAll(',"', ',\n  "');

  it('and finds no problem for a healthy member', async () => {
    const lines = ['a', 'b'].map((name) => spread({ ...token, msg: 'deleted a simple token', 'user-name': name }));
    expect((await judged(lines)).answer).toMatch(/^No problems found .*2 lines of 1 member/);
  });

  it('as jq prints it', async () => {
    const last = { ...(JSON.parse(fatal('walpb: crc mismatch')) as object), args: ['a', 'b'], count: 2 };
    const { causes } = await judged([JSON.stringify(token, null, 2), JSON.stringify(last, null, 2)]);
    expect(causes).toMatchObject([{ trouble: 'damaged-log' }]);
  });
});

it('reads text whose line breaks were lost and that was then rewrapped at arbitrary spaces', async () => {
  const syncs = [1, 2, 3].map(
    (n) => `2020-03-01 10:0${n}:00.000001 W | wal: sync duration of ${n}.5s, expected less than 1s`,
  );
  const { answer } = await judged(`at term 7${syncs.join('')}`.replace(/(.{1,70}) /g, '$1\n'));
  expect(answer).toMatch(/disk .*3\.5 s/);
});

describe('log diagnosis reads the log format of etcd 2.x', () => {
  it.each([
    [
      '2015/03/01 10:00:00 rafthttp: streaming request ignored (cluster ID mismatch got 1a2b3c4d5e6f want 6f5e4d3c2b1a)',
      'other-cluster',
    ],
    ['2015/03/01 10:00:00 etcd: listen tcp 192.0.2.5:2380: bind: cannot assign requested address', 'no-such-address'],
  ])('the line "%s" is the problem "%s"', async (line, problem) => {
    expect((await judged([line])).causes[0]?.trouble).toBe(problem);
  });
});

describe('without any etcd log line, the output of clients and launchers', () => {
  it.each([
    [
      'the most specific of several errors',
      [
        'kubeadm: etcd at 10.0.0.5:2379: context deadline exceeded',
        'kubeadm: etcdserver: can only promote a learner member which is in sync with leader',
      ],
      /a learner cannot be promoted/,
    ],
    [
      'a connection error of Patroni',
      ['etcd.EtcdConnectionFailed: No more machines in the cluster'],
      /Patroni cannot reach any etcd member/,
    ],
  ])('reveals the cause: %s', async (_, lines, says) => {
    const { answer, exitCode } = await judged(lines);
    expect(answer).toMatch(says);
    expect(exitCode).toBe(4);
  });

  it('is ignored if it is about another server', async () => {
    const { answer } = await judged(['web: connection refused', 'web: context deadline exceeded']);
    expect(answer).toMatch(/^No etcd log lines .* 2 lines/);
  });
});

describe('log diagnosis finds a problem in a short excerpt', () => {
  it.each<Case>([
    [
      'with a truncated line about a rejected connection',
      [
        'etcdmain: rejected connection from "10.0.0.6:40001" (error "tls: x509: certificate has expired or is not yet valid',
      ],
      'certificate-time',
    ],
    ['with a pre-vote that finds no leader', [zap(1, `${peer} became pre-candidate at term 254`)], 'no-leader-known'],
    [
      'of a slow request',
      [zap(1, 'apply request took too long', { took: '1.2s', prefix: 'read-only range ' })],
      'slow-requests',
      /1\.2 s/,
    ],
    [
      'with an aborted start',
      [zap(1, 'failed to get cluster response', { error: 'EOF' }), zap(2, 'closed etcd server')],
      'no-other-member',
      /did not start/,
    ],
    ['with an unreadable database', ['unexpected fault address 0x7f00', 'fatal error: fault'], 'damaged-database'],
  ])('%s', expectProblem);
});

describe('a WAL CRC mismatch is blamed on a known bug in etcd 3.3.21, and otherwise on corruption', () => {
  it.each([
    ['3.3.21', /3\.3\.21 has a bug .*3\.3\.22 fixes it/],
    ['3.3.20', /WAL in member\/wal is corrupt/],
  ])('in a log of etcd %s', async (version, says) => {
    const head = 'Mar 01 10:00:00 infra1 etcd[812]:';
    const { answer } = await judged([`${head} etcd Version: ${version}`, `${head} walpb: crc mismatch`]);
    expect(answer).toMatch(says);
  });
});
