/** Checks whether a disk is fast, steady and free enough for etcd's log. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatBytes, formatNumber, formatPerSecond } from '../../base/figures.ts';
import type { DiskWindow } from '../../collect/disk-test.ts';
import { disturbance } from '../../bench/result/other-users.ts';
import { found, known, type Seen, unseen } from '../../collect/seen.ts';
import { machineRules } from '../../troubles/rules.gen.ts';
import { sum } from '../../base/sum.ts';
import { type Check, check, type CheckJudgement, warnIf } from '../check.ts';
import { limitedBy, type Profile } from '../profiles.ts';
import { isNetworkFileSystem, isVolatileFileSystem } from '../run/server-checks.ts';
import { type HostSubject, loadClasses, type MachineEvidence, medianWindow, untested, untold } from './evidence.ts';

export type MachineCheck = Check<MachineEvidence>;

function tested(evidence: MachineEvidence): Seen<DiskWindow> {
  return evidence.disk.length === 0 ? unseen(untested) : found(medianWindow(evidence));
}

export const repeatRemedy = 'Repeat it while nothing else runs on this machine.';

const { syncMsMax } = machineRules['longest-sync'].limits;

const longestSync: MachineCheck = check({
  ...machineRules['longest-sync'],
  needs: tested,
  judge: (_, { disk, load }) => {
    const worst = disk.reduce((one, other) => (other.maxMs > one.maxMs ? other : one));
    if (worst.maxMs <= syncMsMax) return { status: 'pass', evidence: longestWords(worst) };
    const undisturbed = disk.find((window) => window.maxMs > syncMsMax && disturbance(window) === null);
    if (undisturbed !== undefined) return { status: 'fail', evidence: longestWords(undisturbed) };
    const evidence = `${longestWords(worst)}, while ${disturbance(worst)}`;
    return { status: 'skip', evidence, remedy: load?.verdict === 'PASS' ? undefined : repeatRemedy };
  },
});

function longestWords({ maxMs }: DiskWindow): string {
  return `the longest sync took ${formatDurationMs(maxMs)}`;
}

/** Nobody knows whether a disk is slow that others used. */
function slowUnlessDisturbed(isSlow: boolean, window: DiskWindow, evidence: string): CheckJudgement {
  const taken = isSlow ? disturbance(window) : null;
  return taken === null ? warnIf(isSlow, evidence) : { status: 'skip', evidence: `${evidence}, while ${taken}` };
}

const syncLatency = ({ fsync }: Profile): MachineCheck =>
  check({
    ...limitedBy(fsync, machineRules['sync-latency']),
    needs: tested,
    judge: (window) =>
      slowUnlessDisturbed(window.p99Ms > fsync.ms, window, `a sync needs ${formatDurationMs(window.p99Ms)} (p99)`),
  });

const syncRate: MachineCheck = check({
  ...machineRules['sync-rate'],
  needs: tested,
  judge: (window, { loadClass }) => {
    const wanted = loadClasses[loadClass].syncsPerSec;
    if (window.syncsPerSec >= wanted) return { status: 'pass', evidence: formatPerSecond(window.syncsPerSec) };
    const seen = `the disk makes ${formatNumber(window.syncsPerSec)} syncs a second, and ${wanted} are wanted`;
    return slowUnlessDisturbed(true, window, seen);
  },
});

const { steadyFactor } = machineRules['steady-disk'].limits;

const steadyDisk: MachineCheck = check({
  ...machineRules['steady-disk'],
  needs: tested,
  judge: (_, { disk, loadClass, load }) => {
    const rates = disk.map((window) => window.syncsPerSec);
    const [least, most] = [Math.min(...rates), Math.max(...rates)];
    const seen = `from ${formatNumber(least)} to ${formatNumber(most)} syncs a second`;
    const slow = least < loadClasses[loadClass].syncsPerSec;
    if (!slow || most <= steadyFactor * least) return { status: 'pass', evidence: seen };
    const status = load?.verdict === 'PASS' ? 'warn' : 'skip';
    return { status, evidence: `the disk makes ${seen}`, remedy: 'Stop what else uses it, and repeat.' };
  },
});

const storage: MachineCheck = check({
  ...machineRules.storage,
  needs: ({ host }) => known(host.storage, 'this system does not tell its file systems'),
  judge: ({ fileSystem, device, directory }) => {
    const seen = `${directory} is on ${device === fileSystem ? fileSystem : `${fileSystem} (${device})`}`;
    if (/^(overlay|aufs)/.test(fileSystem)) {
      const remedy = 'Keep the data of etcd on a volume, and name that with --dir.';
      return { status: 'warn', evidence: `${seen}, the layer of a container that ends with it`, remedy };
    }
    if (isVolatileFileSystem(fileSystem)) {
      const remedy = 'Name a folder on the disk for etcd with --dir.';
      return { status: 'skip', evidence: `${seen}, which is no disk`, remedy };
    }
    const isNetwork = isNetworkFileSystem(fileSystem);
    return warnIf(isNetwork, isNetwork ? `${seen}, a network file system` : seen);
  },
});

const { otherBytesMax } = machineRules['other-writers'].limits;

const otherWriters: MachineCheck = check({
  ...machineRules['other-writers'],
  needs: (evidence) =>
    evidence.disk.length === 0 ? unseen(untested) : known(evidence.writers.quietBytesPerSec, untold),
  judge: (quietBytes, evidence) => {
    const bytes = Math.max(quietBytes, medianWindow(evidence).otherBytesPerSec ?? 0);
    const seen = `others write ${formatBytes(bytes)} a second to this disk`;
    const [most] = evidence.writers.programs;
    if (bytes <= otherBytesMax || most?.name === 'etcd') return { status: 'pass', evidence: seen };
    const { remedy } = machineRules['other-writers'];
    if (most === undefined) return { status: 'warn', evidence: seen, remedy: `${remedy} Root sees who it is.` };
    return { status: 'warn', evidence: `${seen}, ${most.name} most of all` };
  },
});

export const ioPriority: Check<HostSubject> = check({
  ...machineRules['io-priority'],
  needs: ({ host }) => host.ioPriority,
  judge: ({ pid, threads }) => {
    const low = threads.filter(({ words }) => /^idle|prio [567]/.test(words));
    const shown = (low.length === 0 ? threads : low).map(({ words }) => `"${words}"`).join(' and ');
    const [lowCount, count] = [low, threads].map((some) => sum(some, (each) => each.count));
    const who =
      low.length === 0 || low.length === threads.length
        ? 'the etcd that runs here has'
        : `${lowCount} of ${count} threads of the etcd that runs here have`;
    const commands = low.length === 0 ? [] : [`ionice -c2 -n0 -p $(ls /proc/${pid}/task)`];
    return { ...warnIf(low.length > 0, `${who} the I/O priority ${shown}`), commands };
  },
});

const { freeBytesMin, segmentBytes } = machineRules['free-space'].limits;

export const freeSpace: Check<HostSubject> = check({
  ...machineRules['free-space'],
  needs: ({ host }) => known(host.freeBytes, host.ioPriority.missing ?? 'only root sees where etcd has its data'),
  judge: (ofData, { host: { logFreeBytes = Infinity } }) => {
    const freeBytes = Math.min(ofData, logFreeBytes);
    const evidence = `the disk${logFreeBytes < ofData ? ' of its log (--wal-dir)' : ''} has ${formatBytes(freeBytes)} left`;
    if (freeBytes >= segmentBytes) return warnIf(freeBytes < freeBytesMin, evidence);
    return {
      status: 'fail',
      effect: 'thin-margin',
      evidence: `${evidence}, and etcd ends as soon as it needs more`,
      remedy: 'Make room now.',
    };
  },
});

export const diskChecks = (profile: Profile): readonly MachineCheck[] => [
  longestSync,
  storage,
  steadyDisk,
  syncLatency(profile),
  syncRate,
  otherWriters,
  ioPriority,
  freeSpace,
];
