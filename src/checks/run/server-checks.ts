/** Checks of the cluster during the load: members, leader and disks. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatCount } from '../../base/figures.ts';
import type { TargetInfo } from '../../bench/result/result.ts';
import { outagesOf, outageWords } from './outages.ts';
import { found, foundExcept, known, type Seen, unseen } from '../../collect/seen.ts';
import { runRules } from '../../troubles/rules.gen.ts';
import { check, warnIf } from '../check.ts';
import type { RunCheck, RunEvidence } from './run-check.ts';

/** A figure from the metrics of all members; `missing` says why they may not have it. */
function inMetrics<T>({ rounds, summary }: RunEvidence, value: T | null, missing: string): Seen<T> {
  const { unavailable } = summary.server;
  if (value === null) return unseen(unavailable === null ? missing : `no metrics from the server: ${unavailable}`);
  const silent = rounds.flatMap(({ server }) =>
    server.series.flatMap((each) => (each.unavailable === null ? [] : [[each.endpoint, each.unavailable] as const])),
  );
  return foundExcept(
    value,
    [...new Map(silent)].map(([name, why]) => ({ name, missing: why })),
  );
}

/** For what a drill does to members on purpose. */
function withoutDrill<T>({ workload }: RunEvidence, seen: Seen<T>): Seen<T> {
  return workload.events.length > 0 ? unseen('the drill takes members away') : seen;
}

export const members: RunCheck = check({
  ...runRules.members,
  needs: (evidence) => withoutDrill(evidence, found(evidence.rounds.flatMap(outagesOf))),
  judge: (outages, { rounds, target }) => {
    const seen = outages.map((outage) => outageWords(outage, rounds)).join('; ');
    return warnIf(outages.length > 0, seen || formatCount(target.endpoints.length, 'member'));
  },
});

export const leaderChanges: RunCheck = check({
  ...runRules['leader-changes'],
  needs: (evidence) => {
    const { server } = evidence.summary;
    const seen = server.leaderChanges !== null || server.lostLeader ? server : null;
    return withoutDrill(evidence, inMetrics(evidence, seen, 'the metrics of this load do not count them'));
  },
  judge: ({ leaderChanges: count, lostLeader }) => {
    if (count === 0 && !lostLeader) return { status: 'pass', evidence: 'no change' };
    const changes = count === null ? [] : [formatCount(count, 'leader change')];
    return {
      status: 'warn',
      evidence: [...changes, ...(lostLeader ? ['members without a leader'] : [])].join(', and '),
    };
  },
});

/** What the disks of members do again and again, each with its figure in the metrics. */
export const diskFigures = [
  { rule: runRules['wal-fsync-latency'], what: 'WAL fsync', field: 'walFsyncP99Ms' },
  { rule: runRules['backend-commit-latency'], what: 'backend commit', field: 'backendCommitP99Ms' },
] as const;

export type DiskFigure = (typeof diskFigures)[number];

/** Judges the median over all scrapes. A single slow second is in the evidence, but does not fail the check. */
export function diskCheck({ rule, what, field }: DiskFigure): RunCheck {
  return check({
    ...rule,
    needs: (evidence) =>
      inMetrics(evidence, evidence.summary.server[field], `${what} was not measured while requests ran`),
    judge: ({ median, max }, { target }) => {
      const seen = `p99 ${formatDurationMs(median)}, at worst ${formatDurationMs(max)}`;
      const volatile = volatileStorage(target);
      if (volatile !== null) return { status: 'skip', evidence: `${seen}, but ${volatile} is not a disk` };
      return warnIf(median > rule.limits.ms, seen);
    },
  });
}

/** File systems in memory, where an fsync costs nothing, and those of containers, which a cluster does not use. */
const volatileFileSystems = new Set(['tmpfs', 'ramfs', 'overlay', 'overlayfs', 'aufs', 'devtmpfs']);
const networkFileSystems = new Set(['nfs', 'nfs4', 'cifs', 'smb3', '9p', 'ceph', 'glusterfs', 'fuse.sshfs']);

export function isVolatileFileSystem(name: string): boolean {
  return volatileFileSystems.has(name);
}

export function isNetworkFileSystem(name: string): boolean {
  return networkFileSystems.has(name);
}

/** The name of the file system if it says nothing about a disk; null if it is on a disk, or unknown. */
export function volatileStorage(target: TargetInfo): string | null {
  const fileSystem = target.storage?.fileSystem ?? null;
  return fileSystem !== null && isVolatileFileSystem(fileSystem) ? fileSystem : null;
}

/** `ext4 (/dev/vda1)`; null if the server's disk is unknown. */
export function storageWords(target: TargetInfo): string | null {
  if (target.storage === null) return null;
  const { fileSystem, device } = target.storage;
  return device === fileSystem ? fileSystem : `${fileSystem} (${device})`;
}

export const storage: RunCheck = check({
  ...runRules.storage,
  needs: ({ target }) => known(storageWords(target), 'not known: bench did not start this server'),
  judge: (words, { target }) => {
    if (volatileStorage(target) !== null) {
      const remedy = 'Repeat with --out on the file system that the cluster will use.';
      return { status: 'skip', evidence: `the data was on ${words}, so this run says nothing about a disk`, remedy };
    }
    const isNetwork = isNetworkFileSystem(target.storage!.fileSystem);
    return warnIf(isNetwork, isNetwork ? `the data was on ${words}, a network file system` : words);
  },
});
