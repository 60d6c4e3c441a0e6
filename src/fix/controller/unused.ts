/**
 * Until the data of a restore serves, the data that it has moved aside is still that of the cluster. So a host with unused data is
 * described as it was before the install, and the step `uninstall` makes that true before anything else starts or moves its data.
 */
import { isUnwritten, lossOf } from './copies.ts';
import type { Copy, HostState, Quorum } from './state.ts';

export interface ObservedHost extends Omit<HostState, 'unusedId' | 'unusedMembers' | 'displaced' | 'retired'> {
  /** All restores whose data waits here. */
  readonly stagedIds: readonly string[];
  /** Null unless a restore has put the data there, and that data `isUntouched`. */
  readonly beforeInstall: Pick<HostState, 'data' | 'hasFiles' | 'installedId' | 'stagedId' | 'staged'> | null;
  /** What the unfinished repairs have moved aside, by their IDs. Not read behind the data of a later restore that has served. */
  readonly moved: readonly { readonly id: string; readonly data: Copy }[];
}

/** The log of a restore is in term 1, and a leader begins its own term with an entry. The revision rules out etcdutl. */
export function isUntouched({ isComplete, term, committedRevision }: Copy): boolean {
  return isComplete && term === 1 && isUnwritten({ revision: committedRevision });
}

export function asBeforeUnusedInstalls(
  hosts: readonly ObservedHost[],
  quorums: readonly Quorum[],
): readonly HostState[] {
  const copies = hosts.flatMap(({ data, beforeInstall }) => [data, beforeInstall?.data ?? null]);
  // Each restore has a cluster ID of its own.
  const usedIds = [...quorums, ...copies.flatMap((copy) => (copy && copy.term > 1 ? copy : []))].map(
    ({ clusterId }) => clusterId,
  );
  const isUnproven = (data: Copy | null): boolean => !!data && isUntouched(data) && !usedIds.includes(data.clusterId);
  const hasOldData = hosts.some((host) => (host.beforeInstall ?? host).data !== null);
  return hosts.map(({ beforeInstall, moved, ...observed }) => {
    const isUnused = beforeInstall && hasOldData && isUnproven(observed.data) && !mayHaveServed(observed, hosts);
    const host = isUnused
      ? {
          ...observed,
          ...beforeInstall,
          kept: null,
          unusedId: observed.installedId,
          unusedMembers: observed.data!.members,
        }
      : { ...observed, unusedId: null, unusedMembers: [] };
    const { data, installedId } = host;
    const isLost = (old: Copy): boolean => data !== null && old.keys !== data.keys && lossOf(old, data) !== null;
    const unsettled = moved.filter(({ id }) => isUnproven(data) || id > (installedId ?? ''));
    return { ...host, retired: [], displaced: unsettled.map((each) => each.data).filter(isLost) };
  });
}

/** It takes a majority to serve. The members that are lost, corrupt or out of sight may have been one. */
function mayHaveServed(
  { installedId: id, data }: Pick<HostState, 'installedId' | 'data'>,
  hosts: readonly ObservedHost[],
): boolean {
  const witnesses = hosts.filter(
    (host) => host.stagedIds.includes(id!) || (host.installedId === id && host.beforeInstall !== null),
  );
  return 2 * witnesses.length < data!.members.length;
}
