/** The evidence about a host for etcd. Plain data, which machine-checks.ts and disk-checks.ts judge. */
import type { DiskWindow, OtherWriters } from './disk-test.ts';
import type { HostEvidence } from './host-facts.ts';

/** The loads of `etcdctl check perf`, with the host sizes of etcd's hardware guide. */
export const loadClasses = {
  s: { putsPerSec: 150, cores: 2, memoryGb: 8, syncsPerSec: 50 },
  m: { putsPerSec: 1_000, cores: 4, memoryGb: 16, syncsPerSec: 50 },
  l: { putsPerSec: 8_000, cores: 8, memoryGb: 32, syncsPerSec: 500 },
  xl: { putsPerSec: 15_000, cores: 16, memoryGb: 64, syncsPerSec: 500 },
} as const;

export type LoadClass = keyof typeof loadClasses;

/** The smallest class that sends as many requests. */
export function loadClassFor(perSec: number): LoadClass {
  return (Object.keys(loadClasses) as LoadClass[]).find((name) => perSec <= loadClasses[name].putsPerSec) ?? 'xl';
}

export interface MachineEvidence {
  readonly checkedAt: string;
  readonly loadClass: LoadClass;
  /** With `--nodes`, the load is the Kubernetes workload of this size. */
  readonly nodes?: number;
  readonly host: HostEvidence;
  /** In the order in which they were measured. Empty if the test was left out. */
  readonly disk: readonly DiskWindow[];
  /** Other writers during the disk test, and in the second before. */
  readonly writers: OtherWriters;
  /** Null with `--no-load`, and if the tests were left out. */
  readonly load: LoadEvidence | null;
  /** Why nothing was tested. Absent if something was. */
  readonly leftOut?: string;
}

/** What can be judged of a host without a test. */
export type HostSubject = Pick<MachineEvidence, 'host' | 'loadClass'>;

/** The result of the load. */
export interface LoadEvidence {
  /** The verdict of its run, such as `PASS`. */
  readonly verdict: string;
  /** "etcd 3.4.23 on this machine" */
  readonly tested: string;
  /** False for `bench node`. Older bundles do not have it. */
  readonly isEtcd?: boolean;
  readonly cause: string;
  /** The ids of its causes, as in the verdict of a run. */
  readonly causeIds: readonly string[];
  readonly p99Ms: number | null;
  /** CPU steal during the load. */
  readonly stealFraction?: number | null;
}

/** The median window, so that a single good or bad one does not decide. */
export function medianWindow({ disk }: Pick<MachineEvidence, 'disk'>): DiskWindow {
  return [...disk].sort((a, b) => a.p99Ms - b.p99Ms)[Math.floor(disk.length / 2)]!;
}
