/** When the guard stops counting a write as in flight. test/peers/cli/quota.test.ts runs it against real etcd. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { StatusResponse } from '../../../src/api/gen/etcdserverpb/maintenance.ts';
import type { Caller } from '../../../src/client/control.ts';
import { pollMs, QuotaGuard, reportedQuota, withAssumedQuotas } from '../../../src/bench/guards/quota-guard.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Two members with a quota of 1,000 and a reserve of 50, to which 100 bytes were written. */
function watched(writers = 1) {
  const statuses: (Partial<StatusResponse> | null)[] = [{}, {}];
  const members = statuses.map((_, i) => {
    const unary = () =>
      statuses[i] === null
        ? Promise.reject(new Error('down'))
        : Promise.resolve(StatusResponse.fromPartial(statuses[i]!));
    const first = { status: StatusResponse.fromPartial({}), quotaBytes: 1_000, isQuotaAssumed: false };
    return { name: `m${i}`, caller: { unary } as Caller, ...first };
  });
  const guard = new QuotaGuard(members, 0, writers);
  const written = { sent: 100, acknowledged: 100, cleanup: 0 };
  guard.watch(() => written);
  const allowanceAfter = async (leader: Partial<StatusResponse>, follower: Partial<StatusResponse> | null = leader) => {
    statuses.splice(0, 2, leader, follower);
    await vi.advanceTimersByTimeAsync(100 * pollMs);
    return guard.allowance(written);
  };
  return { written, allowanceAfter };
}

const applied = { raftIndex: 9, raftAppliedIndex: 9 };

it('the guard that keeps a benchmark within the backend quota counts a write as in flight until the database size changes after the write was applied', async () => {
  const { allowanceAfter } = watched();
  expect(await allowanceAfter({ ...applied, dbSize: 50 })).toBe(900 / 2 - 100);
  expect(await allowanceAfter({ ...applied, dbSize: 50, dbSizeInUse: 40 })).toBe(900 / 2);
});

it('the quota guard of a benchmark reserves space for a write until a lagging follower has applied it, even if its database has grown', async () => {
  const { allowanceAfter } = watched();
  const behind = { raftIndex: 5, raftAppliedIndex: 5 };
  await allowanceAfter(applied, behind);
  expect(await allowanceAfter({ ...applied, dbSize: 50 }, { ...behind, dbSize: 50 })).toBe(900 / 2 - 100);
});

it('the guard that keeps a benchmark within the backend quota keeps the last known limit of a member that is down', async () => {
  const { allowanceAfter } = watched();
  await allowanceAfter(applied, null);
  expect(await allowanceAfter({ ...applied, dbSize: 50 }, null)).toBe(950 / 2 - 100);
});

it('the guard that keeps a benchmark within the backend quota divides the headroom among the writers, and reserves space for the cleanup', async () => {
  const { written, allowanceAfter } = watched(2);
  written.cleanup = 50;
  expect(await allowanceAfter({ dbSize: 50 })).toBe((900 / 2 - 50) / 2 - 100);
});

it('the guard that keeps a benchmark within the backend quota reads the quota from the status, then from the metrics, and otherwise assumes one', () => {
  const quota = (dbSizeQuota: number, metric: number | null) =>
    reportedQuota(StatusResponse.fromPartial({ dbSizeQuota }), metric);
  expect([quota(7, null), quota(0, 8), quota(-1, null), quota(0, -1), quota(0, null)]).toEqual([
    7,
    8,
    Infinity,
    Infinity,
    null,
  ]);
  const assumed = (...quotas: (number | null)[]) =>
    withAssumedQuotas(quotas.map((quotaBytes) => ({ quotaBytes }))).map(({ quotaBytes }) => quotaBytes);
  expect([assumed(null), assumed(9, null, 7)]).toEqual([[2 * 1024 ** 3], [9, 7, 7]]);
});
