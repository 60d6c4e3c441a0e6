/**
 * Tests the small services, such as MemberList, Status and Alarm, and what all services share: request metadata and
 * per-method counters.
 */
import { describe, expect, it } from 'vitest';
import { etcdErrors } from '../../../src/api/errors.ts';
import { Cluster, Health, KV, Maintenance, type UnaryMethod } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { encodeClusterVersion } from '../../../src/node/state/raft-request.ts';
import { RequestField } from '../../../src/node/state/request-fields.ts';
import { Replies } from '../../wire/loopback.ts';
import { RpcRig } from './rig.ts';

const member = 0x8e9e05c52164694dn;
const header = { cluster_id: 0xcdf818194e3a8c32n, member_id: member, raft_term: 2 };

describe('Status', () => {
  it('reports the state of the member', async () => {
    const rig = new RpcRig({ quotaBackendBytes: 2_147_483_648 });
    rig.call(KV.Put, { key: utf8('a') });
    rig.call(KV.Put, { key: utf8('a') });
    await rig.flush();
    const { response } = rig.call(Maintenance.Status, {});
    expect(response).toEqual({
      header: { ...header, revision: 3 },
      version: '3.7.1',
      dbSize: rig.storage.sizeBytes,
      dbSizeInUse: rig.storage.sizeInUseBytes,
      dbSizeQuota: 2_147_483_648,
      leader: member,
      raftIndex: 2,
      raftAppliedIndex: 2,
      raftTerm: 2,
      isLearner: false,
      errors: [],
      storageVersion: '',
      downgradeInfo: { enabled: false, targetVersion: '' },
    });
    expect(response.dbSize).toBeGreaterThan(0);
  });

  it("lists the member's errors with etcd's messages", () => {
    const rig = new RpcRig();
    rig.call(Maintenance.Alarm, { action: 1, memberID: 1n, alarm: 1 });
    rig.call(Maintenance.Alarm, { action: 1, memberID: member, alarm: 2 });
    rig.status.leader = 0n;
    expect(rig.call(Maintenance.Status, {}).response).toMatchObject({
      leader: 0n,
      dbSizeQuota: 0,
      errors: ['etcdserver: no leader', 'memberID:1 alarm:NOSPACE ', `memberID:${member} alarm:CORRUPT `],
    });
  });
});

describe('Alarm', () => {
  it('raises, lists and clears alarms through Raft', () => {
    const rig = new RpcRig();
    const nospace = { memberID: member, alarm: 1 as const };
    expect(rig.call(Maintenance.Alarm, { action: 1, ...nospace }).response).toEqual({
      header: { ...header, revision: 1 },
      alarms: [nospace],
    });
    expect(rig.call(Maintenance.Alarm, { action: 0 }).response.alarms).toEqual([nospace]);
    expect(rig.call(Maintenance.Alarm, { action: 2, ...nospace }).response.alarms).toEqual([nospace]);
    expect(rig.call(Maintenance.Alarm, { action: 2, ...nospace }).response.alarms).toEqual([]);
    expect(rig.call(Maintenance.Alarm, {}).response.alarms).toEqual([]);
    expect(rig.log.length).toBe(5);
  });
});

describe('MemberList', () => {
  it('has no revision in its header, and needs a leader only when it is linearizable', () => {
    const rig = new RpcRig();
    expect(rig.call(Cluster.MemberList, {}).response).toEqual({ header: { ...header, revision: 0 }, members: [] });
    rig.status.leader = 0n;
    expect(rig.call(Cluster.MemberList, {}).code).toBe(0);
    expect(rig.call(Cluster.MemberList, { linearizable: true })).toMatchObject({ code: 14 });
    rig.status.leader = member;
    expect(rig.call(Cluster.MemberList, { linearizable: true }).code).toBe(0);
  });
});

describe('Downgrade', () => {
  it('allows one downgrade at a time, by one minor version, and can be cancelled', async () => {
    const rig = new RpcRig();
    const downgrade = async (action: 0 | 1 | 2, version = ''): Promise<string> => {
      const { message, response } = await rig.later(Maintenance.Downgrade, { action, version });
      return message === '' ? response.version : message;
    };
    expect(await downgrade(0, '3.6')).toBe(etcdErrors.CLUSTER_VERSION_UNAVAILABLE.message);
    const ignore = { onApplied: () => {}, onFailed: () => {} };
    rig.propose(RequestField.clusterVersionSet, encodeClusterVersion('3.7.0'), ignore);
    expect(await downgrade(0, 'x')).toBe(etcdErrors.WRONG_DOWNGRADE_VERSION_FORMAT.message);
    expect(await downgrade(1, '3.5.0')).toBe(etcdErrors.INVALID_DOWNGRADE_TARGET_VERSION.message);
    expect([await downgrade(0, '3.6'), await downgrade(1, '3.6.1')]).toEqual(['3.7', '3.7']);
    const { downgradeInfo } = rig.call(Maintenance.Status, {}).response;
    expect(downgradeInfo).toEqual({ enabled: true, targetVersion: '3.6.0' });
    expect(await downgrade(1, '3.6')).toBe(etcdErrors.DOWNGRADE_IN_PROCESS.message);
    expect([await downgrade(2), await downgrade(2), await downgrade(0, '3.6')]).toEqual(['3.7', '3.7', '3.7']);
  });
});

describe('the gRPC health service', () => {
  it('reports on the server as a whole, and rejects an unknown service name', () => {
    const rig = new RpcRig();
    expect(rig.call(Health.Check, {}).response.status).toBe(1);
    expect(rig.call(Health.Check, { service: 'x' })).toMatchObject({ code: 5, message: 'unknown service' });
  });
});

describe('gRPC request metadata', () => {
  const calls: readonly (readonly [UnaryMethod<unknown, unknown>, object])[] = [
    [KV.Put, { key: utf8('a') }],
    [KV.Range, { key: utf8('a'), serializable: true }],
    [KV.Range, { key: utf8('a'), range_end: utf8('b'), serializable: true }],
    [KV.Txn, {}],
    [Maintenance.Status, {}],
  ];

  it.each([
    {
      says: 'hasleader rejects calls if there is no leader',
      metadata: [['hasleader', 'true']],
      leader: 0n,
      message: 'etcdserver: no leader',
    },
    {
      says: 'hasleader allows calls if there is a leader',
      metadata: [['hasleader', 'true']],
      leader: member,
      message: '',
    },
    {
      says: 'hasleader=false allows calls without a leader',
      metadata: [['hasleader', 'false']],
      leader: 0n,
      message: '',
    },
    { says: 'without hasleader allows calls without a leader', metadata: [], leader: 0n, message: '' },
  ] as const)('$says', ({ metadata, leader, message }) => {
    const rig = new RpcRig();
    rig.status.leader = leader;
    for (const [method, request] of calls) {
      expect(rig.call(method, request, metadata)).toMatchObject({ code: message === '' ? 0 : 14, message });
    }
    expect([...rig.callers.versions]).toEqual([{ version: 'unknown', unaryCalls: calls.length, streams: 0 }]);
    const counted = rig.methods.started.reduce((sum, each) => sum + each, 0);
    expect(counted).toBe(message === '' ? calls.length : 0); // etcd refuses before it counts
  });

  it('is used to count clients by API version, with a limit on the number of label values', () => {
    const rig = new RpcRig();
    for (let i = 0; i < 100; i++) rig.call(KV.Txn, {}, [['client-api-version', `3.${i % 50}.0`]]);
    rig.call(KV.Txn, {}, [['client-api-version', 'x'.repeat(65)]]);
    const versions = [...rig.callers.versions];
    expect(versions.slice(0, 2)).toEqual([
      { version: '3.0.0', unaryCalls: 2, streams: 0 },
      { version: '3.1.0', unaryCalls: 2, streams: 0 },
    ]);
    expect(versions.length).toBe(33);
    expect(versions.find(({ version }) => version === 'unknown')?.unaryCalls).toBe(101 - 2 * 32);
  });
});

describe('the per-method gRPC metrics', () => {
  it('count calls by status code, and record their duration when that is enabled', () => {
    const rig = new RpcRig({ withLatencies: true });
    rig.clock.lookMs = 30;
    rig.call(KV.Put, { key: utf8('a') });
    rig.call(KV.Put, {});
    rig.failure = etcdErrors.TIMEOUT;
    rig.call(KV.Put, { key: utf8('a') });
    const row = rig.methods.rowOf(KV.Put.path);
    expect(rig.methods.rows[row]).toEqual({ type: 'unary', service: 'etcdserverpb.KV', method: 'Put' });
    expect([rig.methods.started[row], rig.methods.messagesReceived[row], rig.methods.messagesSent[row]]).toEqual([
      3, 3, 1,
    ]);
    const handled = rig.methods.handled.subarray(row * 17, row * 17 + 17);
    expect([handled[0], handled[3], handled[14]]).toEqual([1, 1, 1]);
    const seconds = rig.methods.handlingSeconds![row]!;
    expect([seconds.observations, [...seconds.counts].indexOf(3)]).toEqual([3, 3]); // each read the clock once: 30 ms
    expect(new RpcRig().methods.handlingSeconds).toBe(null);
  });

  it('count a call as cancelled when the client disconnects, even though its put is applied', () => {
    const rig = new RpcRig();
    rig.running = false;
    const replies = new Replies();
    rig.loop.client.cancel(rig.start(KV.Put, { key: utf8('a') }, replies));
    rig.start(KV.Put, { key: utf8('b') }, replies, { timeoutMs: 100 });
    rig.loop.advance(101);
    rig.clock.ms = rig.loop.nowMs;
    rig.running = true;
    rig.settle();
    expect(replies.all.map(({ code }) => code)).toEqual([1, 4]);
    const row = rig.methods.rowOf(KV.Put.path);
    expect([...rig.methods.handled.subarray(row * 17, row * 17 + 5)]).toEqual([0, 1, 0, 0, 1]);
    expect(rig.call(KV.Range, { key: utf8('a') }).response.count).toBe(1); // as in etcd, a proposal goes on without its client
    expect(rig.call(KV.Range, { key: utf8('b') }).response.count).toBe(1);
  });
});
