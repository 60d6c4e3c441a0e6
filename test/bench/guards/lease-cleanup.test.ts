import { expect, it } from 'vitest';
import { Lease, type UnaryMethod } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import type { Caller } from '../../../src/client/control.ts';
import { revokeLeases } from '../../../src/bench/guards/cleanup.ts';
import { LeaseIds } from '../../../src/bench/plan/lane-memory.ts';

const prefix = '/quorumbench/0123456789abcdef/';
const idsOf = (name: string, count: number, index = 0): bigint[] => {
  const ids = new LeaseIds(utf8(name), { index, lanes: 2 });
  return Array.from({ length: count }, () => ids.next());
};

/** Holds these leases. Those in `stuck` cannot be revoked. */
function clusterOf(leases: Set<bigint>, stuck: ReadonlySet<bigint> = new Set()): Caller {
  return {
    unary: <Q, R>({ path }: UnaryMethod<Q, R>, request: unknown): Promise<R> => {
      if (path === Lease.LeaseLeases.path) return Promise.resolve({ leases: [...leases].map((ID) => ({ ID })) } as R);
      const { ID } = request as { ID: bigint };
      if (stuck.has(ID)) return Promise.reject(new Error('etcdserver: request timed out'));
      leases.delete(ID);
      return Promise.resolve({} as R);
    },
  };
}

it('the cleanup after a benchmark round revokes the leases that any load generator thread granted, and no other leases', async () => {
  const others = [1n, 7_587_862_094_509_211_911n, ...idsOf('/quorumbench/0123456789abcdee/', 20)];
  const ours = [...idsOf(prefix, 50), ...idsOf(prefix, 50, 1)];
  expect(new Set(ours).size).toBe(100);
  expect(ours.every((id) => id > 0n && id < 2n ** 63n)).toBe(true);
  const leases = new Set([...others, ...ours]);
  expect(await revokeLeases(clusterOf(leases), prefix, new AbortController().signal)).toBe(0);
  expect([...leases]).toEqual(others);
});

it('the lease cleanup after a benchmark round reports how many leases are left, or null if that is unknown', async () => {
  const ours = idsOf(prefix, 20);
  const signal = new AbortController().signal;
  expect(await revokeLeases(clusterOf(new Set(ours), new Set(ours.slice(3, 6))), prefix, signal)).toBe(3);
  const away: Caller = { unary: () => Promise.reject(new Error('connection refused')) };
  expect(await revokeLeases(away, prefix, signal)).toBeNull();
  expect(await revokeLeases(clusterOf(new Set(ours)), prefix, AbortSignal.abort())).toBe(20);
});
