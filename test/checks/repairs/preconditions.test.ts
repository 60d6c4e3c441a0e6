/** Each precondition as true, false and unknown. test/peers/cli/preconditions.test.ts has the real failures. */
import { expect, it } from 'vitest';
import type { BackendEvidence, MemberEvidence } from '../../../src/collect/cluster-evidence.ts';
import { found, unseen } from '../../../src/collect/seen.ts';
import { restartOf } from '../../../src/checks/repairs/plain.ts';
import { blockerOf, unmetPreconditions } from '../../../src/checks/repairs/preconditions.ts';
import { printSteps } from '../../../src/checks/repairs/print-steps.ts';
import type { RepairStep } from '../../../src/checks/repairs/repair.ts';
import { newMetrics, newStatus, withAll, withDown, withMember } from '../cluster-cases.ts';

const mib = 1024 * 1024;

interface State {
  readonly version?: string;
  readonly inUseMib?: number;
  /** Null if bench cannot see the disk. */
  readonly freeMib?: number | null;
  /** Null without metrics. */
  readonly backend?: Partial<BackendEvidence> | null;
  readonly isOneDown?: boolean;
  readonly isAlarmRaised?: boolean;
  readonly compactsFirst?: boolean;
  readonly isAfterFollower?: boolean;
}

function scene({ version = '3.7.1', inUseMib = 100, freeMib = 1000, backend = {}, ...state }: State) {
  const counts = { snapshotStreams: 0, readTransactions: 1, compactedRevisions: 0, ...backend };
  const { members, ...rest } = withAll((member) => ({
    ...newStatus({ version, dbSizeBytes: 1000 * mib, dbSizeInUseBytes: inUseMib * mib }),
    ...(backend === null ? { metrics: unseen('404') } : newMetrics({ backend: counts })(member)),
    ...(freeMib !== null && { diskFreeBytes: freeMib * mib }),
  }));
  const alarms = found(state.isAlarmRaised ? [{ memberId: members[0]!.id, name: 'NOSPACE' }] : []);
  const evidence = state.isOneDown ? withDown({ ...rest, members, alarms }, 2) : { ...rest, members, alarms };
  const defragment: RepairStep = { do: 'defragment', member: members[0]! };
  const steps: RepairStep[] = [...(state.compactsFirst ? [{ do: 'compact', revision: 1 } as const] : []), defragment];
  return { evidence, steps, done: state.isAfterFollower ? [{ ...defragment, member: members[1]! }] : [] };
}

const stale = { version: '3.5.1', inUseMib: 990, freeMib: 2000, backend: { compactedRevisions: 500 } };

it.each<[string, State, string]>([
  ['is allowed when all its preconditions are known to be met', {}, ''],
  ['is blocked when the disk is too small', { freeMib: 100 }, 'blocks disk-space'],
  [
    'has its disk space marked as unknown when a compaction may make the new database file fit',
    { freeMib: 100, compactsFirst: true },
    'unknown disk-space',
  ],
  [
    'has its disk space marked as unknown when the free space cannot be read',
    { freeMib: null, version: '3.5.1' },
    'unknown disk-space',
  ],
  [
    'needs a confirmation when the free space is unknown, and a crash on a full disk would cost the quorum',
    { freeMib: null, version: '3.5.16', isOneDown: true, isAlarmRaised: true },
    'confirm disk-space',
  ],
  [
    'needs no confirmation for unknown free space on etcd 3.5.17, which does not crash on a full disk',
    { freeMib: null, version: '3.5.17', isOneDown: true, isAlarmRaised: true },
    'unknown disk-space',
  ],
  [
    'is blocked when writes still work, and the quorum needs every running voter',
    { isOneDown: true },
    'blocks spare-voter',
  ],
  ['is blocked while the member streams a snapshot', { backend: { snapshotStreams: 1 } }, 'blocks no-snapshot'],
  ['cannot rule out a snapshot stream when there are no metrics', { backend: null }, 'unknown no-snapshot'],
  [
    'cannot rule out a snapshot stream on etcd 3.6.4 when an extra read transaction is open',
    { version: '3.6.4', backend: { readTransactions: 2 } },
    'unknown no-snapshot',
  ],
  [
    'is reported as pointless when live data fills the database file',
    { inUseMib: 990, freeMib: 100 },
    'pointless reclaimable-space',
  ],
  ['has an unknown gain when etcd 3.5 may report freed pages as in use', stale, 'unknown reclaimable-space'],
  [
    'needs a confirmation of disk space when the new file fits only if etcd 3.5 overstates the size in use',
    { ...stale, freeMib: 500 },
    'unknown reclaimable-space,confirm disk-space',
  ],
  [
    'is reported as pointless when an already defragmented follower is no smaller',
    { ...stale, isAfterFollower: true },
    'pointless reclaimable-space',
  ],
])('a defragmentation %s', (_, state, expected) => {
  const { evidence, steps, done } = scene(state);
  const unmet = unmetPreconditions(evidence, steps, done).map(
    (each) => `${each.state === 'unknown' && each.confirmations.length > 0 ? 'confirm' : each.state} ${each.id}`,
  );
  expect(unmet.join()).toBe(expected);
});

it('only the compaction step is printed while the disk is too small for a defragmentation', () => {
  const { evidence, steps } = scene({ freeMib: 100, compactsFirst: true });
  expect(blockerOf(evidence, steps)?.id).toBe('disk-space');
  expect(printSteps(evidence, steps)).toEqual([expect.stringContaining(' compact ')]);
});

const follower = (appliedIndex: number, gauge?: string): Partial<MemberEvidence> => ({
  ...newStatus({ appliedIndex, dbSizeInUseBytes: mib }),
  scrapes: gauge === undefined ? [] : [{ atMs: 0, text: `${gauge} 1\n` }],
});

// The leader advances from 90,000 to 90,100 during the check.
it.each<[string, Partial<MemberEvidence>, boolean]>([
  ['allowed if it lacks only the writes in flight', follower(90_000), false],
  ['blocked if it is behind the leader', follower(89_900), true],
  [
    'allowed if it seems behind only because its status was saved before that of the leader',
    { ...follower(89_900), savedState: 'up' },
    false,
  ],
  [
    'blocked while it receives a Raft snapshot',
    follower(90_000, 'etcd_network_snapshot_receive_inflights_total{From="a1"}'),
    true,
  ],
  ['blocked while it applies a Raft snapshot', follower(90_000, 'etcd_server_snapshot_apply_in_progress_total'), true],
])('the defragmentation of a follower is %s', (_, change, isBlocked) => {
  const evidence = withMember(1, () => change);
  const steps: RepairStep[] = [{ do: 'defragment', member: evidence.members[1]! }];
  expect(blockerOf(evidence, steps)?.id).toBe(isBlocked ? 'caught-up' : undefined);
  expect(printSteps(evidence, steps).length === 0).toBe(isBlocked);
});

it('restarting a member that runs with --force-new-cluster is blocked, but restarting its peers is not', () => {
  const evidence = withMember(0, () => ({ flags: { 'force-new-cluster': 'true' } }));
  const blockers = evidence.members.map((member) => blockerOf(evidence, [restartOf(member, 'restart')])?.id);
  expect(blockers).toEqual(['forced', undefined, undefined]);
});
