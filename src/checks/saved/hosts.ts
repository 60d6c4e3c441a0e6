/** What dmesg, df and fio show about a host. */
import type { Contribution, KnownMember, SavedInput } from './saved-input.ts';

export function hostContribution(_input: SavedInput, _members: readonly KnownMember[]): Contribution {
  return { findings: [], clues: [] };
}
