/**
 * Tests membership changes: which ones are rejected to protect quorum, and what the accepted ones do once they are
 * applied.
 */
import { describe, expect, it } from 'vitest';
import { etcdErrors } from '../../../src/api/errors.ts';
import { Cluster, KV, Maintenance } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { encodeMemberAttributes } from '../../../src/node/state/raft-request.ts';
import { RequestField } from '../../../src/node/state/request-fields.ts';
import { RpcRig } from './rig.ts';

const self = 0x8e9e05c52164694dn;
const long = 60_000;

interface World {
  /** Voters beside this one, with the time for which each has been connected; those without a name are not started. */
  readonly voters: readonly { readonly connectedMs: number; readonly started: boolean }[];
}

/** Member ids are 1, 2, 3 and so on, and this member's. */
function clusterOf({ voters }: World): RpcRig {
  const rig = new RpcRig();
  join(rig, self, true);
  voters.forEach(({ connectedMs, started }, i) => {
    join(rig, BigInt(i + 1), started);
    rig.connected.set(BigInt(i + 1), connectedMs);
  });
  return rig;
}

function join(rig: RpcRig, id: bigint, started: boolean): void {
  const context = utf8(`{"id":${id},"peerURLs":["http://m${id}:2380"]}`);
  const nothing = { onApplied: () => {}, onFailed: () => {} };
  rig.changeMember({ type: 0, nodeId: id, context }, nothing);
  const attributes = { memberId: id, name: `m${id}`, clientUrls: ['http://c'] };
  if (started) rig.propose(RequestField.clusterMemberAttrSet, encodeMemberAttributes(attributes), nothing);
  rig.turn();
}

const up = { connectedMs: long, started: true };
const down = { connectedMs: 0, started: true };
const fresh = { connectedMs: 1_000, started: true };
const unstarted = { connectedMs: 0, started: false };

describe('MemberAdd', () => {
  it.each([
    { title: 'succeeds in a single-member cluster', voters: [], error: null },
    { title: 'succeeds in a healthy three-member cluster', voters: [up, up], error: null },
    {
      title: 'is rejected while the last added member has not started',
      voters: [unstarted],
      error: etcdErrors.MEMBER_NOT_ENOUGH_STARTED,
    },
    { title: 'is rejected while one of three members is down', voters: [up, down], error: etcdErrors.UNHEALTHY },
    {
      title: 'is rejected while one of three members has only just reconnected',
      voters: [up, fresh],
      error: etcdErrors.UNHEALTHY,
    },
  ])('$title', ({ voters, error }) => {
    const rig = clusterOf({ voters });
    const answer = rig.call(Cluster.MemberAdd, { peerURLs: ['http://new:2380'] });
    expect(answer.message).toBe(error?.message ?? '');
    expect(rig.state.members).toHaveLength(voters.length + (error === null ? 2 : 1));
  });

  it.each([
    { what: 'an empty list of peer URLs', urls: [], error: etcdErrors.MEMBER_BAD_URLS },
    { what: 'a peer URL without a scheme', urls: ['new:2380'], error: etcdErrors.MEMBER_BAD_URLS },
    { what: 'the peer URL of an existing member', urls: [`http://m${self}:2380`], error: etcdErrors.PEER_URL_EXIST },
  ])('rejects $what', ({ urls, error }) => {
    expect(clusterOf({ voters: [] }).call(Cluster.MemberAdd, { peerURLs: urls }).message).toBe(error.message);
  });
});

describe('MemberRemove', () => {
  it.each([
    { title: 'is rejected for the last member', voters: [], id: self, error: etcdErrors.MEMBER_NOT_ENOUGH_STARTED },
    { title: 'succeeds for a member that is down', voters: [up, down], id: 2n, error: null },
    {
      title: 'is rejected for a healthy member while another is down',
      voters: [up, down],
      id: 1n,
      error: etcdErrors.UNHEALTHY,
    },
    { title: 'is rejected for an unknown member', voters: [up, up], id: 9n, error: etcdErrors.MEMBER_NOT_FOUND },
    {
      title: 'reports the missing quorum first, even for an unknown member',
      voters: [unstarted],
      id: 9n,
      error: etcdErrors.MEMBER_NOT_ENOUGH_STARTED,
    },
  ])('$title', ({ voters, id, error }) => {
    const rig = clusterOf({ voters });
    expect(rig.call(Cluster.MemberRemove, { ID: id }).message).toBe(error?.message ?? '');
    expect(rig.state.isRemoved(id)).toBe(error === null);
  });
});

describe('a learner', () => {
  it('is limited to one per cluster, and can be promoted once it has caught up with the Raft log', async () => {
    const rig = clusterOf({ voters: [up, up] });
    const { response } = rig.call(Cluster.MemberAdd, { peerURLs: ['http://new:2380'], isLearner: true });
    const { ID } = response.member!;
    expect(rig.call(Cluster.MemberAdd, { peerURLs: ['http://new:2380'], isLearner: true }).message).toBe(
      etcdErrors.PEER_URL_EXIST.message,
    );
    expect(rig.call(Cluster.MemberAdd, { peerURLs: ['http://x:2380'], isLearner: true }).message).toBe(
      etcdErrors.TOO_MANY_LEARNERS.message,
    );
    const progress = { match: 1, isActive: true, state: 'replicate' } as const;
    rig.progress.set(ID, progress);
    expect((await rig.later(Cluster.MemberPromote, { ID })).message).toBe(etcdErrors.LEARNER_NOT_READY.message);
    rig.progress.set(ID, { ...progress, match: rig.status.commitIndex });
    expect((await rig.later(Cluster.MemberPromote, { ID })).message).toBe('');
    expect(rig.state.confState).toEqual({ voters: [1n, 2n, ID, self], learners: [] });
  });

  it('serves only requests that need no other member', () => {
    const rig = clusterOf({ voters: [up] });
    rig.status.isLearner = true;
    const key = utf8('a');
    expect(rig.call(KV.Range, { key, serializable: true }).message).toBe('');
    expect(rig.call(Maintenance.Status, {}).message).toBe('');
    for (const answer of [rig.call(KV.Range, { key }), rig.call(KV.Put, { key })]) {
      expect(answer.message).toBe(etcdErrors.NOT_SUPPORTED_FOR_LEARNER.message);
    }
  });
});

it('MoveLeader transfers leadership from the leader to a voting member', async () => {
  const rig = clusterOf({ voters: [up, up] });
  expect(rig.call(Maintenance.MoveLeader, { targetID: 9n }).message).toBe(etcdErrors.BAD_LEADER_TRANSFEREE.message);
  expect((await rig.later(Maintenance.MoveLeader, { targetID: 1n })).message).toBe('');
  expect(rig.status.leader).toBe(1n);
  rig.status.isLeader = false;
  expect(rig.call(Maintenance.MoveLeader, { targetID: 2n }).message).toBe(etcdErrors.NOT_LEADER.message);
});
