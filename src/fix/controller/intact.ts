/** Whether a cluster without a quorum only needs to be started. */
import { choose } from '../../checks/directories/choice.ts';
import { disagreeOn, isSameCluster, lossOf } from './copies.ts';
import { type Copy, type HostState, isStartable, lists, memberIdOn } from './state.ts';

/** The hosts that would form a quorum, without losing a write, if they were started; null if there are too few. */
export function intactQuorum(hosts: readonly HostState[]): readonly HostState[] | null {
  const { way } = choose(hosts.flatMap(({ data }) => data?.directory ?? []));
  const first = way.is === 'start' && hosts.find(({ data }) => data?.directory === way.best)?.data;
  if (!first || mayBeOutdated(first, hosts) || hosts.some(({ data }) => data && lossOf(data, first))) return null;
  const startable = hosts.filter(isStartable);
  if (startable.some((host) => isOutvoted(host.data!, hosts) || hosts.some((other) => haveOtherLogs(host, other))))
    return null;
  // A member that was removed, or forced into a cluster of its own, must not start.
  return startable.filter(
    (host) =>
      first.members.some(({ id }) => id === memberIdOn(host)) &&
      (host.data!.members.length > 1 || first.members.length === 1),
  );
}

/** A member that has started on an empty disk vouches for nothing, and a repair may have left the others behind. */
export function mayBeOutdated({ revision, keys, members }: Copy, hosts: readonly HostState[]): boolean {
  const emptied = keys.size > 0 && hosts.some(({ data }) => data?.isComplete && data.revision <= 1);
  const witnesses = hosts.filter(({ data }) => data !== null && data.revision > 1);
  const isLeftBehind = hosts.some(
    ({ lastRestore, lastMembers }) => ((lastMembers ?? lastRestore)?.revision ?? 0) > revision,
  );
  return isLeftBehind || (emptied && 2 * witnesses.length <= members.length);
}

/** Only an intact database tells who has served. The members of one restore have the same log, even if some have never started. */
export function haveOtherLogs(one: HostState, other: HostState): boolean {
  if (!one.data?.isComplete || !other.data?.isComplete) return false;
  if (one.installedId !== null && one.installedId === other.installedId) return false;
  return [one, other].some((each) => disagreeOn(memberIdOn(each), one.data!, other.data!));
}

/**
 * A majority that has gone back to an earlier state can win the election before the member with the newest data is up. It counts its
 * votes by its own member list, whatever the newest data says.
 */
function isOutvoted(own: Copy, hosts: readonly HostState[]): boolean {
  const voters = own.members.filter(({ isLearner }) => !isLearner);
  const votesAgainst = (later: Copy, host: HostState): boolean =>
    mayStartEmpty(host) || ((isStartable(host) || host.isUnlinked) && isBehind(host.data!, later));
  return hosts.some(
    ({ data: later }) =>
      later !== null &&
      isBehind(own, later) &&
      2 * hosts.filter((host) => lists(voters, host) && votesAgainst(later, host)).length > voters.length,
  );
}

/**
 * With `--initial-cluster-state=existing`, etcd without a WAL takes its old ID from the first peer that is up, and votes for it. An
 * unreadable database does not rule that out: a failed start of etcd 3.5 leaves one behind.
 */
function mayStartEmpty({ isUnlinked, hasFiles, data }: HostState): boolean {
  return data === null || (!isUnlinked && (!hasFiles || data.log === null));
}

/** Without a WAL, the index is that of the last applied entry. */
function isBehind(copy: Copy, other: Copy): boolean {
  const index = Math.max(copy.index, copy.log?.commitIndex ?? 0);
  return isSameCluster(copy, other) && index < (other.log?.commitIndex ?? other.index);
}
