/** The file `member/restored`, which a restore leaves in each data directory: one line of fields, separated by spaces. */
import type { PastRestore } from '../controller/state.ts';

export function formatRestoreMark({ id, revision, omittedCount, sourceRevision, origin }: PastRestore): string {
  return [id, revision, omittedCount, sourceRevision, origin.split(' ')[0]].join(' ');
}

export function parseRestoreMarks(lines: string): readonly PastRestore[] {
  return lines.split('\n').flatMap((line) => parseRestoreMark(line) ?? []);
}

/** Null for an empty text. Earlier versions wrote fewer fields, and those that are missing read as 0 or empty. */
export function parseRestoreMark(text: string): PastRestore | null {
  const [id, ...fields] = text.trim().split(' ');
  const [revision = 0, omittedCount = 0, sourceRevision = 0] = fields.map((field) => Number(field) || 0);
  return id ? { id, revision, omittedCount, sourceRevision, origin: fields[3] ?? '' } : null;
}
