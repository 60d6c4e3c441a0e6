/** The check of a backup that was restored, with `--try`. */
import { formatDurationMs } from '../base/duration.ts';
import { formatCount, formatList } from '../base/figures.ts';
import type { BackupEvidence } from '../collect/backup.ts';
import type { Seen } from '../collect/seen.ts';
import type { Restored } from '../collect/tried-restore.ts';
import { backupRules } from '../troubles/rules.gen.ts';
import { type Check, type CheckJudgement, type Finding, judgeAll } from './check.ts';

const rule = backupRules['backup-restore'];

export const restoreCheck: Check<BackupEvidence> = {
  ...rule,
  judge: (backup) => {
    const { file, tried } = backup;
    if (tried === undefined) return { status: 'skip', evidence: 'it needs --try' };
    if (tried.outcome === 'restored') return judgeRestored(backup, tried);
    const said = tried.words === null ? '' : `: ${tried.words}`;
    if (tried.outcome === 'refused')
      return { status: 'fail', evidence: `${file} does not restore with ${tried.server}${said}` };
    if (tried.remedy === null) return { status: 'skip', evidence: `not tried: ${tried.why}` };
    return {
      status: 'warn',
      evidence: `the try of ${file} has no result: ${tried.why}${said}`,
      why: 'Nobody knows whether it restores. The backup may be good.',
      remedy: tried.remedy,
    };
  },
};

function judgeRestored(backup: BackupEvidence, tried: Restored): CheckJudgement {
  const { server, whyNoEtcd, keys, keysInFile, isSame, alarms } = tried;
  if (!isSame) {
    const returned =
      keys === keysInFile
        ? 'other keys, values or revisions than the file has'
        : `${formatCount(keys, 'key')}, and the file has ${formatCount(keysInFile, 'key')}`;
    return { status: 'fail', evidence: `restored from ${backup.file}, ${server} returns ${returned}` };
  }
  if (alarms.length > 0) {
    return {
      status: 'warn',
      evidence: `${backup.file} restores with the alarm ${formatList(alarms)}`,
      why: 'A restore keeps alarms, so the restored cluster refuses writes.',
      remedy: alarms.includes('CORRUPT') ? rule.remedies.corrupt : rule.remedies.noSpace,
    };
  }
  const instead = whyNoEtcd === null ? '' : `; ${whyNoEtcd}`;
  return { status: 'pass', evidence: `${restoredWords(backup, tried)}; all are as in the file${instead}` };
}

/** None without `--try`. */
export function restoreFindings({ value: backup }: Seen<BackupEvidence>): Finding[] {
  return backup?.tried === undefined ? [] : judgeAll([restoreCheck], backup);
}

/** For the first line; null unless it was restored with all its keys. */
export function restoreWords(backup: BackupEvidence | null): string | null {
  return backup?.tried?.outcome === 'restored' && backup.tried.isSame ? restoredWords(backup, backup.tried) : null;
}

/** A key of etcd has no time, and that of the file may be the time of a copy. */
function restoredWords({ savedAt }: BackupEvidence, { server, restoreMs, keys, newestAt }: Restored): string {
  const time = newestAt === null ? `in a file dated ${timeWords(savedAt)}` : `the newest of ${timeWords(newestAt)}`;
  const took = formatDurationMs(
    restoreMs < 10_000 ? Math.ceil(restoreMs / 100) * 100 : Math.round(restoreMs / 1e3) * 1e3,
  );
  return `restores in ${took} with ${server}: ${formatCount(keys, 'key')}, ${time}`;
}

function timeWords(iso: string): string {
  return `${iso.slice(0, 19).replace('T', ' ')} UTC`;
}
