/** Whether members have CPU left. Slow syncs and late heartbeats are often nothing else. */
import { formatCount, formatNumber, formatShare } from '../../base/figures.ts';
import { type ClusterEvidence, cpuShare, cpuShareMax, type WorkEvidence } from '../../collect/cluster-evidence.ts';
import type { Seen } from '../../collect/seen.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { check } from '../check.ts';
import type { Explanation } from '../check-verdict.ts';
import { type ClusterCheck, inMetrics, type Told } from './needs.ts';
import { each } from './remedies.ts';

export const cpu: ClusterCheck = check({
  ...clusterRules.cpu,
  needs: looksAtCpu,
  judge: (all) => {
    const full = all.filter(([, looks]) => looks.every((work) => cpuShare(work)! >= cpuShareMax));
    const isCalm = all.every(([, looks]) => looks.every((work) => cpuShare(work)! < cpuShareMax * 0.75));
    if (full.length === 0) return { status: 'pass', isOver: isCalm, evidence: each(all, useWords) };
    return { status: 'warn', members: full.map(([member]) => member), evidence: each(full, useWords) };
  },
});

function looksAtCpu(evidence: ClusterEvidence): Seen<Told<readonly WorkEvidence[]>> {
  return inMetrics(evidence, ({ lately = [] }, { cpuQuota = null }) => {
    const looks = lately
      .map((work) => (cpuQuota !== null && cpuQuota < (work.cpus ?? Infinity) ? { ...work, cpus: cpuQuota } : work))
      .filter((work) => cpuShare(work) !== null);
    return looks.length === 0 ? null : looks;
  });
}

/** Not every server says how many CPUs it has. */
export function tellsCpu(evidence: ClusterEvidence): boolean {
  return looksAtCpu(evidence).value !== null;
}

function useWords(looks: readonly WorkEvidence[]): string {
  const { seconds, cpuSeconds, cpus } = looks.at(-1)!;
  if (!Number.isInteger(cpus))
    return `uses ${formatShare(Math.min(1, cpuShare(looks.at(-1)!)!))} of its quota of ${cpus} CPUs`;
  return `uses ${formatNumber(Math.round((10 * cpuSeconds!) / seconds) / 10)} of ${formatCount(cpus!, 'CPU')}`;
}

/** What the same members do slowly has this reason. */
export const fullCpu: Explanation<ClusterEvidence> = (_, troubles) => {
  const { members = [], evidence = '' } = troubles.get('cpu') ?? {};
  if (members.length === 0) return null;
  const slow = ['wal-fsync-latency', 'backend-commit-latency'].filter((id) =>
    troubles.get(id)?.members?.every((member) => members.includes(member)),
  );
  return {
    id: 'cpu',
    members,
    words: `Requests are slow because ${evidence}`,
    explains: ['cpu', ...slow, 'elections'],
  };
};
