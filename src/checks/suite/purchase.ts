/** What etcd used, what to buy, and what the tested hosts have. docs/sizing.md explains the method. */
import { maxOf } from '../../base/extremes.ts';
import { largestKnown } from '../../bench/measure/statistics.ts';
import type { Resource } from '../../bench/result/member-usage.ts';
import type { SuiteResult } from '../../bench/result/suite.ts';
import { loadClasses, loadClassFor, medianWindow } from '../../collect/machine-evidence.ts';
import type { Requirements } from '../verdict.ts';
import type { JudgedStep } from './step-criteria.ts';
import type { Purchase } from './suite-answer.ts';

const [gib, megabit] = [2 ** 30, 125e3];

/** Sizes that vendors commonly sell. Beyond the last, a size doubles. */
const sizes = {
  cores: [2],
  memoryGib: [8],
  diskGib: [20, 50, 100, 200, 500],
  writeIops: [500, 1_000, 2_000, 3_000, 5_000, 10_000],
  diskMegabytes: [50, 125, 250, 500],
  networkMegabits: [1_000, 10_000, 25_000],
} as const;

/** For the operating system. */
const systemGib = 1;
/** The database, its copy during a defragmentation, a snapshot, and the WAL. */
const quotasPerDisk = 4;

/** RKE2's requirements for a server, by the number of agents: https://docs.rke2.io/install/requirements. */
const controlPlanes = [
  { nodes: 225, cores: 2, memoryGib: 4 },
  { nodes: 450, cores: 4, memoryGib: 8 },
  { nodes: 1_300, cores: 8, memoryGib: 16 },
] as const;

/** Null unless the database had a steady state, without which memory and the disk have no size. */
export function purchaseOf(
  suite: SuiteResult,
  step: JudgedStep,
  { members, recommended }: Pick<Requirements, 'members' | 'recommended'>,
): Purchase | null {
  const { cores, memoryBytes, databaseBytes, writeIops, diskBytesPerSec, networkBytesPerSec, fsyncMs } = recommended;
  if (memoryBytes === null || databaseBytes === null) return null;
  const peak = (resource: Resource, unit = 1): number | null =>
    largestKnown(members.map(({ used }) => used[resource] && used[resource].peak / unit));
  const guide = loadClasses[loadClassFor(suite.neededPerSec)];
  const used = {
    cores: peak('cores'),
    memoryGib: peak('memoryBytes', gib),
    diskGib: peak('databaseBytes', gib),
    fsyncP99Ms: step.summary.server.allFsyncsP99Ms,
    writeIops: peak('writeIops'),
    diskMegabytes: peak('diskBytesPerSec', 1e6),
    networkMegabits: peak('networkBytesPerSec', megabit),
  };
  const buy = {
    cores: orderable('cores', cores, guide.cores),
    memoryGib: orderable('memoryGib', memoryBytes / gib + systemGib, guide.memoryGb),
    diskGib: orderable('diskGib', (quotasPerDisk * databaseBytes) / gib),
    fsyncP99Ms: fsyncMs,
    // Without an estimate for this file system, the peak gets the same factor for bursts.
    writeIops: orderable('writeIops', writeIops ?? 3 * (used.writeIops ?? 0), 4 * guide.syncsPerSec),
    diskMegabytes: orderable('diskMegabytes', (diskBytesPerSec ?? 0) / 1e6),
    networkMegabits: orderable('networkMegabits', (networkBytesPerSec ?? 0) / megabit),
  };
  return { used, buy, ...testedHosts(suite, used), controlPlane: controlPlaneFor(step) };
}

function orderable(quantity: keyof typeof sizes, ...needs: readonly number[]): number {
  const [need, all] = [maxOf(needs), sizes[quantity]];
  let size: number = all.find((each) => each >= need) ?? all.at(-1)!;
  while (size < need) size *= 2;
  return size;
}

function testedHosts(
  { placement, idle, fullLinks }: SuiteResult,
  used: Purchase['used'],
): Pick<Purchase, 'has' | 'lowerBounds'> {
  const tests = idle?.hosts ?? [];
  const hosts = placement?.hosts ?? tests.map(({ host }) => host);
  const least = (values: readonly (number | null | undefined)[], unit = 1): number | null =>
    values.length === 0 || values.some((value) => typeof value !== 'number')
      ? null
      : Math.min(...(values as number[])) / unit;
  const network = least(
    (fullLinks?.links ?? []).map(({ bytesPerSec }) => bytesPerSec),
    megabit,
  );
  const probed = (fullLinks?.wantedBytesPerSec ?? Infinity) / megabit;
  return {
    has: {
      cores: least(hosts.map(({ cores }) => cores)),
      memoryGib: least(
        hosts.map(({ memoryBytes }) => memoryBytes),
        gib,
      ),
      diskGib: least(
        tests.map(({ host }) => host.freeBytes),
        gib,
      ),
      fsyncP99Ms: largestKnown(tests.map((test) => medianWindow(test).p99Ms)),
      // Each fsync of the idle test is at least one write.
      writeIops: least(tests.map((test) => Math.max(medianWindow(test).syncsPerSec, used.writeIops ?? 0))),
      diskMegabytes: null,
      networkMegabits: network && Math.min(network, probed),
    },
    lowerBounds: network !== null && network >= probed ? ['writeIops', 'networkMegabits'] : ['writeIops'],
  };
}

function controlPlaneFor({ result: { workload } }: JudgedStep): Purchase['controlPlane'] {
  const nodes = workload.name === 'kubernetes' ? workload.parameters?.['nodes'] : undefined;
  if (nodes === undefined) return null;
  const fitting = controlPlanes.find((each) => nodes <= each.nodes);
  const { cores, memoryGib } = fitting ?? controlPlanes.at(-1)!;
  return { cores, memoryGib, isLeast: fitting === undefined };
}
