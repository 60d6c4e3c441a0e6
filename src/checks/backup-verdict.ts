/** The verdict on a backup without its cluster. */
import { formatBytes, formatCount, formatNumber } from '../base/figures.ts';
import { packedWords } from '../base/packing.ts';
import { shellLine } from '../base/shell-line.ts';
import type { BackupEvidence } from '../collect/backup.ts';
import type { ContentsEvidence } from '../collect/contents.ts';
import type { Seen } from '../collect/seen.ts';
import type { Answer } from './answer.ts';
import { saveWords, snapshotChecks } from './backup-checks.ts';
import { restoreFindings, restoreWords } from './backup-restore.ts';
import { judgeAll } from './check.ts';
import { checkAnswer, explain, severityOf } from './check-verdict.ts';
import { judgeContents } from './cluster/contents.ts';

export interface SnapshotEvidence {
  readonly checkedAt: string;
  readonly backup: Seen<BackupEvidence>;
  /** From `--contents`; null without it. */
  readonly contents: Seen<ContentsEvidence> | null;
}

export function judgeBackup({ checkedAt, backup, contents: read }: SnapshotEvidence): Answer {
  const subject = {
    checkedAt,
    backup,
    clusterRevision: null,
    members: [],
    saveCommand: shellLine(['etcdctl', ...saveWords(checkedAt)]),
  };
  const findings = [...judgeAll(snapshotChecks, subject), ...restoreFindings(backup)];
  const {
    file = null,
    bytes = 0,
    savedAt = '',
    revision = null,
    keys = null,
    packing = null,
    unread = null,
    tried,
  } = backup.value ?? {};
  const severity = severityOf(findings);
  const isUnknown = unread !== null || tried?.outcome === 'untried';
  const verdict = isUnknown && severity !== 'FAIL' ? 'INCONCLUSIVE' : severity;
  const about = [
    file,
    formatBytes(bytes),
    // Remedies have the revisions of several members compared.
    ...(revision === null ? [] : [`revision ${formatNumber(revision)}`]),
    ...(keys === null ? [] : [formatCount(keys, 'key')]),
    ...(packing === null ? [] : [packedWords(packing)]),
  ].join(', ');
  const restored = restoreWords(backup.value);
  const meaning = restored === null || verdict === 'FAIL' ? `${meanings[verdict]}: ${about}` : `${file} ${restored}`;
  return checkAnswer({
    verdict,
    meaning: file === null ? meanings[verdict] : meaning,
    checkedAt,
    causes: explain(subject, findings, []),
    findings,
    table: {
      kind: 'table',
      title: 'Newest backup',
      of: 'settings',
      columns: ['file', 'saved', 'size', 'revision'],
      rows:
        file === null ? [] : [[file, savedAt, formatBytes(bytes), revision === null ? '–' : formatNumber(revision)]],
    },
    contents: judgeContents(read, bytes),
  });
}

const meanings = {
  PASS: 'the cluster can be restored',
  WARNING: 'the cluster can be restored, and some of its data would be lost',
  FAIL: 'no backup to rely on',
  INCONCLUSIVE: 'nobody knows whether the cluster can be restored',
} as const;
