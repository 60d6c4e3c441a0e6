/** What the errors of clients and wrappers show. */
import type { Contribution, KnownMember, SavedInput } from './saved-input.ts';

export function clientContribution(_input: SavedInput, _members: readonly KnownMember[]): Contribution {
  return { findings: [], clues: [] };
}
