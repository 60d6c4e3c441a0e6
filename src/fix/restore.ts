/**
 * Prints how a cluster starts anew from a snapshot: for each machine, in order. It changes nothing itself, because the members
 * must be stopped, and the files are on other machines.
 */
import { basename } from 'node:path';
import { formatBytes, formatCount, formatList, formatNumber } from '../base/figures.ts';
import { shellLine } from '../base/shell-line.ts';
import type { BackupEvidence } from '../bench/evidence/backup.ts';
import { unpackCommands } from '../checks/backup-checks.ts';
import { ownRestore, serviceLines } from './own-restore.ts';
import {
  exchangeParts,
  newRevisions,
  type RestoredMember,
  restoreLine,
  restoreTool,
  stopWords,
  takesNewRevisions,
  usualPlaces,
} from './restore-lines.ts';
import { refused } from './procedure.ts';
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
  const listed = members === null ? saved.voters : typedMembers(members);
  const { words, isPlainToo } = ownRestore(backup, { ...saved, voters: listed });
  if (!isPlainToo) return words;
  const chosen = members === null ? knownMembers(backup.file, saved) : listed;
  return words + linesFor(backup, saved, chosen, timeOf(now));
}

/** For names of folders and clusters. */
export function timeOf(now: Date): string {
  return now.toISOString().replace(/\D/g, '').slice(0, 14);
}

/** Stands for a name that nobody has given yet. */
const unnamed = 'NAME';

/** Whoever is left out makes a second cluster, so nobody is guessed. */
function knownMembers(
  file: string,
  { voters, learners, missing, isVoteKnown }: SavedCluster,
): readonly RestoredMember[] {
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

function typedMembers(list: string): readonly RestoredMember[] {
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

function linesFor(
  { file, bytes, revision, keys, hasHash }: BackupEvidence,
  { release, learners, hasUsers, keyMarks }: SavedCluster,
  members: readonly RestoredMember[],
  time: string,
): string {
  const cluster = { snapshot: shellLine([basename(file)]), members, release, hasHash, token: `restored-${time}` };
  const kept = `before-${time}`;
  const content = [formatBytes(bytes), ...(keys === null ? [] : [formatCount(keys, 'key')])].join(', ');
  const machines = formatList(members.map(({ name, peerUrls }) => `${name} (${peerUrls.join(', ')})`));
  return [
    `${file} is whole: ${content}, up to revision ${formatNumber(revision ?? 0)}. All that was written later is lost.`,
    ...(hasHash ? [] : copyWords),
    ...(hasUsers ? ['Users are switched on in it, with the passwords and roles of that time.'] : []),
    '',
    `The new cluster has ${machines}.`,
    ...(release === '3.5' ? oldUrlWords : []),
    ...learners.map(
      ({ name, peerUrls }) => `${name || peerUrls.join()} was a learner. Stop it too, and add it again later.`,
    ),
    '',
    ...stopWords,
    ...serviceLines({ voters: members, keyMarks }, 'stop'),
    '',
    '2. Copy the snapshot to each machine of the new cluster. There, as root and in the folder of the copy, run its line.',
    '   It makes a new folder that is called DIR, and changes nothing else:',
    ...members.map((member) => `\n   # ${member.name}\n   ${restoreLine(member, cluster)}`),
    '',
    `   Where ${restoreTool(release)} is missing, "bench ctl" in its place does the same.`,
    '',
    '3. In the same folder, say where etcd has its data: DATA is its --data-dir, and WAL its --wal-dir, if it has one.',
    '',
    ...usualPlaces.map((line) => `   ${line}`),
    '',
    '   If the data of this machine are lost, make the folders anew, and give them to the user that etcd runs as:',
    '   mkdir -p "$DATA/member" "$WAL"',
    '',
    `4. Put the new data in place. The old ones are kept in ${kept}, beside them. If the first line finds no such file,`,
    '   nothing has changed: correct DATA or WAL.',
    '',
    `   ${exchangeParts(kept).join(' &&\n   ')}`,
    '',
    '5. When all machines are ready, start etcd on them.',
    ...serviceLines({ voters: members, keyMarks }, 'start'),
    '6. Restart what reads from etcd: in Kubernetes the API servers, then controllers, schedulers and kubelets.',
    ...(release === null ? unknownReleaseWords : []),
    ...(takesNewRevisions(release) ? [] : revisionWords(release)),
    '',
  ].join('\n');
}

const copyWords = [
  "It has no sha256, as a copy of a member's database: a value in it may have changed, and nobody can notice that.",
  'What only the log (WAL) of that member had is not in it.',
];

/** Releases 3.5.1 to 3.5.19 do not save a changed peer URL. */
const oldUrlWords = [
  'These URLs may be old, since etcd 3.5.1 to 3.5.19 does not save new ones. If a machine has another',
  '--initial-advertise-peer-urls, run this again with --initial-cluster=NAME=URL,... for all members.',
];

const unknownReleaseWords = [
  '',
  'It does not say of which release it is. etcd 3.4 restores with "etcdctl" in place of "etcdutl". For "bench node", move its data',
  'directory away in place of steps 2 to 4, and start each member with --restore SNAPSHOT.',
];

function revisionWords(release: string | null): readonly string[] {
  const since = { '3.4': '3.4.27', '3.5': '3.5.10' }[release ?? ''] ?? '3.4.27 and 3.5.10';
  return [
    '',
    `For Kubernetes, add ${newRevisions} to the lines of step 2, or its caches keep old data.`,
    `${restoreTool(release)} has these flags from ${since} on.`,
  ];
}
