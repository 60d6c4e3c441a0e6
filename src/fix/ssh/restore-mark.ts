/** The file `member/restored`, which a restore leaves in each data directory: one line of fields, separated by spaces. */
import type { PastRestore } from '../controller/state.ts';

export interface RestoreMark extends PastRestore {
  /** The last write of the data that was restored. */
  readonly sourceRevision: number;
}

export function formatRestoreMark({ id, revision, omittedCount, sourceRevision }: RestoreMark): string {
  return [id, revision, omittedCount, sourceRevision].join(' ');
}

/** Null for an empty text. Earlier versions wrote fewer fields, and those that are missing read as 0. */
export function parseRestoreMark(text: string): RestoreMark | null {
  const [id, ...numbers] = text.trim().split(' ');
  const [revision = 0, omittedCount = 0, sourceRevision = 0] = numbers.map((field) => Number(field) || 0);
  return id ? { id, revision, omittedCount, sourceRevision } : null;
}
