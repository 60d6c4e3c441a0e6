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
  ['all of them are known to be met', {}, ''],
  ['the disk is too small', { freeMib: 100 }, 'blocks disk-space'],
  [
    'a compaction may make the new database file fit on the disk',
    { freeMib: 100, compactsFirst: true },
    'unknown disk-space',
  ],
  ['the free disk space is unknown', { freeMib: null, version: '3.5.1' }, 'unknown disk-space'],
  [
    'a crash on a full disk would cost the quorum',
    { freeMib: null, version: '3.5.16', isOneDown: true, isAlarmRaised: true },
    'confirm disk-space',
  ],
  [
    'the etcd version does not crash on a full disk',
    { freeMib: null, version: '3.5.17', isOneDown: true, isAlarmRaised: true },
    'unknown disk-space',
  ],
  ['writes still work, and the quorum needs every running voter', { isOneDown: true }, 'blocks spare-voter'],
  ['a snapshot is streamed', { backend: { snapshotStreams: 1 } }, 'blocks no-snapshot'],
  ['there are no metrics', { backend: null }, 'unknown no-snapshot'],
  [
    'the metrics of 3.6.4 may not show a snapshot stream',
    { version: '3.6.4', backend: { readTransactions: 2 } },
    'unknown no-snapshot',
  ],
  ['live data fills the file', { inUseMib: 990, freeMib: 100 }, 'pointless reclaimable-space'],
  ['etcd 3.5 may report freed pages as in use', stale, 'unknown reclaimable-space'],
  [
    'etcd 3.5 may overstate the size in use so much that the new file would fit',
    { ...stale, freeMib: 500 },
    'unknown reclaimable-space,confirm disk-space',
  ],
  ['a defragmented follower is no smaller', { ...stale, isAfterFollower: true }, 'pointless reclaimable-space'],
])('the preconditions of a defragmentation are judged correctly when %s', (_, state, expected) => {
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
  ['lacks only the writes in flight', follower(90_000), false],
  ['is behind', follower(89_900), true],
  ['was saved just before the leader', { ...follower(89_900), savedState: 'up' }, false],
  ['receives a Raft snapshot', follower(90_000, 'etcd_network_snapshot_receive_inflights_total{From="a1"}'), true],
  ['applies a Raft snapshot', follower(90_000, 'etcd_server_snapshot_apply_in_progress_total'), true],
])('a follower may be defragmented only if it has caught up; this one %s', (_, change, isBlocked) => {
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
