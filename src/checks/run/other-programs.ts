/** Checks whether bench and the servers had the machine for themselves. */
import { formatNumber } from '../../base/figures.ts';
import {
  cpuTakenWords,
  decidedByOthers,
  diskTakenWords,
  otherUsers,
  takeCpu,
  takeDisk,
} from '../../bench/result/other-users.ts';
import type { RunCause } from '../verdict.ts';
import { known } from '../../collect/seen.ts';
import { runRules } from '../../troubles/rules.gen.ts';
import { check } from '../check.ts';
import type { RunCheck, RunEvidence } from './run-check.ts';

/** The round in which others used the most CPU. Null in results of older releases. */
function worstRound({ rounds, target }: RunEvidence) {
  const known = rounds.flatMap((round) => {
    const others = otherUsers(round, target);
    return others === null ? [] : [{ round, others }];
  });
  return known.toSorted((a, b) => b.others.cpuCores - a.others.cpuCores)[0] ?? null;
}

export const otherPrograms: RunCheck = check({
  ...runRules['other-programs'],
  needs: (evidence) => known(worstRound(evidence), 'not measured'),
  judge: (worst, evidence) => {
    const { environment, rounds } = evidence;
    const cpu = cpuTakenWords(worst.others, environment.cpuCount);
    const disk = hasNeighbour(evidence) ? null : diskWriters(evidence);
    const taken = [...(takeCpu(worst.others, environment.cpuCount) ? [cpu] : []), ...(disk === null ? [] : [disk])];
    if (taken.length === 0) return { status: 'pass', evidence: cpu };
    const where = rounds.length === 1 ? '' : `in round ${formatNumber(worst.round.round + 1)} `;
    return { status: 'warn', evidence: `${where}${taken.join(', and ')}` };
  },
});

/** Bench itself has started a program that writes to the disk. */
function hasNeighbour({ target, workload }: RunEvidence): boolean {
  return Boolean(target.variant?.neighbour) || workload.events.some(({ action }) => action === 'neighbour');
}

/** Who else wrote much to the disk of the servers; null for nobody. */
export function diskWriters({ rounds, target }: Pick<RunEvidence, 'rounds' | 'target'>): string | null {
  for (const round of target.sharesHost ? rounds : []) {
    const others = otherUsers(round, target);
    if (others !== null && takeDisk(others, round)) return diskTakenWords(others);
  }
  return null;
}

/** Causes that a server may not have on a free machine. Others, such as a request that is too large, stay. */
const shortages: readonly string[] = [
  'host-cpu',
  'other-writers',
  'wal-fsync-latency',
  'backend-commit-latency',
  'leader-changes',
  'member-slow',
  'overload',
  'clients',
  'slow-watchers',
];

/** Whether a load may not have had these causes on a free machine. Others here slow no server on another one. */
export function areShortages(causes: readonly Pick<RunCause, 'id'>[], { sharesHost }: RunEvidence['target']): boolean {
  return causes.every(({ id }) => (sharesHost ? shortages.includes(id) : id === 'host-cpu'));
}

/** What others took all the time, if a load that failed for these causes might hold without them; null if not. */
export function spoiltByOthers(
  { rounds, target, environment }: Pick<RunEvidence, 'rounds' | 'target' | 'environment'>,
  causes: readonly Pick<RunCause, 'id'>[],
): string | null {
  if (!areShortages(causes, target)) return null;
  const taken = rounds.flatMap((round) => decidedByOthers(round, target, environment.cpuCount) ?? []);
  return taken[0] ?? null;
}
