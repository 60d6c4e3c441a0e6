/** The diagnosis of saved etcdctl output and scrapes, from parsed records. */
import { describe, expect, it } from 'vitest';
import type { Answer } from '../../src/checks/answer.ts';
import { checkDocument } from '../../src/checks/check-verdict.ts';
import { profiles } from '../../src/checks/profiles.ts';
import { LogStoryReader } from '../../src/logs/story.ts';
import type { EtcdctlRecord, StatusRecord } from '../../src/outputs/etcdctl/records.ts';
import { parseScrapes } from '../../src/outputs/scrapes.ts';
import { judgeSavedFiles } from '../tools/judges.ts';

const ids = ['', '8211f1d0f64f3269', '91bc3c398fb3c146', 'fd422379fda50e48'];
const url = (n: number): string => `https://10.0.0.${n}:2379`;
const listed = (n: number, name = `cp${n}`): EtcdctlRecord => ({
  ...{ kind: 'member', list: 0, id: ids[n]!, isRounded: false, name, isLearner: false },
  ...{ peerUrls: [`https://10.0.0.${n}:2380`], clientUrls: name === '' ? [] : [url(n), `unixs://10.0.0.${n}:0`] },
});
const list = [1, 2, 3].map((n) => listed(n));
const status = (n: number, changes: Partial<StatusRecord> = {}): EtcdctlRecord => ({
  ...{ kind: 'status', endpoint: url(n), id: ids[n]!, isRounded: false, clusterId: null, version: '3.5.21' },
  ...{ dbSizeBytes: 20e6, dbSizeInUseBytes: null, quotaBytes: null, isLeader: n === 1, leaderId: null },
  ...{ isLearner: false, term: 4, index: 50_000 + 40 * n, appliedIndex: 50_000 + 40 * n, revision: null, errors: [] },
  ...changes,
});
const statuses = (changes: Partial<StatusRecord> = {}): EtcdctlRecord[] => [1, 2, 3].map((n) => status(n, changes));
const failed = (n: number, error = 'context deadline exceeded'): EtcdctlRecord => {
  return { kind: 'failure', command: 'status', endpoint: url(n), error };
};
const health = (endpoint: string, error: string | null): EtcdctlRecord => {
  return { kind: 'health', endpoint, isHealthy: error === null, tookMs: 5, error };
};
const hash = (n: number, value: number, revision: number | null): EtcdctlRecord => {
  return { kind: 'hash', endpoint: url(n), id: null, hash: value, revision, compactRevision: null };
};
const noSpace: EtcdctlRecord = { kind: 'alarms', alarms: [{ memberId: ids[2]!, name: 'NOSPACE' }] };
const leaderless = { isLeader: false, errors: ['etcdserver: no leader'] };

function judge(records: readonly EtcdctlRecord[], { metrics = '', log = '' } = {}): Answer {
  const reader = new LogStoryReader();
  log.split('\n').forEach(reader.file('etcd.log', 0));
  const inFile = <Item>(items: readonly Item[]) => items.map((item) => ({ ...item, file: 0 }));
  const saved = {
    ...{ collectedAt: null, collectors: [], ignoredFiles: 0, pods: [], hosts: [], clientErrors: [] },
    files: [{ path: 'paste.txt', uses: [], problem: null, node: null, modifiedMs: null }],
    etcdctl: inFile(records),
    scrapes: inFile(parseScrapes(metrics).items),
  };
  return judgeSavedFiles({ checkedAt: '2026-12-01T00:00:00Z', saved, story: reader.story }, profiles.etcd);
}

/** The verdict, with the problem and the members of the first cause. */
function summary(answer: Answer): string {
  const { verdict, causes, findings } = checkDocument(answer);
  expect(findings.filter((finding) => finding.status === 'error' || finding.commands.length > 0)).toEqual([]);
  const [first] = causes;
  return [verdict, first?.reasons?.[0]?.id ?? first?.trouble ?? [], first?.members ?? []].flat().join(' ');
}

describe('the diagnosis of saved etcdctl output', () => {
  it.each<[string, readonly EtcdctlRecord[], string]>([
    ['a healthy cluster', [...list, ...statuses()], 'PASS'],
    [
      "a cluster with OpenShift's placeholder URLs",
      [...list, ...statuses(), health('unixs://10.0.0.1:0', 'timeout')],
      'PASS',
    ],
    ['a cluster with members whose status was not requested', [...list, status(2)], 'PASS'],
    ['followers, printed without an errors column,', [2, 3].map((n) => status(n, { errors: null })), 'INCONCLUSIVE'],
    ['a member list alone', list, 'INCONCLUSIVE'],
    [
      'members whose ids were rounded',
      [...list, status(1), status(2, { id: '91bc3c398fb3c000', isRounded: true }), status(3)],
      'PASS',
    ],
    ['members whose addresses were masked', statuses({ endpoint: 'x.x.x.x:2379' }), 'PASS'],
    ['a cluster with a dead member', [...list, status(1), failed(2), status(3)], 'FAIL member-down cp2'],
    ['a dead member, without a member list,', [status(1), failed(2), status(3)], 'FAIL member-down 10.0.0.2:2379'],
    [
      'a cluster with two dead members',
      [...list, status(1, leaderless), failed(2), failed(3)],
      'FAIL member-down cp2 cp3',
    ],
    [
      'a cluster with a TLS error at one member',
      [...list, status(1), failed(2, 'tls: bad certificate'), status(3)],
      'WARNING client-certificate-rejected',
    ],
    [
      'a member with an expired certificate behind a timeout',
      [
        ...list,
        status(1),
        failed(
          2,
          'context deadline exceeded: authentication handshake failed: tls: failed to verify certificate: x509: certificate has expired or is not yet valid',
        ),
        status(3),
      ],
      'FAIL certificate-time',
    ],
    ['requests that all timed out', [failed(1), failed(2), failed(3)], 'INCONCLUSIVE no-answer'],
    ['a cluster with a partitioned member', [...list, status(1), status(2, leaderless), status(3)], 'FAIL cut-off cp2'],
    ['a cluster without a leader', statuses(leaderless), 'FAIL no-leader'],
    ['a NOSPACE alarm alone', [noSpace], 'FAIL quota'],
    ['a NOSPACE alarm and failed health checks', [noSpace, ...statuses(), health(url(1), 'timeout')], 'FAIL quota'],
    ['a health check that reports a NOSPACE alarm', [health(url(1), 'Active Alarm(s): NOSPACE')], 'FAIL quota'],
    [
      'a NOSPACE alarm although the database is below the quota',
      [...list, noSpace, ...statuses({ quotaBytes: 2 ** 31 })],
      'FAIL alarm-left',
    ],
    ['two leaders in one term', [status(1), status(2, { isLeader: true })], 'FAIL other-cluster'],
    ['two leaders, one term apart,', [status(1), status(2, { isLeader: true, term: 5 })], 'WARNING other-cluster'],
    ['two leaders, many terms apart,', [status(1), status(2, { isLeader: true, term: 9 })], 'FAIL other-cluster'],
    [
      'two leaders, many entries apart,',
      [status(1, { index: 90 }), status(2, { isLeader: true, term: 5 })],
      'FAIL other-cluster',
    ],
    ['followers of two leaders', [status(2, { leaderId: 'a' }), status(3, { leaderId: 'b' })], 'FAIL other-cluster'],
    ['a member whose Raft term is far ahead', [...list, ...statuses(), status(3, { term: 70 })], 'WARNING cut-off cp3'],
    [
      'revisions that differ no more than the Raft index explains',
      [1, 2, 3].map((n) => status(n, { revision: 30 * n })),
      'PASS',
    ],
    [
      'revisions that differ more than the Raft index explains',
      [...list, ...statuses({ revision: 9 }), status(3, { revision: 900 })],
      'FAIL unequal-data cp3',
    ],
    [
      'different revisions at the same applied index',
      [
        ...list,
        ...statuses({ appliedIndex: 50_100, revision: 900 }),
        status(2, { appliedIndex: 50_100, revision: 700 }),
      ],
      'FAIL unequal-data cp2',
    ],
    [
      'revisions that differ by one at the same applied index',
      [
        ...list,
        ...statuses({ appliedIndex: 50_100, revision: 900 }),
        status(2, { appliedIndex: 50_100, revision: 899 }),
      ],
      'WARNING unequal-data cp2',
    ],
    [
      'members with two cluster ids',
      [status(1, { clusterId: 'a' }), status(2, { clusterId: 'b' })],
      'FAIL other-cluster',
    ],
    [
      'a member that lags far behind',
      [...list, ...statuses(), status(3, { appliedIndex: 7 })],
      'WARNING member-behind cp3',
    ],
    [
      'a cluster with an unstarted member',
      [listed(1), listed(2), listed(3, ''), status(1), status(2)],
      'FAIL never-started 10.0.0.3:2380',
    ],
    ['a cluster with a learner', [status(1), status(2, { isLearner: true })], 'WARNING learner-left 10.0.0.2:2379'],
    ['different hashes at unknown revisions', [...statuses(), hash(1, 1, null), hash(2, 2, null)], 'PASS'],
    [
      'different hashes at the same revision',
      [...list, hash(1, 1, 9), hash(2, 2, 9), hash(3, 1, 9)],
      'FAIL unequal-data cp2',
    ],
  ])('of %s gives the verdict and cause $2', (_, records, expected) => {
    expect(summary(judge(records))).toBe(expected);
  });
});

describe("next to saved etcdctl output, a member's log with a fatal error", () => {
  const log = '2026-03-01 10:00:00.000001 C | etcdmain: listen tcp 0.0.0.0:443: bind: permission denied';

  it.each<[string, readonly EtcdctlRecord[], RegExp]>([
    ['explains a dead member', [...list, status(1), failed(2), status(3)], /^FAIL port-permission cp2$/],
    ['is a failure by itself', [], /^FAIL port-permission/],
    ['is reported ahead of failed requests', [failed(1)], /^FAIL port-permission/],
    ['is a failure for a member whose status was not requested', [status(1)], /^FAIL port-permission/],
    ['is resolved if all members are healthy', [...list, ...statuses()], /^PASS$/],
  ])('%s', (_, records, expected) => {
    expect(summary(judge(records, { log }))).toMatch(expected);
  });
});

describe('the diagnosis of saved /metrics scrapes', () => {
  const fsync = (fast: number, slow: number): string =>
    [
      'process_start_time_seconds 1.7e+09',
      'etcd_server_has_leader 1',
      'etcd_server_is_learner 0',
      ...Object.entries({ '0.002': fast, '0.128': fast, '0.256': fast + slow, '+Inf': fast + slow }).map(
        ([le, count]) => `etcd_disk_wal_fsync_duration_seconds_bucket{le="${le}"} ${count}`,
      ),
      `etcd_disk_wal_fsync_duration_seconds_sum ${fast * 0.001 + slow * 0.2}\n`,
    ].join('\n');

  const distantPeer = [
    'bucket{To="a",le="0.1"} 0',
    'bucket{To="a",le="0.2"} 9',
    'bucket{To="a",le="+Inf"} 9',
    'sum{To="a"} 1.5',
    'count{To="a"} 9',
  ]
    .map((sample) => `etcd_network_peer_round_trip_time_seconds_${sample}`)
    .join('\n');

  it.each([
    ['a fast disk', fsync(5_000, 0), 'PASS'],
    ['a disk that was slow since the start', fsync(5_000, 500), 'WARNING slow-disk etcd'],
    ['a disk that was slow between two scrapes', fsync(1e6, 0) + fsync(1e6, 50), 'WARNING slow-disk etcd'],
    ['a disk that has recovered', fsync(5_000, 500) + fsync(6_000, 500), 'PASS'],
    ['distant peers', distantPeer, 'WARNING far-apart'],
    ['no leader, in a quoted excerpt,', '> etcd_server_has_leader 0\r\n', 'FAIL no-leader'],
    ['a count of leader changes without an uptime', 'etcd_server_leader_changes_seen_total 40', 'INCONCLUSIVE'],
    [
      'a nearly full quota',
      'etcd_mvcc_db_total_size_in_bytes 9e8\netcd_server_quota_backend_bytes 1e9',
      'WARNING quota-near',
    ],
  ])('that show %s gives the verdict and cause $2', (_, metrics, expected) => {
    expect(summary(judge([], { metrics }))).toBe(expected);
  });

  it('reads the time from the output of date, and leaves other lines to other parsers', () => {
    expect(
      parseScrapes('2026-03-01T10:00:00Z\n# HELP etcd_server_is_learner\netcd_server_is_learner 0\netcd_x{a="'),
    ).toEqual({
      items: [{ atMs: Date.parse('2026-03-01T10:00:00Z'), text: 'etcd_server_is_learner 0' }],
      rest: '2026-03-01T10:00:00Z\netcd_x{a="',
    });
  });
});

describe('a corrupt member whose log says that it is the only voter', () => {
  const log = [
    { level: 'info', msg: `${ids[3]} switched to configuration voters=(${BigInt(`0x${ids[3]}`)})` },
    { level: 'fatal', msg: 'discovery failed', error: 'walpb: crc mismatch' },
  ]
    .map((line) => JSON.stringify({ ...line, ts: '2026-11-30T23:59:00.000Z', caller: 'etcdmain/etcd.go:1' }))
    .join('\n');

  it.each([
    ['is to be replaced if saved statuses show a quorum', [...list, status(1), status(2), failed(3)], true],
    [
      'is to be replaced if saved health checks show a quorum',
      [...list, health(url(1), null), health(url(2), null), health(url(3), 'connection refused')],
      true,
    ],
    [
      'is not to be replaced if saved statuses show no quorum',
      [...list, status(1, leaderless), failed(2), failed(3)],
      false,
    ],
  ])('gets no advice to restore, and %s', (_, records, hasQuorum) => {
    const [reason] = judge(records, { log }).causes.flatMap(({ reasons = [] }) => reasons);
    expect(reason!.remedy).not.toContain('fix restore');
    expect(reason!.remedy!.includes('fix replace')).toBe(hasQuorum);
  });
});

it('the Raft index of etcd 3.3 is not shown as the applied index', () => {
  const shown = (changes: Partial<StatusRecord>): string => JSON.stringify(judge(statuses(changes)).blocks);
  expect(shown({})).toContain('50,040');
  expect(shown({ appliedIndex: null })).not.toContain('50,040');
});
