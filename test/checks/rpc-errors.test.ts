/** Findings from the error counters in two scrapes of infra1. */
import { describe, expect, it } from 'vitest';
import { checkDocument } from '../../src/checks/check-verdict.ts';
import type { ClusterEvidence, MemberEvidence } from '../../src/collect/cluster-evidence.ts';
import { isConnected } from '../../src/collect/metrics-digest.ts';
import { found } from '../../src/collect/seen.ts';
import { serviceOf } from '../../src/collect/service-counts.ts';
import { parseExposition } from '../../src/metrics/exposition.ts';
import { judgeCluster } from '../tools/judges.ts';
import { healthy, newMetrics, service as usualService, withDown, withMember } from './cluster-cases.ts';

/** A series, with its values in the first and the second scrape. */
type Series = readonly [name: string, before: number, after: number];

const labelsOf = (method: string): string =>
  `grpc_method="${method}",grpc_type="${['Watch', 'LeaseKeepAlive'].includes(method) ? 'bidi_stream' : 'unary'}"`;
const handled = (method: string, code: string, count: number, before = 0): Series => [
  `grpc_server_handled_total{grpc_code="${code}",${labelsOf(method)}}`,
  before,
  before + count,
];
const started = (method: string, count: number): Series => [
  `grpc_server_started_total{${labelsOf(method)}}`,
  count,
  count,
];
const textOf = (series: readonly Series[], at: 1 | 2): string =>
  series.map((each) => `${each[0]} ${each[at]}\n`).join('');

function clusterWith(series: readonly Series[], change: Partial<MemberEvidence> = {}): ClusterEvidence {
  const scrapes = ([1, 2] as const).map((at) => ({ atMs: at * 1_000, text: textOf(series, at) }));
  return withMember(0, () => ({ scrapes, ...change }));
}

const causesOf = (evidence: ClusterEvidence): readonly string[] =>
  checkDocument(judgeCluster(evidence)).causes.map(({ id, trouble }) => `${id} ${trouble}`);

describe("the check of a member's request metrics names a specific cause", () => {
  it.each<readonly [string, readonly Series[], string]>([
    ['reads of compacted revisions', [handled('Range', 'OutOfRange', 8)], 'compacted-revision'],
    [
      'reads of compacted revisions among many successful reads',
      [handled('Range', 'OutOfRange', 40), handled('Range', 'OK', 4_000)],
      'compacted-revision',
    ],
    ['revokes of expired leases', [handled('LeaseRevoke', 'NotFound', 6)], 'lease-gone'],
    ['a slow client with a wrong password', [handled('Authenticate', 'InvalidArgument', 1, 300)], 'login-refused'],
    ['denied reads', [handled('Range', 'PermissionDenied', 9)], 'permission-denied'],
    ['an expired token on a stream', [handled('LeaseKeepAlive', 'Unauthenticated', 9)], 'old-token'],
    ['reads without credentials', [handled('Range', 'InvalidArgument', 9)], 'rejected-requests'],
  ])('for %s', (_, series, trouble) => {
    expect(causesOf(clusterWith(series))).toEqual([`rejected-requests ${trouble}`]);
  });

  it('for a long-running defragmentation', () => {
    const series: readonly Series[] = [['etcd_disk_defrag_inflight', 1, 1], started('Range', 50)];
    expect(causesOf(clusterWith(series))).toEqual(['failing-requests defragmentation']);
  });
});

describe("the check of a member's request metrics reports a symptom with an unknown cause", () => {
  it.each<readonly [string, readonly Series[], string]>([
    ['timeouts', [handled('Txn', 'Unavailable', 6), handled('Txn', 'OK', 60)], 'failing-requests'],
    ['clients that give up', [handled('Range', 'Canceled', 10), handled('Range', 'OK', 10)], 'failing-requests'],
    ['hanging calls', [started('Put', 110), handled('Put', 'OK', 2, 100)], 'failing-requests'],
    ['pending proposals', [['etcd_server_proposals_pending', 7, 9]], 'failing-requests'],
    ['failed proposals', [['etcd_server_proposals_failed_total', 3, 12]], 'failing-requests'],
    ['failed ReadIndex requests', [['etcd_server_read_indexes_failed_total', 0, 3]], 'failing-requests'],
    ['a failed health probe', [['etcd_server_health_failures', 4, 5]], 'failing-requests'],
    [
      'a failed readiness probe',
      [['etcd_server_healthchecks_total{name="linearizable_read",status="error",type="readyz"}', 4, 5]],
      'failing-requests',
    ],
    ['dropped Raft messages', [['etcd_network_peer_sent_failures_total{To="a2"}', 0, 30]], 'peer-errors'],
    ['a failed snapshot', [['etcd_network_snapshot_receive_failures{From="a3"}', 1, 2]], 'peer-errors'],
  ])('for %s', (_, series, id) => {
    const { causes } = checkDocument(judgeCluster(clusterWith(series)));
    expect(causes).toMatchObject([{ id, confidence: 'unknown' }]);
  });

  it('and that symptom is not reported separately if a member is down', () => {
    const series = [
      handled('Txn', 'Unavailable', 60),
      ['etcd_network_peer_sent_failures_total{To="a3"}', 0, 30] as const,
    ];
    expect(causesOf(withDown(clusterWith(series), 2))).toEqual(causesOf(withDown(healthy, 2)));
  });
});

describe("the check of a member's request metrics reports no problem", () => {
  it.each<readonly [string, readonly Series[]]>([
    ['streams that end', [handled('Watch', 'Unavailable', 90), handled('LeaseKeepAlive', 'Canceled', 90)]],
    ['open streams and held locks', [started('Watch', 500), started('Lock', 20), handled('Lock', 'Canceled', 9)]],
    ['a few expired list tokens', [handled('Range', 'OutOfRange', 6, 900), handled('Range', 'OK', 200, 90_000)]],
    ['a compaction of an already compacted revision', [handled('Compact', 'OutOfRange', 1, 500)]],
    ['etcdctl endpoint health without permission', [handled('Range', 'PermissionDenied', 3, 9_000)]],
    ['credentials while authentication is off', [handled('Authenticate', 'FailedPrecondition', 30)]],
    ["the check's own calls", [handled('Status', 'PermissionDenied', 12, 400)]],
    ['failures that have stopped', [handled('Authenticate', 'InvalidArgument', 0, 900)]],
    ['rejected writes, which a separate check judges', [handled('Put', 'NotFound', 30)]],
    [
      'a proposal queue that makes progress',
      [
        started('Put', 900),
        handled('Put', 'OK', 5_000, 100),
        ['etcd_server_proposals_pending', 800, 800],
        ['etcd_server_proposals_applied_total', 100, 5_100],
      ],
    ],
    ['messages to a removed member', [['etcd_network_peer_sent_failures_total{To="ff"}', 0, 30]]],
    ['a restart between the scrapes', [['process_start_time_seconds', 100, 900], started('Put', 900)]],
  ])('for %s', (_, series) => {
    expect(causesOf(clusterWith(series))).toEqual([]);
  });

  it("for the check's own rejected reads, if it has no credentials", () => {
    const read = { outcome: 'answered', ms: 1, why: 'etcdserver: user name is empty' } as const;
    const reads = found({ linearizable: read, serializable: read });
    expect(causesOf(clusterWith([handled('Range', 'InvalidArgument', 12)], { reads }))).toEqual([]);
  });
});

describe('when the gRPC counters miss the requests of a listener', () => {
  const blind: readonly Series[] = [
    ['etcd_server_client_requests_total{type="unary"}', 900, 950],
    started('Range', 10),
    handled('Range', 'OK', 0, 10),
  ];
  const service = serviceOf([parseExposition(textOf(blind, 2))]);
  const blindWith = (series: readonly Series[]): ClusterEvidence => {
    const evidence = clusterWith([...blind, ...series]);
    const members = evidence.members.map((each) => ({ ...each, metrics: found({ ...each.metrics.value!, service }) }));
    return { ...evidence, members };
  };

  it('the checks for rejected requests are skipped, not passed', () => {
    const { findings } = checkDocument(judgeCluster(blindWith([])));
    expect(findings.filter(({ id }) => id === 'refusals' || id === 'rejected-requests')).toMatchObject([
      { status: 'skip' },
      { status: 'skip' },
    ]);
  });

  it('writes that fail when they are applied are still reported', () => {
    const failed: Series = ['etcd_server_apply_duration_seconds_count{op="Put",success="false"}', 0, 40];
    expect(causesOf(blindWith([failed]))).toEqual(['rejected-requests rejected-requests']);
  });
});

it.each([
  ['disconnected if etcd_network_active_peers is 0', 0, false],
  ['connected if etcd_network_active_peers is 1', 1, true],
  ['connected if etcd_network_active_peers is 2', 2, true],
])('a peer counts as %s', (_, value, expected) => {
  expect(isConnected(parseExposition(`etcd_network_active_peers{Remote="a2"} ${value}\n`), 'a2')).toBe(expected);
});

it('logins are skipped, not passed, where the gRPC counters miss requests', () => {
  const { findings } = judgeCluster(withMember(0, newMetrics({ service: { ...usualService, uncounted: 900 } })));
  expect(findings.find(({ id }) => id === 'logins')!.status).toBe('skip');
});

it.each([
  ['reported as missing compaction if none has succeeded', 0, ['history-kept no-compaction']],
  ['not reported if another compaction has succeeded', 1, []],
])('compactions that fail with PermissionDenied are %s', (_, accepted, causes) => {
  const series = [handled('Compact', 'PermissionDenied', 0, 12), handled('Compact', 'OK', 0, accepted)];
  const later = { ...healthy.members[0]!.later!, revision: 900_000 };
  expect(causesOf(clusterWith(series, { later }))).toEqual(causes);
});

describe('in a 6 s sample of the metrics', () => {
  /** Each series moves evenly from its first value to its second. */
  const sampled = (series: readonly Series[]): ClusterEvidence => {
    const errorSample = Array.from({ length: 13 }, (_, i) => ({
      atMs: i * 500,
      text: series.map(([name, from, to]) => `${name} ${Math.floor(from + ((to - from) * i) / 12)}\n`).join(''),
    }));
    return clusterWith([], { errorSample });
  };
  const sent = (method: string, count: number): Series => [`grpc_server_msg_sent_total{${labelsOf(method)}}`, 0, count];
  const watches = (closed: number, responses: number) => [
    handled('Watch', 'Canceled', closed),
    sent('Watch', responses),
  ];
  const watchers = (from: number, to: number): Series => ['etcd_debugging_mvcc_watcher_total', from, to];
  const events = (count: number): Series => ['etcd_debugging_mvcc_events_total', 0, count];
  const users: Series = ['etcd_debugging_auth_revision', 8, 8];

  it.each<readonly [string, readonly Series[], string | null]>([
    [
      'reports watches of compacted revisions next to a busy watch',
      [...watches(6, 112), events(100), watchers(1, 1)],
      'compacted-revision',
    ],
    ['reports denied watches next to an open watch', [...watches(30, 30), users, watchers(1, 1)], 'rejected-requests'],
    ['ignores short watches if authentication is off', watches(30, 30), null],
    ['ignores short watches that a scrape shows as open', [...watches(30, 30), users, watchers(0, 3)], null],
    ['ignores short watches that each get an event', [...watches(30, 60), users, events(30)], null],
    ['ignores the progress notifications of an API server', [...watches(6, 80), watchers(60, 60)], null],
    [
      'ignores the denied reads of etcdctl endpoint health',
      [handled('Range', 'PermissionDenied', 6), handled('Alarm', 'OK', 6)],
      null,
    ],
  ])('the check %s', (_, series, trouble) => {
    expect(causesOf(sampled(series))).toEqual(trouble === null ? [] : [`rejected-requests ${trouble}`]);
  });
});

it.each([
  ['999 slow applies since startup add no note to the cluster report', 999, 0],
  ['60,000 slow applies since startup add one note to the cluster report', 60_000, 1],
])('%s', (_, count, notes) => {
  const verdict = judgeCluster(clusterWith([['etcd_server_slow_apply_total', count, count]]));
  expect(verdict.notes).toHaveLength(judgeCluster(healthy).notes.length + notes);
});
