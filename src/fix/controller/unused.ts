/**
 * Until the data of a restore serves, the data that it has moved aside is still that of the cluster. So a host with unused data is
 * described as it was before the install, and the step `uninstall` makes that true before anything else starts or moves its data.
 */
import type { Copy, HostState, Quorum } from './state.ts';

export interface ObservedHost extends Omit<HostState, 'unusedId'> {
  /** Null unless a restore has put the data there, and that data `isUntouched`. */
  readonly beforeInstall: Pick<HostState, 'data' | 'hasFiles' | 'installedId' | 'stagedId' | 'staged'> | null;
}

/** The log of a restore is in term 1, and a leader begins its own term with an entry. */
export function isUntouched({ isComplete, term }: Copy): boolean {
  return isComplete && term === 1;
}

/** Each restore has a cluster ID of its own. */
export function asBeforeUnusedInstalls(
  hosts: readonly ObservedHost[],
  quorums: readonly Quorum[],
): readonly HostState[] {
  const led = hosts
    .flatMap(({ data, beforeInstall }) => [data, beforeInstall?.data])
    .filter((copy) => copy && copy.term > 1);
  const usedIds = [...quorums, ...led].map((each) => each!.clusterId);
  return hosts.map(({ beforeInstall, ...host }) =>
    beforeInstall === null || usedIds.includes(host.data!.clusterId)
      ? { ...host, unusedId: null }
      : { ...host, ...beforeInstall, kept: null, unusedId: host.installedId },
  );
}
