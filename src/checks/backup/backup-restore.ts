/** The check of a backup that was restored, with `--try`. */
import type { BackupEvidence } from '../../collect/backup.ts';
import type { Seen } from '../../collect/seen.ts';
import type { Restored } from '../../collect/tried-restore.ts';
import { backupRules } from '../../troubles/rules.gen.ts';
import { text } from '../../troubles/text/backup.gen.ts';
import { type Check, type CheckJudgement, type Finding, judgeAll } from '../check.ts';
import { isDated } from './backup-checks.ts';

const rule = backupRules['backup-restore'];

export const restoreCheck: Check<BackupEvidence> = {
  ...rule,
  judge: (backup) => {
    const { file, tried } = backup;
    if (tried === undefined) return { status: 'skip', evidence: text.restore.needsTry };
    if (tried.outcome === 'restored') return judgeRestored(backup, tried);
    const error = tried.words;
    if (tried.outcome === 'refused')
      return { status: 'fail', evidence: text.restore.rejected({ file, server: tried.server, error }) };
    const { why, remedy } = tried;
    if (remedy === null) return { status: 'skip', evidence: text.restore.skipped({ why }) };
    const evidence = text.restore.inconclusive({ file, why, error });
    return { status: 'warn', evidence, why: text.restore.inconclusiveWhy, remedy };
  },
};

function judgeRestored(backup: BackupEvidence, tried: Restored): CheckJudgement {
  const { whyNoEtcd, keys, keysInFile, isSame, alarms } = tried;
  const { file } = backup;
  if (!isSame) {
    const say = keys === keysInFile ? text.restore.otherContent : text.restore.otherCount;
    return { status: 'fail', evidence: say({ ...tried, file }) };
  }
  if (alarms.length > 0) {
    const remedy = alarms.includes('CORRUPT') ? rule.remedies.corrupt : rule.remedies.noSpace;
    return { status: 'warn', evidence: text.restore.alarm({ file, alarms }), why: text.restore.alarmWhy, remedy };
  }
  return { status: 'pass', evidence: text.restore.pass({ restored: restoreWords(backup)!, whyNoEtcd }) };
}

/** None without `--try`. */
export function restoreFindings({ value: backup }: Seen<BackupEvidence>): Finding[] {
  return backup?.tried === undefined ? [] : judgeAll([restoreCheck], backup);
}

/** For the headline; null unless the backup was restored with all its keys. */
export function restoreWords(backup: BackupEvidence | null): string | null {
  if (backup?.tried?.outcome !== 'restored' || !backup.tried.isSame) return null;
  const { server, restoreMs, keys, newestAt } = backup.tried;
  const tookMs = restoreMs < 10_000 ? Math.ceil(restoreMs / 100) * 100 : Math.round(restoreMs / 1e3) * 1e3;
  if (newestAt === null && !isDated(backup)) return text.restore.undated({ tookMs, server, keys });
  // etcd keys have no timestamps, and the file's may be that of a copy.
  const say = newestAt === null ? text.restore.withFileDate : text.restore.withNewestKey;
  return say({ tookMs, server, keys, time: (newestAt ?? backup.savedAt).slice(0, 19).replace('T', ' ') });
}
