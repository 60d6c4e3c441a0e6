/** Gives unused space back, one member after the other. */
import { formatBytes } from '../base/figures.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import { quorumStateOf } from '../checks/state/member-state.ts';
import { isOutOfSpace, quotaShareOf, quotaShareWarn } from '../checks/state/quota.ts';
import { defragDangers, defragmented, planDefragmentation, unusedBytes } from '../checks/repairs/defragmentation.ts';
import type { RepairStep } from '../checks/repairs/repair.ts';
import { demandMajority, type Procedure } from './procedure.ts';

export function defragProcedure(evidence: ClusterEvidence): Procedure {
  demandMajority(evidence);
  const steps = planDefragmentation(evidence);
  if (steps.length === 0) return { words: nothingWords(evidence), steps, notes: [] };
  const unused = defragmented(steps).map((member) => `${member.name} ${formatBytes(unusedBytes(member))}`);
  return {
    words: `Unused space in the database files: ${unused.join(', ')}.`,
    steps,
    notes: defragmentNotes(evidence, steps),
  };
}

/** The figures "in use" can hide space, and at the quota that is what people look for. */
function nothingWords(evidence: ClusterEvidence): string {
  const isFull = quorumStateOf(evidence).alive.some((member) => (quotaShareOf(member) ?? 0) >= quotaShareWarn);
  const hint = isFull || isOutOfSpace(evidence) ? ' The quota is full all the same: "bench fix space" makes room.' : '';
  return `No member shows space to give back.${hint} What a compaction has freed may only show after the next write.`;
}

/** What clients notice, and what must not happen meanwhile. */
export function defragmentNotes(evidence: ClusterEvidence, steps: readonly RepairStep[]): readonly string[] {
  if (defragmented(steps).length === 0) return [];
  const isAlone = quorumStateOf(evidence).voters.length === 1;
  return [
    isAlone
      ? 'All requests wait while it is defragmented.'
      : 'Requests to a member wait while it is defragmented. Clients that time out go on at another one.',
    ...defragDangers(evidence, steps),
  ];
}
