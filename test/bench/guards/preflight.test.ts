import { describe, expect, it } from 'vitest';
import { Failure } from '../../../src/base/failure.ts';
import {
  boundOf,
  checkGuards,
  checkParent,
  type Guards,
  leaderPlace,
  preflight,
  productionOwner,
  roundPrefix,
  stateOfMembers,
} from '../../../src/bench/guards/preflight.ts';
import { isUnbounded, plannedBytes } from '../../../src/bench/plan/planned-bytes.ts';
import type { MixEntry } from '../../../src/bench/workload/mix-schema.ts';
import type { Arrival, Phase, Workload } from '../../../src/bench/workload/workload.ts';
import { FakeCluster } from '../../tools/fake-cluster.ts';

const closed: Arrival = { model: 'closed' };
const open = (fromPerSec: number, toPerSec = fromPerSec): Arrival => ({
  model: 'open',
  spacing: 'constant',
  fromPerSec,
  toPerSec,
});
const put: MixEntry = { op: 'put', weight: 1 };
const range: MixEntry = { op: 'range', weight: 1, serializable: false, limit: 0, span: 'key' };

function phase(fields: Partial<Phase>): Phase {
  return { name: 'p', warmUp: false, arrival: open(100), durationMs: 10_000, count: null, mix: [put], ...fields };
}

function workload(phases: readonly Phase[], preload = 0): Workload {
  return {
    name: 'w',
    description: '',
    clients: 1,
    connections: 1,
    spread: 'all',
    requestTimeoutMs: 5_000,
    seed: 1,
    keys: { sizeBytes: { kind: 'fixed', bytes: 256 }, count: null, order: 'uniform', zipfTheta: 0.99 },
    values: { kind: 'uniform', minBytes: 10, maxBytes: 1_000 },
    preload,
    phases,
    events: [],
    thresholds: {},
  };
}

const guards = (fields: Partial<Guards> = {}): Guards => ({
  workload: workload([phase({})]),
  parent: null,
  maxBytes: null,
  disposable: false,
  ...fields,
});

async function refusal(
  asked: Promise<unknown> | (() => unknown),
): Promise<{ code: string; exitCode: number; line: string }> {
  try {
    await (typeof asked === 'function' ? asked() : asked);
  } catch (thrown) {
    if (thrown instanceof Failure) return { code: thrown.code, exitCode: thrown.exitCode, line: thrown.line };
    throw thrown;
  }
  throw new Error('was not refused');
}

describe('the estimate of the bytes that a workload writes', () => {
  // 20 bytes of prefix, keys of 256, values of at most 1,000: two revisions fit into a page, and ten tombstones.
  const perPut = 2_068 + 414;
  for (const { what, phases, puts } of [
    { what: 'the rate multiplied by the duration', phases: [phase({})], puts: 1_000 },
    { what: 'the mean rate if the rate ramps up', phases: [phase({ arrival: open(0, 200) })], puts: 1_000 },
    { what: 'the request count, if that is lower than rate times duration', phases: [phase({ count: 7 })], puts: 7 },
    {
      what: 'the request count of a closed loop',
      phases: [phase({ arrival: closed, durationMs: null, count: 500 })],
      puts: 500,
    },
    {
      what: 'the share of puts in the operation mix',
      phases: [phase({ mix: [put, { ...range, weight: 3 }] })],
      puts: 250,
    },
    { what: 'every put of a transaction', phases: [phase({ mix: [{ op: 'txn', weight: 1, puts: 3 }] })], puts: 3_000 },
    { what: 'zero puts for a read-only workload', phases: [phase({ arrival: closed, mix: [range] })], puts: 0 },
    { what: 'all phases, including the warm-up', phases: [phase({}), phase({ warmUp: true })], puts: 2_000 },
  ]) {
    it(`is based on ${what}`, () => {
      expect(plannedBytes(workload(phases), 20)).toBe(puts * perPut);
      expect(isUnbounded(workload(phases))).toBe(false);
    });
  }

  it("uses each prefix's own sizes and preload", () => {
    const pods = { ...workload([]), values: { kind: 'fixed', bytes: 9_000 }, preload: 10 } as const;
    const mix = [put, { ...put, weight: 3, prefix: 'pods' }];
    const planned = plannedBytes({ ...workload([phase({ mix })]), prefixes: { pods } }, 20);
    expect(planned).toBe(250 * perPut + (750 + 10) * (10_260 + 414));
  });

  it('includes the preload, and is unknown for a closed loop that is limited only by time', () => {
    expect(plannedBytes(workload([phase({ arrival: closed, mix: [range] })], 50), 20)).toBe(50 * perPut);
    const endless = workload([phase({ arrival: closed })]);
    expect(plannedBytes(endless, 20)).toBeNull();
    expect(isUnbounded(endless)).toBe(true);
  });
});

describe('key prefixes that production systems use', () => {
  it.each([
    ['/registry', 'Kubernetes'],
    ['/registry/', 'Kubernetes'],
    ['registry/pods', 'Kubernetes'],
    ['/service/main', 'Patroni'],
    ['/coreos.com/network', 'flannel, locksmith and fleet'],
    ['/registry2', null],
    ['/my/registry', null],
    ['/quorumbench/', null],
  ])('looking up which system owns the prefix %s returns %s', (prefix, owner) =>
    expect(productionOwner(prefix)).toBe(owner),
  );

  it.each(['', '/', '//', '/registry', '/calico/x', 'x'.repeat(513)])(
    'a benchmark refuses to write its keys under the prefix "%s"',
    async (parent) => expect(await refusal(() => checkParent(parent))).toMatchObject({ code: 'PREFIX', exitCode: 2 }),
  );

  it('a round writes under a random child of the parent prefix', () => {
    checkParent('/mine');
    expect(roundPrefix('/mine', 'abc')).toBe('/mine/abc/');
    expect(roundPrefix('/mine/', 'abc')).toBe('/mine/abc/');
  });
});

describe('the preflight check', () => {
  const run = async (cluster: FakeCluster, fields: Partial<Guards> = {}, quotaBytes: number | null = null) =>
    preflight(guards(fields), cluster, {
      members: (await stateOfMembers([cluster])).filter((member) => member !== null),
      quotaBytes,
    });

  it('accepts a healthy target, and chooses an unused prefix', async () => {
    const cluster = new FakeCluster();
    cluster.put('/registry/pods/a', '/quorumbench/other/run');
    const [first, second] = [await run(cluster), await run(cluster)];
    expect(first).toMatchObject({ bound: null, version: '3.4.23', dbSizeBytes: 20_480 });
    expect(first.prefix).toMatch(/^\/quorumbench\/[0-9a-f]{16}\/$/);
    expect(second.prefix).not.toBe(first.prefix);
    expect(new Set(cluster.calls)).toEqual(new Set(['Status', 'Alarm', 'Range']));
  });

  it.each([
    { alarms: [1], names: 'NOSPACE' },
    { alarms: [2], names: 'CORRUPT' },
    { alarms: [1, 2, 1], names: 'NOSPACE and CORRUPT' },
  ])('rejects a target with the alarm $names', async ({ alarms, names }) => {
    const cluster = new FakeCluster();
    cluster.alarms = alarms.map((alarm) => ({ memberID: 1n, alarm }));
    const refused = await refusal(run(cluster));
    expect(refused).toMatchObject({ code: 'ALARM', exitCode: 2 });
    expect(refused.line).toContain(names);
  });

  it('rejects a target without a leader', async () => {
    const cluster = new FakeCluster();
    cluster.status.leader = 0n;
    expect(await refusal(run(cluster))).toMatchObject({ code: 'NO_LEADER', exitCode: 6 });
  });

  it.each(['/mine/x', '/mine', '/mine2'])(
    'refuses to write benchmark keys under /mine when the key %s already exists',
    async (key) => {
      const cluster = new FakeCluster();
      cluster.put('/other', key);
      const refused = await refusal(run(cluster, { parent: '/mine' }));
      expect(refused).toMatchObject({ code: 'PREFIX', exitCode: 2 });
      expect(refused.line).toContain(key);
    },
  );

  it('rejects an unbounded closed loop on an existing cluster, but not on a server that bench started', async () => {
    const endless = workload([phase({ arrival: closed })]);
    const cluster = new FakeCluster();
    expect(await refusal(run(cluster, { workload: endless }))).toMatchObject({ code: 'UNBOUNDED', exitCode: 2 });
    const eighty = Math.floor((2 * 1024 ** 3 - 20_480) * 0.8);
    const quota = { bound: { bytes: eighty, name: 'the write budget below the quota' } };
    expect(await run(cluster, { workload: endless, disposable: true })).toMatchObject(quota);
    expect(await run(cluster, { workload: endless, maxBytes: 1e12 })).toMatchObject(quota);
    const asked = { bound: { bytes: 1e6, name: '--max-bytes' } };
    expect(await run(cluster, { workload: endless, maxBytes: 1e6 })).toMatchObject(asked);
  });

  it.each([
    { what: 'the default quota', quota: null, dbSize: 2 * 1024 ** 3 - 1_000_000 },
    { what: 'a small quota', quota: 1_000_000, dbSize: 0 },
    { what: 'a database that is full', quota: 8e9, dbSize: 9e9 },
  ])('rejects a workload that would exceed the backend quota, given $what', async ({ quota, dbSize }) => {
    const cluster = new FakeCluster();
    cluster.status.dbSize = dbSize;
    expect(await refusal(run(cluster, {}, quota))).toMatchObject({ code: 'HEADROOM', exitCode: 2 });
  });

  it.runIf(process.platform === 'linux')(
    'rejects more connections than the open file limit allows a started server (needs /proc)',
    async () => {
      const many = { ...workload([phase({})]), connections: 1e9 };
      const refused = await refusal(() => checkGuards(guards({ workload: many, disposable: true })));
      expect(refused).toMatchObject({ code: 'CONNECTIONS', exitCode: 2 });
      expect(refused.line).toContain('ulimit -n');
    },
  );

  it('accepts a workload that needs exactly the available headroom', async () => {
    const planned = plannedBytes(guards().workload, 20)!;
    expect(boundOf(guards(), 20, planned)).toBeNull();
    expect(await refusal(() => boundOf(guards(), 20, planned - 1))).toMatchObject({ code: 'HEADROOM' });
    expect(boundOf(guards({ maxBytes: 100 }), 20, 100)).toEqual({ bytes: 100, name: '--max-bytes' });
  });
});

describe('choosing the members that get requests', () => {
  const member = (memberId: bigint, leaderId: bigint) => ({
    url: '',
    version: '',
    clusterId: 7n,
    memberId,
    leaderId,
    dbSizeBytes: 0,
    isLearner: false,
  });
  const members = [member(1n, 2n), member(2n, 2n), member(3n, 2n)];
  it('finds the index of the leader\'s endpoint for "leader" and "followers", and returns null for "all"', () => {
    expect(leaderPlace('all', members)).toBeNull();
    expect(leaderPlace('leader', members)).toBe(1);
    expect(leaderPlace('followers', members)).toBe(1);
  });
  it('rejects "followers" when there are no followers', async () =>
    expect(await refusal(() => leaderPlace('followers', [members[1]!]))).toMatchObject({ code: 'NO_FOLLOWER' }));
  it('rejects "leader" when the leader is not among the endpoints', async () =>
    expect(await refusal(() => leaderPlace('leader', [members[0]!, null, members[2]!]))).toMatchObject({
      code: 'NO_LEADER',
      exitCode: 2,
    }));
});
