/** What the files lack, with the commands that collect it on this distribution. */
import type { Answer, Remarks } from '../answer.ts';
import type { SavedInput } from './saved-input.ts';

/** Empty if the cause is confirmed, or if more evidence would not change the result. */
export function missingEvidence(_input: SavedInput, _answer: Answer): readonly Remarks[] {
  return [];
}
