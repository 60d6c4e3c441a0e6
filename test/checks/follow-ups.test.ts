import { describe, expect, it } from 'vitest';
import { catalogue } from '../../src/checks/diagnosis/graph.ts';
import { forOthers } from '../../src/checks/evidence/redaction.ts';
import { planFollowUps } from '../../src/checks/rules/follow-ups/plan.ts';
import type { ClusterEvidence, MemberEvidence } from '../../src/collect/cluster-evidence.ts';
import { found } from '../../src/collect/seen.ts';
import { LogStoryReader } from '../../src/logs/story.ts';
import { judgeCluster } from '../tools/judges.ts';
import { healthy, newMetrics, newStatus, withAll, withDown, withLately } from './cluster-cases.ts';

const mib = 2 ** 20;
const sized = (fileMib: number, usedMib = fileMib): Partial<MemberEvidence> =>
  newStatus({ dbSizeBytes: fileMib * mib, dbSizeInUseBytes: usedMib * mib });
/** Two scrapes, a second apart. */
const scraped = (first: string, second = first): Partial<MemberEvidence> => ({
  scrapes: [first, second].map((text, i) => ({ atMs: i * 1_000, text: `${text}\n` })),
});
const changed = (evidence: ClusterEvidence, ids: readonly string[], change: Partial<MemberEvidence>) => ({
  ...evidence,
  members: evidence.members.map((each) => (ids.includes(each.id) ? { ...each, ...change } : each)),
});
const firstCause = (evidence: ClusterEvidence) => judgeCluster({ followUps: [], ...evidence }).causes[0];

const full = withAll(() => sized(1_900));
const largeHeap = scraped(`go_gc_gomemlimit_bytes 1e9\ngo_memstats_heap_inuse_bytes 0.95e9`);
const leaking = withAll((each) => newMetrics({ use: { ...each.metrics.value!.use, leases: 50_000 } })(each));

describe('the plan of extra reads that a cluster check makes to find a cause', () => {
  const writing = scraped('etcd_mvcc_put_total 0', 'etcd_mvcc_put_total 20');
  it.each<[string, ClusterEvidence, object]>([
    ['is empty for a healthy cluster', healthy, { kinds: [] }],
    ['samples the keys on a follower if the quota is nearly full', full, { kinds: ['contents'], followerId: 'a2' }],
    [
      'samples the write traffic and the keys if the quota is nearly full and writes continue',
      changed(full, ['a1'], writing),
      { kinds: ['traffic', 'contents'] },
    ],
    ['is empty if a nearly full database is mostly free pages', withAll(() => sized(1_900, 200)), { kinds: [] }],
    ['samples the leases if leases leak', leaking, { kinds: ['leases'] }],
    [
      'skips the sample of leaked leases if the leader is near its memory limit',
      changed(leaking, ['a1'], largeHeap),
      { kinds: [], skipped: [{ kind: 'leases', reason: 'no-healthy-leader' }] },
    ],
    [
      'still samples the keys for a nearly full quota if the leader is near its memory limit',
      changed(full, ['a1'], largeHeap),
      { kinds: ['contents'], skipped: [] },
    ],
    [
      'is blocked if a member is down, because the quorum has no spare voter',
      withDown(full, 2),
      { kinds: ['contents'], obstacle: 'no-spare-voter' },
    ],
    [
      'is blocked for a single member, because the quorum has no spare voter',
      { ...full, members: full.members.slice(0, 1) },
      { obstacle: 'no-spare-voter' },
    ],
    [
      'uses the other follower if one follower is near its memory limit',
      changed(full, ['a2'], largeHeap),
      { followerId: 'a3' },
    ],
    [
      'is blocked if both followers are near their memory limit',
      changed(full, ['a2', 'a3'], largeHeap),
      { obstacle: 'memory-pressure' },
    ],
  ])('%s', (_, evidence, plan) => {
    expect(planFollowUps(evidence, { isSwitchedOff: false })).toMatchObject(plan);
  });

  it('sends no extra requests to containers that have resource limits', () => {
    const plan = planFollowUps(full, { isSwitchedOff: false, hasContainerLimits: true });
    expect(plan).toEqual({ kinds: ['contents'], obstacle: 'container-limits' });
  });

  it('still lists the reads that would be useful if follow-ups are switched off', () => {
    expect(planFollowUps(full, { isSwitchedOff: true })).toEqual({ kinds: ['contents'], obstacle: 'switched-off' });
  });
});

describe('the headline for an exceeded quota', () => {
  const sampled = (keys: number, revisions: number, usedMib: number): ClusterEvidence => {
    const prefixes = [{ prefix: '/app/jobs/', isKind: false, keys, revisions, bytes: usedMib * mib }];
    return { ...full, contents: found({ keys, keysSeen: 9, stopped: null, isSample: true, prefixes, largest: null }) };
  };

  it.each([
    [
      'blames live keys, and names their prefix, if they account for the database size',
      sampled(9_000, 9_000, 1_700),
      /live keys fill .* \/app\/jobs\/ /,
    ],
    [
      'blames old revisions, and names their prefix, if they account for the database size',
      sampled(10, 9_000, 1_700),
      /old revisions fill .* \/app\/jobs\/ /,
    ],
    [
      'blames the history of deleted keys, and names no prefix, if the sampled keys are far smaller than the database',
      sampled(9_000, 9_000, 20),
      /^(?!.*\/app).*history of deleted/,
    ],
  ])('%s', (_, evidence, words) => {
    expect(firstCause(evidence)!.words).toMatch(words);
  });
});

describe('the detection of a long-running read', () => {
  const backup = scraped('grpc_server_started_total{grpc_method="Snapshot"} 1');
  const transactions = (first: number, second: number) =>
    scraped(`etcd_mvcc_db_open_read_transactions ${first}`, `etcd_mvcc_db_open_read_transactions ${second}`);

  it.each<[string, Partial<MemberEvidence>, string | undefined]>([
    ['reports a backup from a member whose database has grown', { ...sized(900), ...backup }, 'long-read'],
    ['reports a backup from a member that is near its quota', { ...sized(1_900), ...backup }, 'long-read'],
    [
      'reports an open transaction on a member whose database has grown',
      { ...sized(900), ...transactions(2, 2) },
      'long-read',
    ],
    ['ignores a short transaction', { ...sized(900), ...transactions(2, 1) }, undefined],
    ['ignores an ordinary backup', backup, undefined],
    [
      'reports fragmentation instead for a backup from a fragmented member',
      { ...sized(900, 280), ...backup },
      'fragmentation',
    ],
  ])('%s', (_, change, trouble) => {
    expect(firstCause(changed(healthy, ['a2'], change))?.trouble).toBe(trouble);
  });
});

describe('slow requests in the log', () => {
  const slow = changed(
    { ...healthy, followUps: [] },
    ['a1'],
    scraped('etcd_server_slow_apply_total 0', 'etcd_server_slow_apply_total 30'),
  );
  const causeWith = (fields: object, ts = '2026-05-01T11:59:50.000Z') => {
    const reader = new LogStoryReader();
    const read = reader.file('infra1', Date.parse(healthy.checkedAt));
    const line = JSON.stringify({
      level: 'warn',
      ts,
      caller: 'txn/util.go:93',
      msg: 'apply request took too long',
      took: '200ms',
      ...fields,
    });
    for (let i = 0; i < 20; i++) read(line);
    return judgeCluster(slow, undefined, null, { story: reader.story }).causes[0]!;
  };
  const list = { prefix: 'read-only range ', request: 'key:"/registry/pods/"', response: 'size:40000000' };

  it('are attributed to large reads, whose key prefix is named', () => {
    const cause = causeWith(list);
    expect(cause).toMatchObject({ trouble: 'large-reads', confidence: 'confirmed' });
    expect(cause.words).toContain('/registry/pods');
  });

  it('are not attributed to large reads that ended long ago', () => {
    expect(causeWith(list, '2026-05-01T10:00:00.000Z').trouble).toBe('slow-applies');
  });

  it('are reported with the key prefix of slow writes, but without a cause or a full key', () => {
    const cause = causeWith({ prefix: '', request: 'put:<key:"/app/planted" value_size:9>', response: 'size:5' });
    expect(cause.trouble).toBe('slow-applies');
    expect(cause.words).toMatch(/writes under \/app\/,/);
  });
});

describe('a flood of writes', () => {
  const flooded = (writesPerSec: number, syncMs: number): ClusterEvidence => {
    const slow = changed(
      withLately([[syncMs * 50, 50]]),
      ['a1'],
      scraped('etcd_server_slow_apply_total 0', 'etcd_server_slow_apply_total 30'),
    );
    const row = { prefix: '/app/jobs/', isKind: false, creates: writesPerSec, updates: 0, deletes: 0, bytes: 1e5 };
    return {
      ...slow,
      followUps: [{ kind: 'traffic', reason: 'done', followerId: 'a2', ms: 1_000 }],
      traffic: found({ seconds: 1, askedSeconds: 1, gaps: { behind: 0, rate: 0, lost: 0 }, prefixes: [row], keys: [] }),
    };
  };

  it.each([
    ['explains slow requests', flooded(5_000, 1), 'heavy-writer'],
    ['is not reported for an ordinary load', flooded(200, 1), 'slow-applies'],
    ['does not hide a slow disk', flooded(5_000, 80), 'slow-disk'],
  ])('%s', (_, evidence, trouble) => {
    expect(firstCause(evidence)!.trouble).toBe(trouble);
  });
});

it('the key prefix of leaked leases appears in the headline, but not in a bundle', () => {
  const evidence = {
    ...leaking,
    leaseSample: [{ ttlSeconds: 3_600, attached: { prefix: '/planted/', isKind: false } }],
  };
  expect(firstCause(evidence)!.words).toContain('/planted/');
  expect(JSON.stringify(forOthers({ cluster: evidence, host: null }))).not.toContain('planted');
});

it("a long-running read explains the log's warnings about a slow snapshot", () => {
  expect(catalogue.scopesOf('long-read', 'slow-snapshot-stream')).toEqual(['member']);
});
