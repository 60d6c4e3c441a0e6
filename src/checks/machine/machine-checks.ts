/** Checks whether a machine can carry etcd. The result of the load decides; everything else is a warning. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatBytes, formatCount, formatNumber, formatShare } from '../../base/figures.ts';
import { disturbance, stealFractionMax, stolenWords } from '../../bench/result/other-users.ts';
import { known, type Seen, unseen } from '../../collect/seen.ts';
import { machineRules } from '../../troubles/rules.gen.ts';
import { sum } from '../../base/sum.ts';
import { type Check, check, warnIf } from '../check.ts';
import type { Profile } from '../profiles.ts';
import { diskChecks, freeSpace, ioPriority, type MachineCheck, repeatRemedy } from './disk-checks.ts';
import {
  type HostSubject,
  type LoadEvidence,
  loadClasses,
  type MachineEvidence,
  untested,
  untold,
} from './evidence.ts';

const load: MachineCheck = check({
  ...machineRules.load,
  needs: ({ load: seen, leftOut }): Seen<LoadEvidence> => {
    if (leftOut === undefined) return known(seen, '--no-load');
    const remedy = machineRules.load.remedies.untested;
    return { value: null, missing: `nothing was tested: ${leftOut}`, remedy };
  },
  judge: ({ verdict, tested, cause, p99Ms }, evidence) => {
    const p99 = p99Ms === null ? '' : `, p99 ${formatDurationMs(p99Ms)}`;
    if (verdict === 'PASS') return { status: 'pass', evidence: `${tested} carried it${p99}` };
    if (verdict !== 'FAIL') return { status: 'skip', evidence: cause, remedy: repeatRemedy };
    const taken = takenFromLoad(evidence);
    if (taken !== null) return { status: 'skip', evidence: `${taken}, and ${cause}`, remedy: repeatRemedy };
    return { status: 'fail', evidence: cause };
  },
});

/** What others took before or during the load; null if it was too little to spoil it. */
export function takenFromLoad({ load: seen, disk }: MachineEvidence): string | null {
  const meanwhile = { stealFraction: seen?.stealFraction ?? null, cpuFraction: null, otherBytesPerSec: null };
  return [meanwhile, ...disk].map(disturbance).find((words) => words !== null) ?? null;
}

const steal: MachineCheck = check({
  ...machineRules['cpu-steal'],
  needs: (evidence) => {
    const shares = evidence.disk.flatMap(({ stealFraction }) => stealFraction ?? []);
    const mean = sum(shares, (share) => share) / shares.length;
    return evidence.disk.length === 0 ? unseen(untested) : known(shares.length === 0 ? null : mean, untold);
  },
  judge: (mean) => warnIf(mean > stealFractionMax, stolenWords(mean)),
});

const cores: MachineCheck = {
  ...machineRules.cores,
  judge: ({ host, loadClass }) => {
    const wanted = loadClasses[loadClass].cores;
    if (host.cores >= wanted) return { status: 'pass', evidence: formatNumber(host.cores) };
    return {
      status: 'warn',
      evidence: `${formatCount(host.cores, 'core')}, and the guide asks for ${wanted}`,
      remedy: `Take a machine with ${wanted} cores for a cluster of this size.`,
    };
  },
};

const { heldBackShareMax } = machineRules['cpu-quota'].limits;
/** Ten seconds, because a period is 100 ms. */
const periodsMin = 100;

const cpuQuota: Check<HostSubject> = check({
  ...machineRules['cpu-quota'],
  needs: ({ host }) => known(host.cpuQuota, untold),
  judge: ({ cores: allowed, periods, heldBack }, { host, loadClass }) => {
    if (allowed === null) return { status: 'pass', evidence: 'there is none' };
    const share = periods < periodsMin ? 0 : heldBack / periods;
    const met = share === 0 ? '' : `, and was used up in ${formatShare(share)} of its periods`;
    const wanted = Math.min(loadClasses[loadClass].cores, host.cores);
    return warnIf(allowed < wanted || share > heldBackShareMax, `a quota allows ${formatCount(allowed, 'core')}${met}`);
  },
});

/** The firmware and the kernel use a part of the memory. */
const memorySlack = 0.9;

const memory: MachineCheck = {
  ...machineRules.memory,
  judge: ({ host, loadClass }) => {
    const wanted = loadClasses[loadClass].memoryGb;
    const seen = formatBytes(host.memoryBytes);
    if (host.memoryBytes >= wanted * 1e9 * memorySlack) return { status: 'pass', evidence: seen };
    return {
      status: 'warn',
      evidence: `${seen} of memory, and the guide asks for ${wanted} GB`,
      remedy: `Take a machine with ${wanted} GB for a cluster of this size.`,
    };
  },
};

const swap: MachineCheck = check({
  ...machineRules.swap,
  needs: ({ host }) => known(host.swapBytes, untold),
  judge: (bytes) => warnIf(bytes > 0, bytes === 0 ? 'none' : `${formatBytes(bytes)} of swap`),
});

const { openFilesMin } = machineRules['file-limit'].limits;

const fileLimit: MachineCheck = check({
  ...machineRules['file-limit'],
  needs: ({ host }) => known(host.openFilesMax, untold),
  judge: (most) =>
    warnIf(most < openFilesMin, `${formatNumber(most)}${most < openFilesMin ? ' files may be open' : ''}`),
});

/** Checks that need no load, for the machine of a running member. */
export const hostChecks: readonly Check<HostSubject>[] = [freeSpace, ioPriority, cpuQuota];

export const machineChecks = (profile: Profile): readonly MachineCheck[] => [
  load,
  steal,
  ...diskChecks(profile),
  cores,
  cpuQuota,
  memory,
  swap,
  fileLimit,
];
