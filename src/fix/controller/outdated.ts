/** Intact data that must not be started, because another host has later writes. */
import { isSameCluster } from './copies.ts';
import { type Copy, type HostState, isStartable, lists, memberIdOn } from './state.ts';

/**
 * A majority that has gone back to an earlier state can win the election before the member with the newest data is up. It counts its
 * votes by its own member list, whatever the newest data says.
 */
export function isOutdated(own: Copy, hosts: readonly HostState[]): boolean {
  const voters = own.members.filter(({ isLearner }) => !isLearner);
  const votesAgainst = (later: Copy, host: HostState): boolean =>
    mayStartEmpty(host) || ((isStartable(host) || host.isUnlinked) && isBehind(host.data!, later));
  return laterThan(own, hosts).some(
    (later) => 2 * hosts.filter((host) => lists(voters, host) && votesAgainst(later, host)).length > voters.length,
  );
}

/**
 * With `--initial-cluster-state=existing`, etcd without a WAL takes its old ID from the first peer that is up, and votes for it. An
 * unreadable database does not rule that out: a failed start of etcd 3.5 leaves one behind.
 */
export function mayStartEmpty({ isUnlinked, hasFiles, data }: HostState): boolean {
  return data === null || (!isUnlinked && (!hasFiles || data.log === null));
}

/** Its old data could only ever serve with other outdated members. */
export function wasRemoved(host: HostState, hosts: readonly HostState[]): boolean {
  const copies = host.data === null ? [] : [host.data, ...laterThan(host.data, hosts)];
  return copies.some(({ members }) => members.length > 0 && members.every(({ id }) => id !== memberIdOn(host)));
}

function laterThan(own: Copy, hosts: readonly HostState[]): readonly Copy[] {
  return hosts.flatMap(({ data }) => (data && isBehind(own, data) ? data : []));
}

/** Without a WAL, the index is that of the last applied entry. */
function isBehind(copy: Copy, other: Copy): boolean {
  const index = Math.max(copy.index, copy.log?.commitIndex ?? 0);
  return isSameCluster(copy, other) && index < (other.log?.commitIndex ?? other.index);
}
