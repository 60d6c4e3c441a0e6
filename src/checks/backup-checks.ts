/** Checks of a backup: whether a cluster can be restored from it, and how much would be lost. Only with `--backup`. */
import { formatBytes, formatCount } from '../base/figures.ts';
import { shellLine } from '../base/shell-line.ts';
import type { BackupEvidence } from '../collect/backup.ts';
import type { MemberEvidence } from '../collect/cluster-evidence.ts';
import { packedWords, type Packing } from '../base/packing.ts';
import { type Seen, unseen } from '../collect/seen.ts';
import { backupRules } from '../troubles/rules.gen.ts';
import { type Check, check, about } from './check.ts';

export interface BackupSubject {
  readonly checkedAt: string;
  readonly backup: Seen<BackupEvidence>;
  /** The revision of the cluster; null without a cluster. */
  readonly clusterRevision: number | null;
  /** The members of the cluster; none without a cluster. */
  readonly members: readonly Pick<MemberEvidence, 'id' | 'peerUrls'>[];
  /** The command that saves a new backup. */
  readonly saveCommand: string;
}

type BackupCheck = Check<BackupSubject>;

/** etcdctl overwrites what is there, so each backup has a name of its own. */
export function saveWords(checkedAt: string): readonly string[] {
  return ['snapshot', 'save', `etcd-${checkedAt.slice(0, 16).replace(/[T:]/g, '-')}.db`];
}

const { hoursWarn, daysFail } = backupRules['backup-age'].limits;

const age: BackupCheck = {
  ...backupRules['backup-age'],
  judge: ({ backup, checkedAt, saveCommand }) => {
    const commands = [saveCommand];
    if (backup.value === null) return { status: 'fail', evidence: backup.missing, commands };
    const hours = (Date.parse(checkedAt) - Date.parse(backup.value.savedAt)) / 3.6e6;
    const evidence = `${backup.value.file} is ${ageWords(hours)} old`;
    if (hours <= hoursWarn) return { status: 'pass', evidence };
    return { status: hours <= 24 * daysFail ? 'warn' : 'fail', evidence, commands };
  },
};

export function ageWords(hours: number): string {
  if (hours < 1) return formatCount(Math.max(0, Math.floor(hours * 60)), 'minute');
  return hours < 48 ? formatCount(Math.floor(hours), 'hour') : formatCount(Math.floor(hours / 24), 'day');
}

const integrity: BackupCheck = check({
  ...backupRules['backup-integrity'],
  needs: newest,
  judge: (backup, { saveCommand }) => {
    const { file, bytes, damage, hasDamagedPages, hasHash, keys, packing, unread } = backup;
    if (unread !== null) {
      return {
        status: 'warn',
        evidence: `${file} is ${packedWords(packing)}: ${unread}`,
        why: 'Nobody knows whether it can be restored, and etcd does not restore it as it is.',
        remedy: 'Unpack it, and check what comes out.',
        commands: unpackCommands(backup),
      };
    }
    if (damage !== null) {
      const evidence = `${file} cannot be restored: ${damage}`;
      if (hasDamagedPages && hasHash) return { status: 'fail', evidence, ...damagedMember };
      return { status: 'fail', evidence, commands: [saveCommand] };
    }
    if (keys === 0) return { status: 'warn', evidence: `${file} has no keys`, ...emptyMember };
    const seen = `${formatBytes(bytes)}, and its sha256 fits`;
    if (hasHash && packing === null) return { status: 'pass', evidence: seen };
    if (hasHash) return { status: 'pass', evidence: `${seen}; it is ${packedWords(packing)}, so unpack it first` };
    return {
      status: 'warn',
      evidence: `${file} has no sha256: it is a copy of a member's database, or a snapshot that was not finished`,
      why: 'All pages in it fit together. Without a sha256 nobody can notice a value that has changed.',
      remedy: 'Save a snapshot instead. This one is restored with --skip-hash-check alone.',
      commands: [saveCommand],
    };
  },
});

const damagedMember = {
  why: 'Its sha256 fits, so the member that it was saved from has the same damage.',
  remedy: 'Save one from another member, and keep the backups before it.',
} as const;

const emptyMember = {
  why: 'After a restore of it the cluster has nothing.',
  remedy: 'Find out whether the member that it was saved from has lost its data, and keep the backups before it.',
} as const;

function newest({ backup }: BackupSubject): Seen<BackupEvidence> {
  return backup.value === null ? unseen('there is none') : backup;
}

/** They keep the file, and overwrite nothing. */
const unpackers: Readonly<Record<Packing, readonly string[]>> = {
  gzip: ['gunzip', '-k'],
  zip: ['unzip', '-n'],
  zstd: ['zstd', '-d'],
  xz: ['unxz', '-k'],
  bzip2: ['bunzip2', '-k'],
  lz4: ['lz4', '-dm'],
  tar: ['tar', '-xkf'],
  gpg: ['gpg', '--decrypt-files'],
  // They need a key or a cipher that only the owner knows.
  age: [],
  openssl: [],
};

/** Empty for what needs a key. */
export function unpackCommands({ file, packing }: BackupEvidence): string[] {
  const isArchive = /\.(tar(\.\w+)?|t[gxbz]\w+)$/.test(file);
  const words = packing === null ? [] : unpackers[isArchive ? 'tar' : packing];
  return words.length === 0 ? [] : [shellLine([...words, file])];
}

const origin: BackupCheck = check({
  ...backupRules['backup-revision'],
  needs: newest,
  judge: (backup, { clusterRevision, members, saveCommand }) => {
    const { file, revision, peerUrls } = backup;
    if (isOfOthers(backup, members)) {
      return {
        status: 'warn',
        evidence: `${file} is of another cluster: none of its members (${peerUrls!.join(', ')}) is in this one`,
        commands: [saveCommand],
      };
    }
    if (revision === null || clusterRevision === null) return { status: 'skip', evidence: 'its revision is not known' };
    const behind = clusterRevision - revision;
    if (behind >= 0) return { status: 'pass', evidence: `${formatCount(behind, 'revision')} behind the cluster` };
    return {
      status: 'warn',
      effect: 'wrong-data',
      evidence:
        `the cluster has older data than ${file}, which is ${formatCount(-behind, 'revision')} ahead of it: ` +
        'the cluster was restored from an older backup, or begun anew',
      ...about('revision-fall'),
    };
  },
});

/** Members keep their id or their peer URL through a restore. */
export function isOfOthers({ memberIds, peerUrls }: BackupEvidence, members: BackupSubject['members']): boolean {
  if (memberIds === null || peerUrls === null || memberIds.length === 0 || members.length === 0) return false;
  return !members.some(
    (member) => memberIds.includes(member.id) || member.peerUrls.some((url) => peerUrls.includes(url)),
  );
}

/** For a backup without its cluster. */
export const snapshotChecks: readonly BackupCheck[] = [age, integrity];

/** For a backup of the checked cluster. */
export const backupChecks: readonly BackupCheck[] = [...snapshotChecks, origin];
