/**
 * Tests the diagnosis of a past period from Prometheus data that resembles production, with long scrape intervals and
 * node_exporter. The series are synthetic.
 */
import { describe, expect, it } from 'vitest';
import { type Answer, blockOf } from '../../src/checks/answer.ts';
import { forOthers } from '../../src/checks/evidence/redaction.ts';
import { profiles } from '../../src/checks/profiles.ts';
import type { PeriodEvidence, Values } from '../../src/collect/prometheus/period.ts';
import { judgePeriod } from '../tools/judges.ts';
import { mib, night, type Night, type Sample, start } from './period-night.ts';

type Change = NonNullable<Night['change']>;

const judge = (evidence: PeriodEvidence): Answer => judgePeriod(evidence, profiles.etcd);
const short = (change: Change, more: Night = {}): PeriodEvidence => night({ hours: 2, change, ...more });
const summaryOf = ({ verdict, causes }: Answer): string =>
  [verdict, ...causes.map(({ id, members, confidence }) => `${id} ${members.join()} ${confidence}`)].join(': ');

const isDuring = (minute: number): boolean => minute > 0 && minute <= 4;
/** For four minutes, on cp2 unless `members` says otherwise. */
const incident =
  (sample: Sample, members = [1]): Change =>
  (member, minute) =>
    members.includes(member) && isDuring(minute) && sample;
/** `after` is the process and the node that return. */
const outage =
  (hours: number, sample: Sample = {}, after: Sample = {}, of = 1): Change =>
  (member, minute) =>
    member === of &&
    minute > 0 &&
    (isDuring(minute) ? { up: 0, ...sample } : { startTime: start + (hours - 1) * 3_600 + 245, ...after });

const slowDisk = { fsyncs: 20, fsyncSeconds: 0.9 };
const starved = { scrapeSeconds: 0.9, lateHeartbeats: 2 };
const slowLink = { roundTripSeconds: 0.3 / 15, scrapeSeconds: 0.3 };
const writer = { nodeWrittenBytes: 150 * mib };

it.each([30, 60])('in 12 hours of data scraped every %i s, only the real incident is reported', (scrapeSeconds) => {
  const answer = judge(night({ scrapeSeconds, change: incident({ ...slowDisk, ...writer }) }));
  expect(summaryOf(answer)).toBe('WARNING: other-writers cp2 likely');
  const fromMs = (start + 11 * 3_600) * 1e3;
  expect(blockOf(answer, 'period')!.incidents).toMatchObject([{ fromMs, toMs: fromMs + 240_000 }]);
});

it('the pod that wrote the most bytes is named in the report, but not in a bundle', () => {
  const evidence = short(incident({ ...slowDisk, ...writer }));
  const members = evidence.members.map((member) => {
    const share = (of: number): Values => member.series.nodeWrittenBytes!.map((bytes) => (bytes! / 60) * of);
    return { ...member, writers: { 'logs/shipper': share(0.1), 'ops/backup': share(0.8) } };
  });
  expect(judge({ ...evidence, members }).causes[0]!.words).toContain('The pod ops/backup wrote most of it');
  expect(JSON.stringify(forOthers({ period: { ...evidence, members } }))).not.toContain('ops/');
});

it.each<[string, Change, string]>([
  ['CPU steal', incident({ ...starved, nodeStealSeconds: 2 }), 'cpu-contention cp2 likely'],
  ['CPU saturation', incident({ ...starved, nodeBusySeconds: 4 }), 'cpu-contention cp2 likely'],
  ['memory pressure', incident({ ...starved, nodeMemoryStallSeconds: 0.5 }), 'memory-pressure cp2 likely'],
  ['retransmits', incident({ ...slowLink, nodeRetransmits: 200 }), 'packet-loss cp2 likely'],
  ['a full file system', outage(2, { nodeFreeBytes: 0 }), 'disk-full cp2 likely'],
  ['an OOM kill on the node', outage(2, { nodeOomKills: 1 / 60 }), 'out-of-memory cp2 likely'],
  ['a reboot', outage(2, { nodeUp: 0, bootTime: null }, { bootTime: start + 3_780 }), 'member-down cp2 confirmed'],
  ['a flood of writes', incident({ receivedBytes: 5 * mib }), 'heavy-writer  confirmed'],
  ['a writer on a shared node', incident({ ...slowDisk, ...writer }, [0, 1, 2]), 'other-writers cp1,cp2,cp3 likely'],
  [
    'a defragmentation',
    (member, minute) => member === 1 && minute === 1 && { defragSeconds: 0.4, commitSeconds: 0.5, ...writer },
    'defragmentation cp2 confirmed',
  ],
  [
    'a defragmentation that outlasts a scrape',
    (member, minute) =>
      member === 1 && (minute === 1 ? { up: 0, peerActive: 1 } : minute === 2 && { defragSeconds: 1.2 }),
    'defragmentation cp2 confirmed',
  ],
])('node_exporter metrics reveal %s as the cause of an incident', (_, change, cause) => {
  expect(summaryOf(judge(short(change)))).toBe(`WARNING: ${cause}`);
});

describe('in the diagnosis of a past period, abnormal node_exporter metrics are not reported as a cause', () => {
  const also =
    (change: Change, more: Change): Change =>
    (member, minute) => ({ ...more(member, minute), ...change(member, minute) });

  it.each<[string, Change, string]>([
    ['if the node is always busy', also(incident(slowDisk), () => writer), 'slow-disk cp2 confirmed'],
    [
      'if the busy node belongs to another member',
      also(incident(slowDisk), incident(writer, [2])),
      'slow-disk cp2 confirmed',
    ],
    [
      'if the node was busy only later',
      also(incident(slowDisk), (m, minute) => incident(writer)(m, minute - 5)),
      'slow-disk cp2 confirmed',
    ],
    ["if etcd's load rose too", incident({ ...slowDisk, ...writer, receivedBytes: 5e5 }), 'slow-disk cp2 confirmed'],
    [
      'if the node has OOM kills all night',
      also(outage(2), (_, minute) => ({ nodeOomKills: minute % 5 === 0 ? 1 / 60 : 0 })),
      'member-down cp2 unknown',
    ],
  ])('%s', (_, change, cause) => {
    expect(summaryOf(judge(short(change)))).toBe(`WARNING: ${cause}`);
  });

  it('if etcd had no incident', () => {
    const overloaded = { ...writer, nodeBusySeconds: 4, nodeMemoryStallSeconds: 0.5, nodeFreeBytes: 0 };
    expect(summaryOf(judge(short(incident(overloaded))))).toBe('PASS');
  });

  it('but normal values are used to rule causes out', () => {
    const ruledOut = (sample: Sample): unknown =>
      judge(short(incident(sample))).causes[0]!.ruledOut?.map(({ trouble }) => trouble);
    expect(ruledOut(slowDisk)).toEqual(['memory-pressure', 'other-writers']);
    expect(ruledOut({ ...slowDisk, nodeWrittenBytes: null })).toEqual(['memory-pressure']);
  });
});

it.each([
  ['with packet loss if it has a leader in half of the scrapes', 0.5, 'packet-loss cp2 likely'],
  ['as partitioned if it never has a leader', 0, 'cut-off cp2 confirmed'],
])('a member with TCP retransmits is diagnosed %s', (_, hasLeader, cause) => {
  expect(summaryOf(judge(short(incident({ hasLeader, nodeRetransmits: 200 }))))).toBe(`WARNING: ${cause}`);
});

it('moving the members is advised only if round trips were slow for a long time', () => {
  const remedy = (hours: number): unknown =>
    judge(night({ hours, scrapeSeconds: 15, change: () => ({ roundTripSeconds: 0.09 / 15 }) })).findings.find(
      ({ id }) => id === 'network',
    )!.remedy;
  expect(remedy(1)).toContain('Move the members');
  expect(remedy(1 / 12)).toContain('Check a period of at least an hour');
});

it('the disk of a CPU-starved member is not blamed', () => {
  const { words } = judge(short(incident({ ...starved, ...slowDisk }))).causes[0]!;
  expect(words).toMatch(/starved of CPU.*appeared slow/);
  expect(words).not.toContain('the disk of');
});

it('a period passes if slow scrapes delayed only two heartbeats', () => {
  const change: Change = (member, minute) =>
    member === 1 && isDuring(minute) && { scrapeSeconds: 0.6, lateHeartbeats: minute === 2 ? 2 / 60 : 0 };
  expect(summaryOf(judge(short(change)))).toBe('PASS');
});

describe('the check of a past period from Prometheus data is inconclusive', () => {
  const quiet = short(() => false);

  it.each<[string, PeriodEvidence]>([
    ['with a member that Prometheus does not scrape', { ...quiet, members: quiet.members.slice(1) }],
    ['with a member whose scrapes always fail', short((member) => member === 1 && { up: 0, peerActive: 1 })],
    ['with a failed query', { ...quiet, failedQueries: [{ metric: 'up', error: 'timeout' }] }],
    [
      'without latency metrics',
      { ...quiet, members: quiet.members.map((each) => ({ ...each, series: { hasLeader: each.series.hasLeader! } })) },
    ],
    ['if the data ends early', short((_, minute) => minute > 50 && { up: null, hasLeader: null })],
    ['if its only member stops responding', short((_, minute) => minute > 55 && { up: 0 }, { size: 1 })],
  ])('%s', (_, evidence) => {
    expect(summaryOf(judge(evidence))).toBe('INCONCLUSIVE');
  });
});

it.each<[string, Change, string]>([
  ['nothing', () => false, 'PASS'],
  ['a slow disk', incident(slowDisk, [0]), 'WARNING: slow-disk cp1 confirmed'],
  ['an outage', outage(2, {}, {}, 0), 'WARNING: member-down cp1 unknown'],
])('the diagnosis finds %s in a single-member cluster', (_, change, summary) => {
  expect(summaryOf(judge(short(change, { size: 1 })))).toBe(summary);
});

it.each<[string, Change, string]>([
  ['nothing', () => false, 'PASS'],
  ['late heartbeats', incident({ lateHeartbeats: 3, slowApplies: 5 }), 'WARNING: late-heartbeats cp2 unknown'],
  ['a lost leader', incident({ hasLeader: 0 }, [0, 1, 2]), 'WARNING: no-leader  unknown'],
])('the diagnosis finds %s in the few series that AKS provides', (_, change, summary) => {
  const evidence = short(change);
  const members = evidence.members.map(
    ({ name, series: { hasLeader, databaseBytes, slowApplies, lateHeartbeats } }) => ({
      ...{ name, id: null, peers: {} },
      series: {
        hasLeader: hasLeader!,
        databaseBytes: databaseBytes!,
        slowApplies: slowApplies!,
        lateHeartbeats: lateHeartbeats!,
      },
    }),
  );
  expect(summaryOf(judge({ ...evidence, members }))).toBe(summary);
});

it.each<[string, Change, string]>([
  ['reports a mass deletion', (_, minute) => minute > 0 && { keys: 100 }, 'WARNING: mass-deletion  confirmed'],
  ['ignores the cleanup of temporary keys', incident({ keys: 90_000 }, [0, 1, 2]), 'PASS'],
  ['ignores a key count that briefly drops to 0 on one member', incident({ keys: 0 }), 'PASS'],
  [
    'reports writes whose auth tokens keep being rejected',
    incident({ unauthenticatedWrites: 20 }),
    'WARNING: refused-writes  confirmed',
  ],
  [
    'ignores a single burst of rejected auth tokens',
    (_, minute) => minute === 1 && { unauthenticatedWrites: 20 },
    'PASS',
  ],
  [
    'reports two leaders that both commit as separate clusters',
    incident({ isLeader: 1 }),
    'WARNING: separate-cluster cp1,cp2 confirmed',
  ],
  ['ignores a stalled former leader', incident({ isLeader: 1, commitIndex: 1e6 }), 'PASS'],
])('the diagnosis of a period %s', (_, change, summary) => {
  expect(summaryOf(judge(short(change)))).toBe(summary);
});

it.each([
  ['is reported as down if its peers also fail to send to it', 5, 'FAIL: member-down cp2 unknown'],
  ['makes the check inconclusive if its peers report no send failures', 0, 'INCONCLUSIVE'],
])(
  "with send failures as the only peer metric, as in OpenShift's minimal profile, a member whose scrapes fail %s",
  (_, count, summary) => {
    const evidence = short((member, minute) => member === 1 && minute > 0 && { up: 0 });
    const peerSendFailures = evidence.members[1]!.series.up!.map((up) => (up === 0 ? count : 0));
    const members = evidence.members.map((member) => ({
      ...member,
      peers: member.id === '1' ? {} : { 1: { peerSendFailures } },
    }));
    expect(summaryOf(judge({ ...evidence, members }))).toBe(summary);
  },
);
