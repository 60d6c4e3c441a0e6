/** A machine that is ready for etcd, and what else one may be. */
import type { CheckWord } from '../../src/checks/verdict-words.ts';
import { found } from '../../src/collect/seen.ts';
import type { DiskWindow } from '../../src/collect/disk-test.ts';
import type { LoadEvidence, MachineEvidence } from '../../src/collect/machine-evidence.ts';

const gib = 1024 ** 3;
const idle = { cpuFraction: 0.2, stealFraction: 0, otherBytesPerSec: 20_000 };
const fast: DiskWindow = { syncsPerSec: 4_000, p99Ms: 0.9, maxMs: 12, ...idle };
const slow: DiskWindow = { syncsPerSec: 40, p99Ms: 38, maxMs: 210, ...idle };

const passed: LoadEvidence = {
  verdict: 'PASS',
  tested: 'etcd 3.5.30 on this machine',
  cause: '',
  causeIds: [],
  p99Ms: 4.2,
};

export const ready: MachineEvidence = {
  checkedAt: '2026-05-01T12:00:00.000Z',
  loadClass: 'm',
  host: {
    cores: 4,
    memoryBytes: 15.6 * gib,
    swapBytes: 0,
    openFilesMax: 524_288,
    freeBytes: 90 * gib,
    storage: { directory: '/var/lib', fileSystem: 'ext4', device: '/dev/sda1' },
    cpuQuota: { cores: null, periods: 0, heldBack: 0 },
    ioPriority: found({ pid: 812, threads: [{ words: 'none: prio 0', count: 12 }] }),
  },
  disk: [fast, fast, fast],
  writers: { quietBytesPerSec: 20_000, programs: [{ name: 'systemd-journal', bytesPerSec: 20_000 }] },
  load: passed,
};

const host = (change: Partial<MachineEvidence['host']>): MachineEvidence => ({
  ...ready,
  host: { ...ready.host, ...change },
});

export interface MachineCase {
  readonly what: string;
  readonly verdict: CheckWord;
  /** Checks that have something to say. */
  readonly says: readonly string[];
  readonly evidence: MachineEvidence;
}

const failed: LoadEvidence = {
  ...passed,
  verdict: 'FAIL',
  cause: 'the slowest request took 1.2 s, limit 500 ms, because WAL fsync p99 was 61 ms',
  causeIds: ['wal-fsync-latency'],
};
const shared = [0.03, 0.05, 0.04].map((stealFraction) => ({ ...fast, stealFraction }));

export const machineCases: readonly MachineCase[] = [
  {
    what: 'fails the load test on a slow disk',
    verdict: 'NOT READY',
    says: ['load', 'sync-latency', 'sync-rate'],
    evidence: {
      ...ready,
      disk: [slow, slow, slow],
      load: failed,
    },
  },
  {
    what: 'passes the load test on a slow disk',
    verdict: 'READY',
    says: ['sync-latency', 'sync-rate'],
    evidence: { ...ready, disk: [slow, slow, slow] },
  },
  {
    what: 'has no etcd in its PATH',
    verdict: 'READY',
    says: [],
    evidence: { ...ready, load: { ...passed, tested: "quorumbench's own node on this machine" } },
  },
  {
    what: 'has a disk that stalls for a second',
    verdict: 'NOT READY',
    says: ['longest-sync'],
    evidence: { ...ready, disk: [fast, { ...fast, maxMs: 1_100 }, fast] },
  },
  {
    what: 'passes the load test although its disk slows down over time',
    verdict: 'READY',
    says: ['steady-disk'],
    evidence: { ...ready, disk: [fast, fast, slow] },
  },
  {
    what: 'fails the load test on a disk that slows down over time',
    verdict: 'INCONCLUSIVE',
    says: ['load', 'steady-disk'],
    evidence: { ...ready, disk: [fast, fast, slow], load: failed },
  },
  {
    what: 'is tested on a tmpfs',
    verdict: 'INCONCLUSIVE',
    says: ['storage'],
    evidence: host({ storage: { directory: '/tmp', fileSystem: 'tmpfs', device: 'tmpfs' } }),
  },
  {
    what: 'is a container without a volume',
    verdict: 'READY',
    says: ['storage'],
    evidence: host({ storage: { directory: '/', fileSystem: 'overlay', device: 'overlay' } }),
  },
  {
    what: 'keeps its data on NFS',
    verdict: 'READY',
    says: ['storage'],
    evidence: host({ storage: { directory: '/data', fileSystem: 'nfs4', device: 'nas:/data' } }),
  },
  {
    what: 'passes the load test despite CPU steal',
    verdict: 'READY',
    says: ['cpu-steal'],
    evidence: { ...ready, disk: shared },
  },
  {
    what: 'fails the load test, with CPU steal during the disk test',
    verdict: 'INCONCLUSIVE',
    says: ['cpu-steal', 'load'],
    evidence: { ...ready, disk: shared, load: failed },
  },
  {
    what: 'fails the load test, with CPU steal only during that test',
    verdict: 'INCONCLUSIVE',
    says: ['load'],
    evidence: { ...ready, load: { ...failed, stealFraction: 0.1 } },
  },
  {
    what: 'has swap enabled and is short of cores, memory, file descriptors and free space',
    verdict: 'READY',
    says: ['cores', 'memory', 'swap', 'file-limit', 'free-space'],
    evidence: host({ cores: 1, memoryBytes: gib, swapBytes: gib, openFilesMax: 1_024, freeBytes: gib }),
  },
  {
    what: 'passes the load test although an fsync stalls for a second while the CPU is busy',
    verdict: 'READY',
    says: [],
    evidence: { ...ready, disk: [fast, fast, { ...fast, maxMs: 1_100, cpuFraction: 0.97 }] },
  },
  {
    what: 'has one-second fsync stalls while other processes write, and ran no load test',
    verdict: 'INCONCLUSIVE',
    says: ['longest-sync', 'other-writers'],
    evidence: {
      ...ready,
      disk: [fast, fast, fast].map((each) => ({ ...each, maxMs: 1_100, otherBytesPerSec: 60 * 1024 ** 2 })),
      load: null,
    },
  },
  {
    what: 'has one-second fsync stalls both with a busy and with an idle CPU',
    verdict: 'NOT READY',
    says: ['longest-sync'],
    evidence: { ...ready, disk: [{ ...fast, maxMs: 1_300, cpuFraction: 0.97 }, { ...fast, maxMs: 1_100 }, fast] },
  },
  {
    what: 'passes the load test on a disk that looks slow while the CPU is busy',
    verdict: 'READY',
    says: [],
    evidence: { ...ready, disk: [slow, slow, slow].map((each) => ({ ...each, cpuFraction: 0.97 })) },
  },
  {
    what: 'shares its disk with a backup',
    verdict: 'READY',
    says: ['other-writers'],
    evidence: {
      ...ready,
      writers: { quietBytesPerSec: 60 * 1024 ** 2, programs: [{ name: 'rsync', bytesPerSec: 58 * 1024 ** 2 }] },
    },
  },
  {
    what: 'throttles etcd with a CPU quota and an idle I/O priority',
    verdict: 'READY',
    says: ['cpu-quota', 'io-priority'],
    evidence: host({
      cpuQuota: { cores: 1.5, periods: 9_000, heldBack: 2_100 },
      ioPriority: found({
        pid: 812,
        threads: [
          { words: 'best-effort: prio 0', count: 1 },
          { words: 'idle', count: 11 },
        ],
      }),
    }),
  },
  {
    what: 'has a full WAL disk',
    verdict: 'NOT READY',
    says: ['free-space'],
    evidence: host({ freeBytes: 90 * gib, logFreeBytes: 0 }),
  },
  {
    what: 'already runs etcd, so that the disk and load tests are skipped',
    verdict: 'INCONCLUSIVE',
    says: ['load'],
    evidence: {
      ...ready,
      disk: [],
      writers: { quietBytesPerSec: null, programs: [] },
      load: null,
      leftOut: 'an etcd runs here (pid 812), and the test would slow it down',
    },
  },
  {
    what: 'has one core too few, and ran no load test',
    verdict: 'WARNING',
    says: ['cores'],
    evidence: { ...host({ cores: 3 }), load: null },
  },
];
