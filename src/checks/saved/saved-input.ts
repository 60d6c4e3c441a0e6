/** The input of the diagnosis of files, and what each kind of saved evidence contributes to it. */
import type { MemberArtifacts } from '../../collect/member-artifacts.ts';
import type { SavedEvidence } from '../../collect/saved/saved-evidence.ts';
import type { Finding } from '../check.ts';
import type { Clue } from '../diagnosis/causes.ts';
import type { Profile } from '../profiles.ts';

export interface SavedInput extends Pick<MemberArtifacts, 'config' | 'story'> {
  /** When `bench check` ran. Prefer `saved.collectedAt`. */
  readonly checkedAt: string;
  readonly saved: SavedEvidence;
}

/** A member that the saved status or the logs show. */
export interface KnownMember {
  readonly name: string;
  /** The hosts in its URLs. */
  readonly addresses: readonly string[];
  /** Null if the files do not show it. */
  readonly isRunning: boolean | null;
}

export interface Contribution {
  /** Checks that stand by themselves, including those that pass. */
  readonly findings: readonly Finding[];
  /** Causes that may explain the findings of other evidence. One with a `finding` is reported even if it explains nothing. */
  readonly clues: readonly Clue[];
}

export type Contributor = (input: SavedInput, members: readonly KnownMember[], profile: Profile) => Contribution;
