/** What a repair over ssh observes before each step. It is plain data, from real hosts or from the model in test/fix/model. */
import { canStart } from '../../checks/directories/choice.ts';
import type { NamedMember } from '../../checks/repairs/repair.ts';
import type { DirectoryEvidence, LogEvidence } from '../../collect/directories.ts';
import type { Journal } from '../../collect/repair-journal.ts';
import type { PastMembers, PastRestore } from '../../collect/repair-marks.ts';

export interface State {
  readonly hosts: readonly HostState[];
  /** Every cluster that serves linearizable reads, on these hosts or on the members that they list. */
  readonly quorums: readonly Quorum[];
  /** Listed members that are on none of the hosts, and accept connections. */
  readonly outsiders: readonly Outsider[];
  /** Snapshots on this machine of members that ran on deleted files. `isSettled` once a restore has asked about one. */
  readonly rescued: readonly (Copy & { readonly isSettled: boolean })[];
}

/** The name and the peer URLs are those of its configuration. */
export interface HostState extends NamedMember {
  /** The ssh destination. */
  readonly host: string;
  readonly initialCluster: readonly NamedMember[];
  /** It has `--enable-v2`. The keys of that API are in no Copy. */
  readonly servesV2: boolean;
  /** `failing`: etcd is not running, but systemd or the kubelet may start it at any moment. `stopping` is the reverse. */
  readonly service: 'running' | 'stopping' | 'failing' | 'stopped';
  /** Null unless it serves. */
  readonly memberId: string | null;
  /** The cluster in which it serves. */
  readonly quorum: Quorum | null;
  /** It may serve other data than the rest of its quorum, so `data` is from this member itself. */
  readonly mayDiffer: boolean;
  /** The data directory has a `member` directory. */
  readonly hasFiles: boolean;
  /** In Unix time, when that directory was created. Without it, when its nearest ancestor last changed. Null if unknown. */
  readonly sinceSeconds: number | null;
  /** Identifies that directory, which etcd's IDs do not. */
  readonly directoryId: string;
  /** The same, but for a serving member it also changes with a restart or an abandoned repair. */
  readonly generation: string;
  /** etcd still runs on a database or WAL that was deleted, so a stop destroys its data. */
  readonly isUnlinked: boolean;
  /** etcd may not write to its data, or has no space for the next WAL segment. A write can then crash it. */
  readonly isDiskFull: boolean;
  /** Null if it has none, or if this run has put it there. */
  readonly data: Copy | null;
  /** The restore whose data waits next to the old data, and the one whose data is in place. */
  readonly stagedId: string | null;
  readonly installedId: string | null;
  /** As of the plan. A replacement reads them only on the hosts that do not serve. */
  readonly sideCopies: readonly SideCopy[];
  /** Where there may be data that cannot be compared. A replacement reads no mounts or volumes. */
  readonly hidden?: {
    /** The mount points that cover a database. */
    readonly mounts: readonly string[];
    /** Block devices that are not mounted. */
    readonly volumes: readonly string[];
    readonly archives: readonly string[];
    readonly isSearchCut: boolean;
  };
  /** The latest that put data here, even if that data has since been replaced or deleted. */
  readonly lastRestore: PastRestore | null;
  /** As of the last restore or replacement. It outlasts the data, and a member that has moved away has it too. */
  readonly lastMembers: PastMembers | null;
  /** The latest restore that has moved data aside here. For an undo, that data is among `sideCopies`. */
  readonly keptId: string | null;
  /** systemd has the temporary drop-in with which a member joins. */
  readonly hasDropIn: boolean;
  readonly journal: Journal | null;
}

/** Data that a repair or the user has moved aside, staged or saved. */
export interface SideCopy {
  /** `HOST:PATH`, or a path on this machine. */
  readonly place: string;
  /** Of the repair that has left it, or else the time of its last write in that format. */
  readonly id: string;
  readonly data: Copy;
  /** Nothing has taken its place yet, so it gets no more benefit of the doubt than the data of a member would. */
  readonly isCurrent: boolean;
  /** It is in an archive. */
  readonly isPacked?: boolean;
}

export interface Member extends NamedMember {
  /** Hexadecimal. */
  readonly id: string;
  readonly isLearner: boolean;
  /** Empty until it has served in this cluster. */
  readonly clientUrls?: readonly string[];
}

export interface Quorum {
  readonly clusterId: string;
  readonly members: readonly Member[];
  readonly leaderId: string;
  readonly revision: number;
  /** With an alarm, it rejects writes. */
  readonly alarm: 'CORRUPT' | 'NOSPACE' | null;
  /** The IDs of the members, learners included, that have just proven to be connected and caught up. */
  readonly serving: readonly string[];
  /** Those of them that may have other data than the rest, whether or not they are on the hosts. */
  readonly inconsistent: readonly string[];
  /** By ID, how the serving learners compare with a voter. Only read for a replacement. */
  readonly learners: ReadonlyMap<string, LearnerComparison>;
  /** Taken after the data of the hosts was read. Null if there is nothing to compare it with. */
  readonly data: Copy | null;
}

export type LearnerComparison = 'equal' | 'different' | { readonly error: string };

export interface Outsider extends NamedMember {
  /** Null if it does not report that. */
  readonly cluster: { readonly id: string; readonly members: readonly NamedMember[] } | null;
}

/** The keys of a data directory, of a snapshot file or of a serving cluster. */
export interface Copy {
  /** A snapshot of it on this machine. */
  readonly file: string;
  /** Null for a snapshot file, and without a WAL. */
  readonly clusterId: string | null;
  /** Null unless it is a data directory with a WAL. */
  readonly log: LogEvidence | null;
  readonly members: readonly Member[];
  readonly revision: number;
  /** Later revisions are from Raft entries that may never have been committed. */
  readonly committedRevision: number;
  /** etcd syncs a new commit index only with the next entry. Without a database, even an old last write then looks uncommitted. */
  readonly isCommitUnknown?: boolean;
  /** The last write of the data that it was restored from, if that is known. It may have been a deletion. */
  readonly sourceRevision?: number;
  /** Of its last Raft entry. The term is 0 without a WAL, and infinite for a serving cluster. */
  readonly term: number;
  readonly index: number;
  /** The live keys, by a hash of their names. */
  readonly keys: ReadonlyMap<number, KeyState>;
  /** The `putOf` of the puts that it still has. Within `historySpan`, that is all of them. */
  readonly history: ReadonlySet<number>;
  readonly historySpan: { readonly after: number; readonly upTo: number };
  /** By Raft index, a hash of each write in its WAL. A write has a unique request ID, and outlasts a compaction there. */
  readonly entries: ReadonlyMap<number, number>;
  /** `entries` has every write after this index. Infinite if no WAL was read. */
  readonly entriesAfter: number;
  /** The keys that only its WAL deletes. */
  readonly unappliedDeletions: ReadonlySet<number>;
  readonly auth: AuthState;
  /** False if it is corrupt, and `keys` has only those that are left. */
  readonly isComplete: boolean;
  /** The incomplete salvages that it comes from. It may lack any write from before them. */
  readonly salvages: readonly string[];
  /** Null unless it is the directory from which etcd would start. */
  readonly directory: DirectoryEvidence | null;
}

/** Its users and roles. */
export interface AuthState {
  /** Grows with each change, and is odd while authentication is enabled. 0 if there has been none, or if they are corrupt. */
  readonly changes: number;
  readonly hash: string;
  /** Before 3.5, each member salted the passwords itself, and an upgrade keeps them. So this can differ within a cluster. */
  readonly passwordHash: string;
}

export interface KeyState {
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly valueHash: number;
  readonly hasLease: boolean;
}

export function sharesUrl(one: Pick<NamedMember, 'peerUrls'>, other: Pick<NamedMember, 'peerUrls'>): boolean {
  return one.peerUrls.some((url) => other.peerUrls.includes(url));
}

/** Such as etcd's default, which every cluster of one member may have. */
export function hasLoopbackUrl({ peerUrls }: NamedMember): boolean {
  return peerUrls.some((url) => /\/\/(localhost|127\.[\d.]+|\[::1]):/.test(url));
}

export function lists(members: readonly NamedMember[], wanted: NamedMember): boolean {
  return members.some((member) => sharesUrl(member, wanted));
}

export function memberIdOn({ memberId, data }: HostState): string | null {
  return memberId ?? data?.log?.memberId ?? null;
}

export function clusterIdOn({ quorum, data }: HostState): string | null {
  return quorum?.clusterId ?? data?.clusterId ?? null;
}

/** The member list of its cluster, as far as the host knows it. */
export function membersOn({ quorum, data }: HostState): readonly Member[] {
  return (quorum ?? data)?.members ?? [];
}

/** The host itself, and the members in its configuration and in its data. */
export function namedBy(host: HostState): readonly NamedMember[] {
  return [host, ...host.initialCluster, ...membersOn(host)];
}

/** A member that has never started has no name. */
export function labelOf({ name, peerUrls }: NamedMember): string {
  return name || peerUrls.join();
}

export function entryOf(host: HostState, { members }: Quorum): Member | undefined {
  return members.find((member) => sharesUrl(member, host));
}

export function isVoting(host: HostState, quorum: Quorum): boolean {
  return host.quorum === quorum && !entryOf(host, quorum)?.isLearner;
}

/** A member that rejects clients, as after its certificate has expired, can still vote. */
export function mayVote(host: HostState, quorum: Quorum): boolean {
  if (host.quorum !== null) return isVoting(host, quorum);
  return (
    host.service === 'running' && quorum.members.some(({ id, isLearner }) => !isLearner && id === memberIdOn(host))
  );
}

export function isStartable(host: HostState): boolean {
  return !!host.data?.directory && canStart(host.data.directory) && !wasUnlinked(host);
}

/** A repair has stopped it while it ran on deleted files. Those in their place lack its votes and its last writes. */
export function wasUnlinked({ service, installedId, journal }: HostState): boolean {
  const { id, steps = [] } = journal?.details ?? {};
  return steps.includes('unlinked') && service !== 'running' && installedId !== id;
}

/** False if all of its members on these hosts run on deleted files. */
export function isOnDisk(quorum: Quorum, hosts: readonly HostState[]): boolean {
  return hosts.some((host) => host.quorum === quorum && !host.isUnlinked);
}
