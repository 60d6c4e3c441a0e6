/** Whether a member that a repair has stopped may be started as it is. */
import { disagreeOn, fingerprintOf, type Loss, lossOf } from './copies.ts';
import { reachableMembers } from './invariants.ts';
import { isOutdated, wasRemoved } from './outdated.ts';
import {
  type Copy,
  hasDoubtfulRestore,
  type HostState,
  isStartable,
  lists,
  memberIdOn,
  membersOn,
  type Quorum,
  type State,
} from './state.ts';

/**
 * On an empty directory it would found a cluster, next to the data of another cluster it would split the clients, and a leader would
 * overwrite the writes that only this member has.
 */
export function mayRestart(host: HostState, state: State): boolean {
  const [{ data, journal, quorum }, { hosts, quorums }] = [host, state];
  if (quorum !== null) {
    const isLargest = quorums.every((each) => each === quorum || each.members.length < quorum.members.length);
    return isLargest && !host.isUnlinked && !wasRemoved(host, hosts);
  }
  if (data === null || !isStartable(host) || hasDoubtfulRestore(host)) return false;
  const isRestored = host.installedId !== null && host.installedId === journal?.details?.id;
  if (isRestored && reachableMembers(state, journal.details.restore?.omitted ?? []) !== null) return false;
  const own = quorums.find(({ members }) => members.some(({ id }) => id === memberIdOn(host)));
  if (own !== undefined) return mayRejoin(host, data, own, hosts);
  if (quorums.length > 0 || isOutdated(data, hosts) || wasRemoved(host, hosts)) return false;
  if (isLeftBehind(host, state)) return false;
  // Data that was restored by hand is in term 1, and loses the election to any member that runs out of sight.
  if (data.term === 1 && reachableMembers(state, []) !== null) return false;
  const relevant = hosts.filter(
    (other) => isRestored || !(isBystander(other, data, hosts) || wasDown(other, host, hosts)),
  );
  return relevant.every((other) => !hasOtherLog(host, data, other) && mayStartBeside(host, data, other, hosts));
}

/** Since its last repair, other hosts have been restored without it. Their data may be gone, but clients have seen its revision. */
export function isLeftBehind({ journal }: HostState, { hosts }: State): boolean {
  return hosts.some(
    ({ lastRestore, unusedId }) =>
      lastRestore !== null && unusedId === null && lastRestore.id > (journal?.details?.id ?? ''),
  );
}

/**
 * It had another cluster ID before the repair, and has not changed since, so Raft never touches its data. It has too few peers to
 * serve, or has been stopped ever since a restore left it out.
 */
function isBystander({ data: theirs, journal, service }: HostState, own: Copy, hosts: readonly HostState[]): boolean {
  if (!theirs?.clusterId || theirs.clusterId === own.clusterId) return false;
  const ours = hosts.filter(({ data }) => data?.clusterId === own.clusterId);
  const taken = theirs.members.filter((member) => lists(ours, member));
  const isLeftOut =
    service === 'stopped' &&
    !journal?.details?.steps.includes('stop') &&
    ours.some(
      ({ lastRestore }) =>
        lastRestore && lastRestore.revision > theirs.revision && lastRestore.revision <= own.revision,
    );
  return (
    (isLeftOut || 2 * taken.length > theirs.members.length) && journal?.details?.discards === fingerprintOf(theirs)
  );
}

/**
 * It was already down when one repair stopped a majority around `host`, and none of them has changed since. A restart only returns to
 * that state. A member that was restored by hand is excepted, because the user is about to start it.
 */
function wasDown(other: HostState, host: HostState, hosts: readonly HostState[]): boolean {
  const unchanged = hosts.filter(
    ({ data, journal }) =>
      data?.clusterId === host.data!.clusterId &&
      journal?.details?.id === host.journal?.details?.id &&
      journal?.details?.discards === fingerprintOf(data),
  );
  const stopped = unchanged.filter(({ journal }) => journal!.details!.steps.includes('stop'));
  const hasServedWithHost = membersOn(other).some(
    ({ id, clientUrls }) => id === memberIdOn(host) && clientUrls?.length,
  );
  const isLeftAlone = other.service === 'stopped' && unchanged.includes(other) && !stopped.includes(other);
  return isLeftAlone && hasServedWithHost && stopped.includes(host) && 2 * stopped.length > membersOn(host).length;
}

function mayRejoin(host: HostState, own: Copy, quorum: Quorum, hosts: readonly HostState[]): boolean {
  if (quorum.data === null || lossOf(own, quorum.data) !== null) return false;
  // After --force-new-cluster it keeps its ID, but would serve alone.
  if (quorum.members.length > 1 && own.members.length === 1 && lists(own.members, host)) return false;
  // Somebody may be halfway through a restore by hand.
  if (hosts.some((other) => other.quorum === null && hasOtherLog(host, own, other))) return false;
  const hasPeer = hosts.some((other) => other.quorum === quorum && isSameRestore(host, other));
  return hasPeer || !disagreeOn(memberIdOn(host), own, quorum.data);
}

/** Such members have the same log, even if some have never started. */
function isSameRestore({ installedId }: HostState, other: HostState): boolean {
  return installedId !== null && other.installedId === installedId;
}

/** Only an intact database tells who has served. */
function hasOtherLog(host: HostState, own: Copy, other: HostState): boolean {
  const theirs = other.data;
  if (!theirs?.isComplete || isSameRestore(host, other)) return false;
  return [host, other].some((each) => disagreeOn(memberIdOn(each), own, theirs));
}

/** A member that was restored or forced alone has dropped the others from its list. Only one of the two sides may start. */
function mayStartBeside(host: HostState, own: Copy, other: HostState, hosts: readonly HostState[]): boolean {
  const theirs = other.data;
  if (other === host || theirs === null) return true;
  // Without a WAL, nothing tells whether the other would win the election, or help this one to win it against a newer member.
  if (!theirs.clusterId) return !other.isUnlinked || hosts.every(({ data }) => !data || lossOf(data, own) === null);
  const isListedThere = lists(theirs.members, host);
  if (lists(own.members, other))
    return (isListedThere || theirs.members.length > 1) && canReplicate(own, theirs, other.service === 'running');
  return isListedThere ? own.members.length > 1 || lossOf(theirs, own) === null : !isStartable(other);
}

/**
 * Either wins the election if the logs are equally long, as those of an empty member and of one that etcdutl has restored are. A compaction
 * often leaves a doubt about the last keys of a member that was down. While it stays down, nothing overwrites them.
 */
function canReplicate(own: Copy, theirs: Copy, isOtherUp: boolean): boolean {
  const lossUnder = (leader: Copy, follower: Copy): Loss | null =>
    leader.isComplete && (leader.term - follower.term || leader.index - follower.index) >= 0
      ? lossOf(follower, leader)
      : null;
  const loss = lossUnder(own, theirs);
  const isKept = loss === null || (!loss.isCertain && !isOtherUp);
  return own.clusterId === theirs.clusterId && isKept && lossUnder(theirs, own) === null;
}
