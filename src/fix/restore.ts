/**
 * Prints how to start a new cluster from a snapshot. It changes nothing itself, because the members must be stopped, and their files
 * are on other hosts.
 */
import { basename, resolve } from 'node:path';
import { formatBytes, formatCount, formatNumber } from '../base/figures.ts';
import { shellLine } from '../base/shell-line.ts';
import type { BackupEvidence } from '../collect/backup.ts';
import { unpackCommands } from '../checks/backup-checks.ts';
import { isVendor } from '../checks/repairs/distribution.ts';
import type { NamedMember } from '../checks/repairs/repair.ts';
import { whoHas } from '../checks/repairs/who-runs-it.ts';
import { refused } from './procedure.ts';
import { stepsByDistribution } from './restore-steps.ts';
import { findBackup, type SavedCluster, savedCluster } from './saved-cluster.ts';

export interface RestoreRequest {
  /** A snapshot, a folder with snapshots, or a data directory. */
  readonly path: string;
  /** `--initial-cluster`, as for etcd: who the members are. Null if the snapshot has to say it. */
  readonly members: string | null;
  /** Names the new cluster. */
  readonly now: Date;
}

/** Throws a Failure for a file that cannot be restored, and if it is not certain who the members are. */
export async function restoreInstructions({ path, members, now }: RestoreRequest): Promise<string> {
  const backup = await findBackup(path);
  const unusable = (why: string, remedy: string): Error => refused(`${backup.file} cannot be restored: ${why}`, remedy);
  if (backup.damage !== null) throw unusable(backup.damage, 'give a file of "etcdctl snapshot save"');
  if (backup.keys === 0) throw unusable('it has no keys', 'give one of the cluster that has the data');
  if (backup.packing !== null) {
    const [unpack = 'unpack it with the tool that packed it'] = unpackCommands(backup);
    throw unusable('it is packed', `${unpack}, and give what comes out`);
  }
  const saved = await savedCluster(backup.file);
  const typed = members === null ? null : typedMembers(members);
  const listed = typed ?? saved.voters;
  const candidates = whoHas({ members: listed, keys: saved.keyMarks, certificates: [] });
  const { file, hasHash } = backup;
  // Not next to the database: k3s moves that directory away before it reads the file.
  const withHash = resolve(hasHash ? file : `restore-${timeOf(now)}.db`);
  return [
    ...describeBackup(backup, saved),
    ...(hasHash || !candidates.some(isVendor) ? [] : checksumLines(file, withHash)),
    '',
    ...stepsByDistribution(
      candidates,
      () => ({
        cluster: { snapshot: shellLine([basename(file)]), members: typed ?? knownMembers(file, saved), hasHash },
        ...{ saved, folder: null, isFromDirectory: !hasHash, time: timeOf(now) },
      }),
      () => ({
        task: 'restore',
        affected: listed,
        member: listed[0] ?? { name: unnamed, peerUrls: [] },
        file: withHash,
      }),
    ),
  ].join('\n');
}

function describeBackup(
  { file, bytes, revision, keys, hasHash }: BackupEvidence,
  { hasUsers }: SavedCluster,
): readonly string[] {
  const content = [formatBytes(bytes), ...(keys === null ? [] : [formatCount(keys, 'key')])].join(', ');
  const copy = [
    "As a copy of a member's database it has no SHA-256, so a changed value would go unnoticed.",
    'It lacks the writes that only the WAL of that member has.',
  ];
  return [
    `${file} is intact: ${content}, up to revision ${formatNumber(revision ?? 0)}. All later writes will be lost.`,
    ...(hasHash ? [] : copy),
    ...(hasUsers ? ['Authentication is enabled in it, with the passwords and roles of that time.'] : []),
  ];
}

function checksumLines(file: string, target: string): readonly string[] {
  const [from, to] = [file, target].map((path) => shellLine([path]));
  return [
    "A distribution's restore requires the checksum. Write a copy that has one:",
    '',
    `   (cat ${from} && openssl dgst -sha256 -binary ${from}) > ${to}`,
  ];
}

/** For names of folders and clusters. */
export function timeOf(now: Date): string {
  return now.toISOString().replace(/\D/g, '').slice(0, 14);
}

/** Stands for a name that nobody has given yet. */
const unnamed = 'NAME';

/** Whoever is left out makes a second cluster, so nobody is guessed. */
function knownMembers(file: string, { voters, learners, missing, isVoteKnown }: SavedCluster): readonly NamedMember[] {
  const names = new Set(voters.map(({ name }) => name));
  const areNamed = !names.has('') && names.size === voters.length;
  if (voters.length > 0 && areNamed && missing === 0 && isVoteKnown) return voters;
  const known = [...voters, ...(isVoteKnown ? [] : learners)].flatMap(({ name, peerUrls }) =>
    peerUrls.map((url) => `${name === '' ? unnamed : name}=${url}`),
  );
  const unknown = Array.from({ length: Math.max(missing, known.length === 0 ? 1 : 0) }, () => `${unnamed}=URL`);
  const list = [...known, ...unknown].join(',');
  throw refused(
    `${file} does not say for certain who the members are`,
    'name all that the new cluster is to have, with the --name and the --initial-advertise-peer-urls of their machines: ' +
      shellLine(['bench', 'fix', 'restore', file, `--initial-cluster=${list}`]),
  );
}

export function typedMembers(list: string): readonly NamedMember[] {
  const urls = new Map<string, readonly string[]>();
  for (const part of list.split(',')) {
    const [, name = '', url = ''] = /^([^=]+)=(https?:\/\/[^/\s]+:\d+)\/?$/.exec(part.trim()) ?? [];
    if (url === '' || /^NAME(-\d+)?$/.test(name) || [...urls.values()].flat().includes(url))
      throw refused(
        `--initial-cluster has "${part}"`,
        'it takes the name and the peer URL of each member, once: infra0=http://10.0.0.5:2380,infra1=http://10.0.0.6:2380',
      );
    urls.set(name, [...(urls.get(name) ?? []), url]);
  }
  return [...urls].map(([name, peerUrls]) => ({ name, peerUrls }));
}
