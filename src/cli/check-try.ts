/** `bench check --backup --try`: restores the backup that the check has found, after all else was looked at. */
import { nowMs } from '../base/clock.ts';
import { Failure } from '../base/failure.ts';
import type { BackupEvidence } from '../collect/backup.ts';
import { found } from '../collect/seen.ts';
import { type TriedRestore, untried } from '../collect/tried-restore.ts';
import { tryBackup } from '../bench/targets/try-backup.ts';
import { type BackupSubject, isOfOthers } from '../checks/backup/backup-checks.ts';
import type { Evidence } from '../checks/evidence/evidence.ts';
import type { TypedFlags } from './flags.ts';
import type { Interrupts } from './interrupts.ts';
import { Progress, stderrSink } from './progress.ts';

/** Throws a Failure USAGE. */
export function demandBackup(flags: TypedFlags): void {
  if (!flags.has('backup'))
    throw new Failure('USAGE', '--try needs --backup', {
      remedy: 'pass a snapshot or a directory of snapshots in --backup',
    });
  if (flags.has('upgrade-to'))
    throw new Failure('USAGE', '--try cannot be combined with --upgrade-to', { remedy: 'omit one of the two flags' });
}

export async function withTry(of: Evidence, interrupts: Interrupts): Promise<Evidence> {
  if (of.kind === 'silence') return of;
  if (of.kind === 'files') {
    const tried = await withTry({ ...of, kind: 'backup', evidence: of.backup! }, interrupts);
    return tried.kind === 'backup' ? { ...of, backup: tried.evidence } : of;
  }
  // The database of a data directory lacks the writes that only its log has.
  if (of.kind !== 'cluster' && (of.kind !== 'backup' || of.directory !== undefined))
    throw new Failure('USAGE', '--try applies only to snapshots', {
      remedy: 'omit --try when checking data directories',
    });
  const backup = of.evidence.backup?.value ?? null;
  if (backup === null) return of;
  const members = of.kind === 'cluster' ? of.evidence.members : [];
  const tried = unfit(backup, members) ?? (await tryShown(backup, interrupts));
  return { ...of, evidence: { ...of.evidence, backup: found({ ...backup, tried }) } } as Evidence;
}

/** Other checks tell of these. */
function unfit(backup: BackupEvidence, members: BackupSubject['members']): TriedRestore | null {
  if (backup.damage !== null) return untried('the backup is corrupt', null);
  if (backup.unread !== null) return untried('the backup could not be decompressed', null);
  return isOfOthers(backup, members) ? untried('the backup belongs to another cluster', null) : null;
}

async function tryShown(backup: BackupEvidence, interrupts: Interrupts): Promise<TriedRestore> {
  const progress = new Progress(stderrSink(), nowMs);
  try {
    return await tryBackup(backup, {
      signal: interrupts.stop,
      onFirstWrite: () => interrupts.watch(),
      onStep: (words) => progress.status(words),
    });
  } finally {
    progress.clear();
    interrupts.release();
  }
}
