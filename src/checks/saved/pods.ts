/** What etcd pods show: OOM kills, failed probes, crash loops. */
import type { Contribution, KnownMember, SavedInput } from './saved-input.ts';

export function podContribution(_input: SavedInput, _members: readonly KnownMember[]): Contribution {
  return { findings: [], clues: [] };
}
