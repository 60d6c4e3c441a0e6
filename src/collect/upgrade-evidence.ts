/** What is known of a cluster before an upgrade, beside its ClusterEvidence: plain data, which src/checks/upgrade judges. */
import type { StoredMember } from '../bolt/stored-members.ts';
import type { Seen } from './seen.ts';

export interface UpgradeEvidence {
  /** `3.6`, or `3.6.14`. */
  readonly to: string;
  /** Null if it does not matter on this way, as the two below. */
  readonly stored: Seen<readonly StoredList[]> | null;
  /** One for each member. */
  readonly replays: readonly { readonly memberId: string; readonly replay: Seen<ReplayEvidence> }[] | null;
  readonly hasUsers: Seen<boolean> | null;
}

/** The member list in one database. */
export interface StoredList {
  readonly from:
    | { readonly kind: 'directory'; readonly memberId: string }
    | { readonly kind: 'snapshot'; readonly memberId: string; readonly bytes: number }
    | { readonly kind: 'backup'; readonly file: string; readonly savedAt: string };
  readonly members: readonly StoredMember[];
}

/** What a member reads at its next start. It is in no backup. */
export interface ReplayEvidence {
  /** When its newest raft snapshot was written; null if it has none. */
  readonly snapshotAt: string | null;
  /** Keys, folders, users and roles of API v2 at the top of that snapshot. */
  readonly v2Keys: number;
  /** In the log after it. */
  readonly entries: number;
  /** Of these, requests of API v2 that etcd up to 3.5 has made itself, such as at each start. */
  readonly ownV2Requests: number;
  /** The other requests of API v2, by their method. */
  readonly v2Requests: Readonly<Record<string, number>>;
}
