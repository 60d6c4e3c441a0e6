/** Frees space in a database at or near its quota. If the last hour of history does not fit, that is compacted too. */
import { formatShare } from '../base/figures.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import { quorumStateOf } from '../checks/state/member-state.ts';
import { isOutOfSpace, quotaShareOf, quotaShareWarn } from '../checks/state/quota.ts';
import { liveDataRemedy } from '../checks/cluster/space-remedies.ts';
import { defragmented } from '../checks/repairs/defragmentation.ts';
import { spareVoter } from '../checks/repairs/preconditions.ts';
import { planSpace, restOfHistory } from '../checks/repairs/space.ts';
import { defragmentNotes } from './defragment.ts';
import { blocked, demandMajority, type Procedure, refused, stuck } from './procedure.ts';

export function spaceProcedure(evidence: ClusterEvidence): Procedure {
  demandMajority(evidence);
  if (evidence.alarms.value?.some(({ name }) => name === 'CORRUPT') === true) {
    throw refused(
      'the alarm CORRUPT is raised, and until it is disarmed etcd compacts nothing',
      '"bench check --endpoints ..." says what to do about it; then run this again',
    );
  }
  const isRefusing = isOutOfSpace(evidence);
  const share = shareOf(evidence);
  if (!isRefusing && share < quotaShareWarn)
    return { words: `There is room: ${formatShare(share)} of the quota is in use.`, steps: [], notes: [] };
  const blocker = spareVoter({ evidence });
  if (blocker !== null) throw blocked(blocker);
  const steps = planSpace(evidence);
  if (steps.length === 0) throw fullOfLiveData(evidence);
  const keepsHistory = restOfHistory(evidence, steps) !== null;
  return {
    words: `${formatShare(share)} of the quota is in use${isRefusing ? ', and all writes are refused' : ''}.`,
    steps,
    notes: [
      ...(steps.some((step) => step.do === 'compact') ? historyNotes : []),
      ...(keepsHistory && defragmented(steps).length > 0
        ? ['If that does not free enough space, the last hour of history is compacted too.']
        : []),
      ...defragmentNotes(evidence, steps),
    ],
    next: (after) => nextProcedure(after, keepsHistory),
  };
}

const historyNotes = [
  'Compaction removes old revisions, not keys. Clients that watch or read at a removed revision must start again.',
];

function nextProcedure(evidence: ClusterEvidence, keepsHistory: boolean): Procedure | null {
  const share = shareOf(evidence);
  if (share < quotaShareWarn && !isOutOfSpace(evidence)) return null;
  const steps = keepsHistory ? planSpace(evidence, 0) : [];
  if (steps.length === 0) throw fullOfLiveData(evidence);
  return {
    words: `${formatShare(share)} of the quota is still in use: the last hour of history does not fit.`,
    steps,
    notes: [],
    next: (after) => nextProcedure(after, false),
  };
}

function fullOfLiveData(evidence: ClusterEvidence): Error {
  return stuck(
    `live data fills ${formatShare(shareOf(evidence))} of the quota, and no compaction or defragmentation can free it`,
    liveDataRemedy,
  );
}

function shareOf(evidence: ClusterEvidence): number {
  return Math.max(...quorumStateOf(evidence).alive.map((member) => quotaShareOf(member) ?? 0));
}
