/** Tests the Lease service on the real state machine, including the leader's timer that expires leases. */
import { describe, expect, it } from 'vitest';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { type EtcdError, etcdErrors } from '../../../src/api/errors.ts';
import { KV, Lease, Maintenance } from '../../../src/api/methods.ts';
import { noLease, notYet } from '../../../src/node/duties/lease-expiry.ts';
import type { ClientStream } from '../../../src/wire/contract.ts';
import { Recorder, Replies } from '../../wire/loopback.ts';
import { RpcRig } from './rig.ts';

function leased(rig: RpcRig, id: bigint, keys: readonly string[], TTL = 10): void {
  expect(rig.call(Lease.LeaseGrant, { ID: id, TTL })).toMatchObject({ code: 0, response: { ID: id, TTL } });
  for (const key of keys) expect(rig.call(KV.Put, { key: utf8(key), lease: id }).code).toBe(0);
}

function timeOf(rig: RpcRig, ID: bigint): number {
  return rig.call(Lease.LeaseTimeToLive, { ID }).response.TTL;
}

/** In steps, because each entry of the leader needs a turn. */
function pass(rig: RpcRig, ms: number): void {
  for (let left = ms; left > 0; left -= 100) {
    rig.clock.pass(Math.min(left, 100));
    rig.settle();
  }
}

/** One stream of renewals. */
class KeepAlives {
  readonly recorder = new Recorder();
  readonly #rig: RpcRig;
  readonly #stream: ClientStream;

  constructor(rig: RpcRig) {
    this.#rig = rig;
    const { client, nowMs } = rig.loop;
    this.#stream = client.openStream(Lease.LeaseKeepAlive.path, { timeoutMs: 0, metadata: [] }, this.recorder, nowMs);
    rig.settle();
  }

  send(...ids: bigint[]): void {
    for (const ID of ids) this.#stream.send(Lease.LeaseKeepAlive.request.encode({ ID }));
    this.#rig.loop.pump();
    this.#rig.settle();
  }

  halfClose(): void {
    this.#stream.end();
    this.#rig.loop.pump();
    this.#rig.settle();
  }

  /** `id: seconds @revision`, for each answer. */
  get told(): string[] {
    const responses = this.recorder.messages.map((bytes) => Lease.LeaseKeepAlive.response.decode(bytes));
    return responses.map(({ ID, TTL, header }) => `${ID}: ${TTL} @${header!.revision}`);
  }
}

describe('LeaseGrant', () => {
  it('generates an ID if none is given, and raises a TTL that is below the minimum', () => {
    const rig = new RpcRig();
    const { response } = rig.call(Lease.LeaseGrant, { TTL: -5 });
    expect(response).toMatchObject({ TTL: 2, error: '', header: { revision: 1 } });
    expect(response.ID).toBeGreaterThan(0n);
    expect(rig.call(Lease.LeaseGrant, { TTL: 3 }).response.ID).not.toBe(response.ID);
    expect(rig.call(Lease.LeaseGrant, { ID: -7n, TTL: 3 }).response.ID).toBe(-7n);
  });

  it('returns the same errors as etcd', () => {
    const rig = new RpcRig();
    leased(rig, 1n, []);
    const { LEASE_EXIST, LEASE_TTL_TOO_LARGE, LEASE_NOT_FOUND } = etcdErrors;
    const errorOf = ({ grpc, message }: EtcdError): object => ({ code: grpc, message });
    expect(rig.call(Lease.LeaseGrant, { ID: 1n, TTL: 9 })).toMatchObject(errorOf(LEASE_EXIST));
    expect(rig.call(Lease.LeaseGrant, { TTL: 9_000_000_001 })).toMatchObject(errorOf(LEASE_TTL_TOO_LARGE));
    expect(rig.call(Lease.LeaseRevoke, { ID: 2n })).toMatchObject(errorOf(LEASE_NOT_FOUND));
    expect(rig.call(KV.Put, { key: utf8('a'), lease: 2n })).toMatchObject(errorOf(LEASE_NOT_FOUND));
    const full = new RpcRig({ quotaBackendBytes: 1 });
    expect(full.call(Lease.LeaseGrant, { TTL: 9 })).toMatchObject(errorOf(etcdErrors.NO_SPACE));
  });
});

describe('LeaseTimeToLive and LeaseLeases', () => {
  it('report the remaining TTL, and the attached keys on request', () => {
    const rig = new RpcRig();
    leased(rig, 1n, ['b', 'a'], 100);
    leased(rig, 2n, [], 10);
    pass(rig, 2_500);
    const { response } = rig.call(Lease.LeaseTimeToLive, { ID: 1n, keys: true });
    expect(response).toMatchObject({ ID: 1n, TTL: 97, grantedTTL: 100, header: { revision: 3 } });
    expect(response.keys.map(utf8Text)).toEqual(['a', 'b']);
    expect(rig.call(Lease.LeaseTimeToLive, { ID: 1n }).response.keys).toEqual([]);
    expect(rig.call(Lease.LeaseTimeToLive, { ID: 3n }).response).toMatchObject({ ID: 3n, TTL: -1, grantedTTL: 0 });
    expect(rig.call(Lease.LeaseLeases, {}).response.leases).toEqual([{ ID: 2n }, { ID: 1n }]);
  });

  it('LeaseTimeToLive fails without a leader, as in etcd', () => {
    const rig = new RpcRig();
    rig.status.leader = 0n;
    const { grpc, message } = etcdErrors.NO_LEADER;
    expect(rig.call(Lease.LeaseTimeToLive, { ID: 1n })).toMatchObject({ code: grpc, message });
  });
});

describe('LeaseKeepAlive', () => {
  it('responds in request order with the current revision, and with TTL 0 for an unknown lease', () => {
    const rig = new RpcRig();
    leased(rig, 1n, ['a']);
    const renewals = new KeepAlives(rig);
    pass(rig, 4_000);
    expect(timeOf(rig, 1n)).toBe(6);
    renewals.send(2n, 1n);
    expect(renewals.told).toEqual(['2: 0 @2', '1: 10 @2']);
    expect(timeOf(rig, 1n)).toBe(10);
    renewals.halfClose();
    expect(renewals.recorder.end).toMatchObject({ code: 0 });
  });

  it('responds for an expired lease only after the lease has been revoked', () => {
    const rig = new RpcRig();
    leased(rig, 1n, ['a']);
    leased(rig, 2n, []);
    const renewals = new KeepAlives(rig);
    pass(rig, 9_900);
    rig.running = false;
    rig.clock.pass(700);
    renewals.send(1n, 2n);
    rig.running = true;
    expect(renewals.told).toEqual([]);
    pass(rig, 100);
    expect(renewals.told).toEqual(['1: 0 @2', '2: 0 @2']);
  });
});

describe('lease expiry', () => {
  it('is triggered by the leader, never early and at most one second late', () => {
    const rig = new RpcRig();
    leased(rig, 1n, ['a']);
    pass(rig, 9_900);
    expect(rig.state.leases.count).toBe(1);
    pass(rig, 1_100);
    expect(rig.state.leases.count).toBe(0);
    expect(rig.call(KV.Range, { key: utf8('a') }).response).toMatchObject({ count: 0, header: { revision: 3 } });
    expect(rig.leases.expired).toBe(1);
  });

  it('is postponed by every renewal', () => {
    const rig = new RpcRig();
    leased(rig, 1n, ['a']);
    const renewals = new KeepAlives(rig);
    for (let i = 0; i < 5; i++) {
      pass(rig, 9_000);
      renewals.send(1n);
    }
    expect(rig.state.leases.count).toBe(1);
    pass(rig, 11_000);
    expect(rig.state.leases.count).toBe(0);
  });

  it('revokes many leases per Raft entry, and proposes one such entry at a time', () => {
    const rig = new RpcRig();
    for (let id = 1n; id <= 250n; id++) leased(rig, id, [`k${id}`]);
    const before = rig.log.length;
    rig.clock.pass(11_000);
    const left: number[] = [];
    while (rig.turn()) left.push(rig.state.leases.count);
    expect(left.slice(0, 3)).toEqual([150, 50, 0]);
    expect(rig.log.length - before).toBe(3);
    expect(rig.state.mvcc.revision).toBe(501);
  });

  it('delays a put by at most one entry, however many leases expire together', () => {
    const rig = new RpcRig();
    for (let ID = 1n; ID <= 2_000n; ID++) {
      rig.apply({ grant: { ID, TTL: 10 } });
      rig.apply({ put: { key: utf8(`k${ID}`), lease: ID } });
    }
    rig.clock.pass(11_000);
    for (let i = 1; i <= 10; i++) {
      const before = rig.log.length;
      const replies = new Replies();
      rig.start(KV.Put, { key: utf8('a') }, replies);
      rig.turn();
      expect([replies.all.length, rig.log.length - before]).toEqual([1, 2]);
      expect(rig.state.leases.count).toBe(2_000 - 100 * i);
    }
  });

  it('is retried when its proposal fails', () => {
    const rig = new RpcRig();
    leased(rig, 1n, []);
    rig.failure = etcdErrors.REQUEST_TOO_MANY_REQUESTS;
    pass(rig, 12_000);
    expect(rig.state.leases.count).toBe(1);
    rig.failure = null;
    pass(rig, 500);
    expect(rig.state.leases.count).toBe(0);
  });

  it('is suspended during a CORRUPT alarm, without a Raft entry for every attempt', () => {
    const rig = new RpcRig();
    leased(rig, 1n, []);
    const alarm = { memberID: 1n, alarm: 2 as const };
    rig.call(Maintenance.Alarm, { action: 1, ...alarm });
    const before = rig.log.length;
    pass(rig, 20_000);
    expect([rig.state.leases.count, rig.log.length]).toEqual([1, before]);
    rig.call(Maintenance.Alarm, { action: 2, ...alarm });
    pass(rig, 500);
    expect(rig.state.leases.count).toBe(0);
  });
});

describe('a leader', () => {
  it('revokes no lease if it was paused and replaced in the meantime', () => {
    const rig = new RpcRig();
    leased(rig, 1n, ['a']);
    rig.running = false;
    rig.clock.pass(60_000); // it wakes up, and does not know yet
    rig.status.term++; // the next leader gets what it proposes
    rig.running = true;
    rig.settle();
    expect(rig.log.length).toBe(3);
    expect(rig.state.leases.count).toBe(1);
  });

  it('resets every lease to its full TTL plus one election timeout when it is elected', () => {
    const rig = new RpcRig();
    leased(rig, 1n, []);
    pass(rig, 8_000);
    rig.status.term++;
    rig.leases.onLeading();
    expect(timeOf(rig, 1n)).toBe(11);
    pass(rig, 10_900);
    expect(rig.state.leases.count).toBe(1);
    pass(rig, 1_100);
    expect(rig.state.leases.count).toBe(0);
  });

  it('also tracks the expiry of leases whose grants it applies after its election', () => {
    const rig = new RpcRig();
    const replies = new Replies();
    rig.running = false;
    rig.start(Lease.LeaseGrant, { ID: 1n, TTL: 5 }, replies);
    rig.status.term++;
    rig.leases.onLeading();
    rig.running = true;
    rig.settle();
    expect(timeOf(rig, 1n)).toBe(5);
    pass(rig, 6_000);
    expect(rig.state.leases.count).toBe(0);
  });
});

describe('lease checkpoints', () => {
  /** A new leader, which knows nothing but the log. */
  function replaceLeader(rig: RpcRig): void {
    rig.status.term++;
    rig.leases.onLeading();
    rig.settle();
  }

  it('give a new leader the remaining TTL of leases that are longer than five minutes', () => {
    const rig = new RpcRig({ hasCheckpoints: true });
    leased(rig, 1n, [], 1_000);
    leased(rig, 2n, [], 310);
    leased(rig, 3n, [], 300);
    pass(rig, 290_000);
    new KeepAlives(rig).send(3n);
    pass(rig, 11_000);
    for (let i = 0; i < 3; i++) replaceLeader(rig); // any number of times (etcd#17132)
    expect([1n, 2n, 3n].map((id) => timeOf(rig, id))).toEqual([701, 11, 301]);
    pass(rig, 320_000);
    replaceLeader(rig);
    expect([1n, 2n, 3n].map((id) => timeOf(rig, id))).toEqual([402, -1, -1]);
  });

  it('are off by default', () => {
    const rig = new RpcRig();
    leased(rig, 1n, [], 1_000);
    pass(rig, 600_000);
    replaceLeader(rig);
    expect(timeOf(rig, 1n)).toBe(1_001);
  });

  for (const hasCheckpoints of [true, false])
    it(`do not shorten a lease that was renewed afterwards, on a server with checkpoints ${hasCheckpoints ? 'on' : 'off'}`, () => {
      const rig = new RpcRig({ hasCheckpoints });
      leased(rig, 1n, [], 1_000);
      rig.apply({ checkpoint: { term: rig.status.term, ids: [1n], secondsLeft: [10] } });
      const renewals = new KeepAlives(rig);
      renewals.send(1n);
      pass(rig, 100);
      expect(renewals.told).toEqual(['1: 1000 @1']);
      replaceLeader(rig);
      expect(timeOf(rig, 1n)).toBe(1_001);
    });

  it('are ignored if they come from a leader that was replaced', () => {
    const rig = new RpcRig({ hasCheckpoints: true });
    leased(rig, 1n, [], 1_000);
    rig.running = false;
    pass(rig, 301_000);
    rig.status.term++;
    rig.running = true;
    rig.settle();
    expect(rig.state.leases.find(1n)!.checkpointSeconds).toBe(0);
  });

  it('are cleared before a renewal is acknowledged, even if their proposal failed and is applied later', () => {
    const rig = new RpcRig({ hasCheckpoints: true });
    leased(rig, 1n, [], 1_000);
    rig.failure = etcdErrors.TIMEOUT;
    pass(rig, 301_000);
    rig.apply({ checkpoint: { term: rig.status.term, ids: [1n], secondsLeft: [700] } });
    rig.failure = null;
    const renewals = new KeepAlives(rig);
    renewals.send(1n);
    expect(renewals.told).toEqual([]);
    pass(rig, 100);
    expect(renewals.told).toEqual(['1: 1000 @1']);
    expect(rig.state.leases.find(1n)!.checkpointSeconds).toBe(0);
  });
});

describe('a follower', () => {
  function follower(): RpcRig {
    const rig = new RpcRig();
    leased(rig, 1n, ['a']);
    leased(rig, 2n, []);
    const context = utf8('{"id":9,"peerURLs":["http://m9:2380"]}');
    rig.changeMember({ type: 0, nodeId: 9n, context }, { onApplied: () => {}, onFailed: () => {} });
    rig.settle();
    rig.status.isLeader = false;
    rig.status.leader = 9n;
    return rig;
  }

  /** Promises are settled between turns. */
  async function turns(rig: RpcRig, ms: number): Promise<void> {
    for (let i = 0; i < ms / 50; i++) {
      rig.clock.pass(50);
      rig.settle();
      for (let j = 0; j < 5; j++) await Promise.resolve();
    }
    rig.settle();
  }

  it('forwards all pending renewals to the leader in one batch, and retries until each has a result', async () => {
    const rig = follower();
    const asked: string[] = [];
    const answers = [null, [notYet, 10, noLease], [0]];
    rig.askMember = ({ ids, renews }) => {
      asked.push(ids.map((id, i) => `${id}${renews[i] === true ? '!' : ''}`).join());
      return Promise.resolve(answers.shift()!);
    };
    const renewals = new KeepAlives(rig);
    renewals.send(1n, 2n, 3n);
    await turns(rig, 500);
    expect(asked).toEqual(['1!,2!,3!', '1!,2!,3!', '1!']);
    expect(renewals.told).toEqual(['1: 0 @2', '2: 10 @2', '3: 0 @2']);
  });

  it('revokes no lease, and gives up on the leader after the request timeout', async () => {
    const rig = follower();
    const renewals = new KeepAlives(rig);
    renewals.send(1n);
    await turns(rig, 6_900);
    expect(renewals.recorder.end).toBe(null);
    await turns(rig, 200);
    const { grpc, message } = etcdErrors.TIMEOUT;
    expect(renewals.recorder.end).toMatchObject({ code: grpc, message });
    await turns(rig, 20_000);
    expect(rig.state.leases.count).toBe(2);
  });
});
