/**
 * Restores of a Kubernetes that has a way of its own. Its API servers would go on with what they remember, and some distributions keep
 * more in etcd than a plain restore puts right: certificates, tokens, the list of servers.
 */
import { resolve } from 'node:path';
import { capital, formatBytes, formatNumber } from '../base/figures.ts';
import { shellLine } from '../base/shell-line.ts';
import type { BackupEvidence } from '../bench/evidence/backup.ts';
import type { Distribution, Kubernetes } from '../checks/repairs/distribution.ts';
import type { HandStep } from '../checks/repairs/repair.ts';
import { isKubernetes, whoHas } from '../checks/repairs/who-runs-it.ts';
import type { SavedCluster } from './saved-cluster.ts';

type Saved = Pick<SavedCluster, 'voters' | 'keyMarks'>;

function runnersOf({ voters, keyMarks }: Saved): readonly Distribution[] {
  return whoHas({ members: voters, keys: keyMarks, certificates: [] });
}

export interface OwnRestore {
  /** Complete instructions. Empty if no distribution that can have written the backup has a way of its own. */
  readonly words: string;
  /** The lines for any etcd are right, too, or may be. */
  readonly isPlainToo: boolean;
}

export function ownRestore(backup: BackupEvidence, saved: Saved): OwnRestore {
  const runners = runnersOf(saved);
  const ways = runners.filter(isKubernetes).flatMap((distribution) => {
    const steps = distribution.restore({ file: fileOf(backup), members: saved.voters });
    return steps === null ? [] : [{ distribution, steps }];
  });
  const isPlainToo = ways.length < runners.length;
  if (ways.length === 0) return { words: '', isPlainToo };
  const { file, bytes, revision, hasHash } = backup;
  const lines = [
    `${file} is whole: ${formatBytes(bytes)}, up to revision ${formatNumber(revision ?? 0)}. All that was written later is lost.`,
    ...(hasHash ? [] : checksumWords(backup)),
    ...ways.flatMap(({ distribution, steps }) => ['', ...wayWords(distribution, steps, runners.length > 1)]),
    '',
    ...(isPlainToo ? ['If you start etcd yourself:', ''] : []),
  ];
  return { words: lines.join('\n'), isPlainToo };
}

/** What has to stop before etcd is restored, and starts after it: lines below a step for any etcd. */
export function serviceLines(saved: Saved, what: 'stop' | 'start'): readonly string[] {
  const [runner, ...others] = runnersOf(saved);
  if (runner !== undefined && others.length === 0 && isKubernetes(runner))
    return ['', `   With ${runner.name}, as root:`, ...runner[what].map((line) => `   ${line}`)];
  if (what === 'start' || saved.keyMarks.length === 0) return [];
  return [
    '   It has the data of a Kubernetes: stop all API servers first, because they go on with what they remember.',
  ];
}

export function wayWords(
  { name, danger, source }: Kubernetes,
  steps: readonly HandStep[],
  isDoubtful: boolean,
): string[] {
  return [
    isDoubtful ? `If ${name} runs this etcd:` : `${name} runs this etcd, and restores it in its own way. ${danger}`,
    `See ${source}`,
    ...steps.flatMap(({ where, lines }, i) => [
      '',
      `${i + 1}. ${capital(where)}:`,
      ...lines.map((line) => `   ${line}`),
    ]),
  ];
}

/**
 * With its checksum, which a copy of a database does not have: no distribution takes it without. Not beside the database, because k3s
 * moves that folder away before it reads the file.
 */
function fileOf({ file, hasHash }: BackupEvidence): string {
  return hasHash ? file : resolve('restore.db');
}

function checksumWords(backup: BackupEvidence): readonly string[] {
  const [file, whole] = [backup.file, fileOf(backup)].map((path) => shellLine([path]));
  return [
    'It has no checksum, as a copy of a database. Add one, because the restore asks for it:',
    '',
    `   (cat ${file}; openssl dgst -sha256 -binary ${file}) > ${whole}`,
  ];
}
