/**
 * A repair as data: `bench check` prints its steps as commands, and `bench fix` carries them out. So both say the same, and a test
 * can follow a plan on a real cluster. preconditions.ts declares what must be true before each step.
 */
import type { MemberEvidence } from '../../collect/cluster-evidence.ts';

/** What a restore adds to the revision. */
export const revisionBump = 1_000_000_000;

/** A member as `--initial-cluster` has it. */
export interface NamedMember {
  /** Its `--name`. */
  readonly name: string;
  readonly peerUrls: readonly string[];
}

export type RepairStep =
  /** Drops the history up to this revision, and waits until the pages are free. */
  | { readonly do: 'compact'; readonly revision: number }
  | { readonly do: 'defragment'; readonly member: MemberEvidence }
  /** Done already if somebody else than `from` leads. */
  | {
      readonly do: 'move-leader';
      readonly from: MemberEvidence;
      readonly to: MemberEvidence;
      /** The step only prepares the defragmentation of `from`, and shares its preconditions. */
      readonly isForDefragmentation?: true;
    }
  | { readonly do: 'disarm'; readonly alarm: 'NOSPACE' | 'CORRUPT' }
  /** Saves and checks a snapshot of a member that still answers, before its data go. */
  | { readonly do: 'save'; readonly member: MemberEvidence }
  /** `needsCopy`: a later step deletes the member's data, so an earlier manual step must have copied it. */
  | { readonly do: 'remove'; readonly member: MemberEvidence; readonly needsCopy?: true }
  | { readonly do: 'add'; readonly member: NamedMember; readonly isLearner: boolean }
  /** A learner that an earlier step adds has no id yet. */
  | { readonly do: 'promote'; readonly member: NamedMember & { readonly id?: string } }
  | HandStep;

/** Steps that only `bench check` prints: no repair of `bench fix` has them. */
export type PrintedStep =
  | RepairStep
  | { readonly do: 'update'; readonly member: MemberEvidence; readonly peerUrls: readonly string[] }
  | { readonly do: 'cancel-downgrade' };

export interface Upgrades {
  readonly members: readonly MemberEvidence[];
  /** `3.6.14`, or `3.6` for any of this release. */
  readonly to: string;
  /** Lines that bring a member back to what it ran before. */
  readonly back: readonly string[];
}

/** What no client of etcd can do: somebody types it on a machine, or where kubectl works. */
export interface HandStep {
  readonly do: 'by-hand';
  /** `on infra1`, `where kubectl works`: where the lines are typed. */
  readonly where: string;
  /** Shell lines. Consecutive commands form one `&&` chain; what no command can do is a comment. */
  readonly lines: readonly string[];
  /** Members that it stops or restarts, one at a time. */
  readonly stops?: readonly MemberEvidence[];
  /** Members whose data it takes out of service, if no `remove` step does. */
  readonly discards?: readonly MemberEvidence[];
  /** Members that it defragments. */
  readonly defragments?: readonly MemberEvidence[];
  /** Members that it upgrades. `bench fix` waits for them, in place of `until`. */
  readonly upgrades?: Upgrades;
  /** The postcondition, which `bench fix` waits for. Null if the cluster does not show it. */
  readonly until: {
    readonly member: NamedMember;
    /** `has-room`: its database is below the warning threshold of its quota. */
    readonly is: 'caught-up' | 'has-room';
    /** The member's id before it is replaced: a member that still has this id does not count. */
    readonly formerId?: string;
  } | null;
}

export const walSegmentBytes = 64_000_000;
