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
    throw new Failure('USAGE', '--try needs --backup', { remedy: 'name a snapshot, or a folder with snapshots' });
  if (flags.has('upgrade-to'))
    throw new Failure('USAGE', '--try does not go with --upgrade-to', { remedy: 'leave it out' });
}

export async function withTry(of: Evidence, interrupts: Interrupts): Promise<Evidence> {
  if (of.kind === 'silence') return of;
  if (of.kind === 'files') {
    const tried = await withTry({ ...of, kind: 'backup', evidence: of.backup! }, interrupts);
    return tried.kind === 'backup' ? { ...of, backup: tried.evidence } : of;
  }
  // The database of a data directory lacks the writes that only its log has.
  if (of.kind !== 'cluster' && (of.kind !== 'backup' || of.directory !== undefined))
    throw new Failure('USAGE', '--try is for a snapshot', { remedy: 'leave it out for data directories' });
  const backup = of.evidence.backup?.value ?? null;
  if (backup === null) return of;
  const members = of.kind === 'cluster' ? of.evidence.members : [];
  const tried = unfit(backup, members) ?? (await tryShown(backup, interrupts));
  return { ...of, evidence: { ...of.evidence, backup: found({ ...backup, tried }) } } as Evidence;
}

/** Other checks tell of these. */
function unfit(backup: BackupEvidence, members: BackupSubject['members']): TriedRestore | null {
  if (backup.damage !== null) return untried('it is damaged', null);
  if (backup.unread !== null) return untried('it is not unpacked', null);
  return isOfOthers(backup, members) ? untried('it is of another cluster', null) : null;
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
