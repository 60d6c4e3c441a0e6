/**
 * Who runs etcd, and how a member is repaired there. What is right for an etcd of one's own loses data elsewhere: in k3s the first
 * server, started without its data, makes a new and empty Kubernetes.
 */
import type { ClusterEvidence, MemberEvidence } from '../../bench/evidence/cluster-evidence.ts';
import type { About } from './about.ts';
import type { HandStep, NamedMember, RepairStep } from './repair.ts';

/** The members that are in the list. */
export type Listing = Pick<ClusterEvidence, 'members'>;

type Named = Pick<MemberEvidence, 'name' | 'ownName'>;

/** Makes a cluster of the survivor alone. `prepare` has lines for its data directory, by the path of that, while etcd is stopped. */
export type Force = (
  members: readonly Named[],
  survivor: Named,
  prepare: (dataDirectory: string) => readonly string[],
) => readonly HandStep[];

export interface Distribution {
  /** `k3s`, `kubeadm`; `plain` for an etcd that somebody runs himself. */
  readonly id: string;
  /** As a sentence has it: `RKE2`. */
  readonly name: string;
  /** Where its steps are documented. */
  readonly source: string;
  /**
   * All steps, in order, that replace a member by an empty one which gets the data from the others. Null if this distribution has no
   * such way.
   */
  replace(evidence: Listing, member: MemberEvidence): readonly RepairStep[] | null;
}

/** A Kubernetes that brings its own etcd, and has its own ways for all that a plain etcd does with flags. */
export interface Kubernetes extends Distribution, About {
  /**
   * All steps that make a cluster of the only good member that is left, which the others then join, empty. Null if none are
   * documented.
   */
  revive(evidence: Listing, survivor: MemberEvidence): readonly RepairStep[] | null;
  /** The first steps of `revive`. Absent if the distribution takes a database alone, without its log. */
  readonly force?: Force;
  /** All steps that give all members the data of one backup. Null if the way of any etcd is right, with `stop` and `start`. */
  restore(backup: SavedBackup): readonly HandStep[] | null;
  /** Gives unused space back, to one member after the other. `plain` has the steps for any etcd. */
  defragment(plain: readonly RepairStep[], members: readonly MemberEvidence[]): readonly RepairStep[];
  /** Lines that stop etcd, and everything that reads from it, on one machine. Empty if `restore` has them. */
  readonly stop: readonly string[];
  readonly start: readonly string[];
}

export interface SavedBackup {
  /** A path. */
  readonly file: string;
  readonly members: readonly NamedMember[];
}
