/** The data that a restore starts from: a snapshot file, or the best copy on the hosts. */
import { maxOf } from '../../base/extremes.ts';
import { sentences } from '../../base/figures.ts';
import { choose } from '../../checks/directories/choice.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { isContinuedBy, isSameCluster, lossOf, sharesHistory } from './copies.ts';
import { isOutdated, wasRemoved } from './outdated.ts';
import type { Invocation, Refusal } from './plan.ts';
import { describeRetired, retiredAheadOf, retiredRemedy } from './retired.ts';
import {
  type Copy,
  hasLoopbackUrl,
  type HostState,
  isOnDisk,
  isStartable,
  type Member,
  namedBy,
  type Quorum,
  sharesUrl,
  type State,
} from './state.ts';

export interface Source {
  /** For messages. */
  readonly name: string;
  readonly data: Copy;
  readonly isFile: boolean;
  readonly isForeign: boolean;
  /** What is known about lost writes. */
  readonly note: string;
}

export type Snapshot = Copy & { readonly name: string };

export function fromSnapshot(data: Snapshot, { hosts }: State): Source {
  const current = maxOf(
    hosts.map((host) => host.data?.revision ?? 0),
    0,
  );
  const isPast = hosts.every((host) => !host.data?.isComplete || isContinuedBy(data, host.data));
  const note =
    isPast && data.isComplete
      ? text.restore.sinceSnapshot({ revision: data.revision, current: current > data.revision ? current : null })
      : text.restore.notInSnapshot;
  const disablesAuth = !hasAuthEnabled(data) && hosts.some((host) => host.data && hasAuthEnabled(host.data));
  const notes = sentences(note, mountAdvice(hosts), disablesAuth && text.restore.disablesAuth);
  return { name: data.name, data, isFile: true, isForeign: isForeign(data, hosts), note: notes };
}

function hasAuthEnabled({ auth }: Copy): boolean {
  return auth.changes % 2 === 1;
}

/**
 * A salvaged snapshot may list no members. Two clusters with the same addresses differ only in their keys. A cluster that has moved keeps
 * all its IDs and names, whereas a clone with `--force-new-cluster` keeps one ID.
 */
function isForeign(snapshot: Copy, hosts: readonly HostState[]): boolean {
  const known = hosts.flatMap(namedBy);
  const isKnown = (member: Member): boolean =>
    known.some(
      (each) =>
        sharesUrl(each, member) && (each.name === member.name || (member.name === '' && !hasLoopbackUrl(member))),
    );
  if (snapshot.members.length === 0 || snapshot.members.some(isKnown)) return false;
  const identityOf = ({ members }: Copy): string =>
    members
      .map(({ id, name }) => `${id} ${name}`)
      .sort()
      .join();
  return !hosts.some(({ data }) => data !== null && identityOf(data) === identityOf(snapshot));
}

/** `--from`. */
export function fromMember(name: string, { hosts }: State): Source | Refusal {
  const host = hosts.find((each) => each.name === name || each.host === name);
  const { from } = text.restore;
  if (host === undefined) return { reason: from.unknown({ name }), remedy: from.unknownRemedy({ hosts }) };
  if (host.quorum && !isOnDisk(host.quorum, hosts))
    return { reason: text.restore.allUnlinked, remedy: text.restore.allUnlinkedRemedy };
  if (host.quorum !== null) return { reason: from.serving({ name }), remedy: from.servingRemedy };
  if (!isUsable(host)) return { reason: from.unusable({ name }), remedy: text.restore.noDataRemedy };
  return sourceOf(host, unknownLoss(hosts));
}

export function fromNewest({ flags }: Invocation, { hosts }: State): Source | Refusal {
  const quorum = hosts.find((host) => host.quorum !== null)?.quorum;
  if (quorum) {
    if (!isOnDisk(quorum, hosts)) return { reason: text.restore.allUnlinked, remedy: text.restore.allUnlinkedRemedy };
    const rival = hosts.find((host) => host.quorum !== null && host.quorum !== quorum);
    if (rival) return { reason: text.replace.rival({ member: rival }), remedy: text.replace.rivalRemedy({ flags }) };
    const ahead = hosts.filter(
      (host) => !host.quorum && host.data && quorum.data && lossOf(host.data, quorum.data)?.isCertain,
    );
    const member = bestOf(ahead) ?? ahead.find(isUsable);
    const keeper = hosts.find(({ displaced }) => displaced.length > 0);
    if (keeper)
      return { reason: text.restore.quorumLacks({ member: keeper }), remedy: text.restore.displacedRemedy({ flags }) };
    const corrupt = ahead.find(({ data }) => !data!.isComplete);
    if (member === undefined && corrupt)
      return { reason: text.restore.quorumLacks({ member: corrupt }), remedy: text.restore.corruptAheadRemedy };
    if (member === undefined && hosts.some(({ mayDiffer }) => mayDiffer))
      return { reason: text.restore.differing, remedy: text.restore.differingRemedy({ flags }) };
    if (member === undefined) return needlessBeside(quorum, hosts);
    return { reason: text.restore.quorumLacks({ member }), remedy: text.restore.quorumLacksRemedy({ member, flags }) };
  }
  const [best, usable] = [bestOf(hosts), hosts.filter(isUsable)];
  if (usable.length === 0) return withoutData(hosts);
  if (best === undefined) {
    const copies = usable.map(({ name, data }) => text.restore.copy({ ...data, name, keys: data.keys.size }));
    return { reason: text.restore.diverged({ copies }), remedy: text.restore.divergedRemedy };
  }
  const intact = intactQuorum(hosts);
  if (intact !== null) return startAdvice(intact, best.data, hosts, flags);
  const { isProven, newest } = choose(hosts.flatMap(({ data }) => data?.directory ?? []));
  const hasAll = isProven && newest === best.data.directory && !mayBeOutdated(best.data, hosts);
  return sourceOf(
    best,
    hasAll ? text.restore.noLoss({ hasV2: hosts.some(({ servesV2 }) => servesV2) }) : unknownLoss(hosts),
  );
}

function withoutData(hosts: readonly HostState[]): Refusal {
  const former = hosts.flatMap(({ host, retired }) =>
    retired.flatMap(({ path, data }) => (path && data.keys.size > 0 ? text.restore.place({ path, host }) : [])),
  );
  if (former.length === 0) return { reason: text.restore.noData, remedy: text.restore.noDataRemedy };
  return { reason: text.restore.former({ former }), remedy: text.restore.formerRemedy };
}

function needlessBeside({ data }: Quorum, hosts: readonly HostState[]): Refusal {
  const retired = data ? retiredAheadOf(data, hosts) : [];
  if (retired.length === 0) return { reason: text.restore.hasQuorum, remedy: text.restore.hasQuorumRemedy };
  const remedy = retiredRemedy(retired);
  return { reason: describeRetired(retired, text.replace.survivor), remedy };
}

/** The cluster may have last served from other directories, before somebody reverted its configuration. */
function startAdvice(intact: readonly HostState[], data: Copy, hosts: readonly HostState[], flags: string): Refusal {
  const retired = retiredAheadOf(data, hosts);
  if (retired.length === 0)
    return { reason: text.restore.intact({ intact }), remedy: text.restore.intactRemedy({ flags }) };
  const first = retiredRemedy(retired);
  return { reason: describeRetired(retired, text.restore.configured), remedy: text.restore.orStart({ first, intact }) };
}

export function unknownLoss(hosts: readonly HostState[]): string {
  const corrupt = hosts.filter(({ data }) => data?.isComplete === false);
  return sentences(text.restore.unknownLoss({ corrupt }), mountAdvice(hosts));
}

function mountAdvice(hosts: readonly HostState[]): string | false {
  const empty = hosts.filter(({ data }) => data === null || (data.isComplete && data.revision <= 1));
  return empty.length > 0 && text.restore.mayBeUnmounted({ empty });
}

/** The hosts that would form a quorum, without losing a write, if they were started; null if there are too few. */
export function intactQuorum(hosts: readonly HostState[]): readonly HostState[] | null {
  if (hosts.some(({ unusedId }) => unusedId !== null)) return null;
  const { way } = choose(hosts.flatMap(({ data }) => data?.directory ?? []));
  const first = way.is === 'start' && hosts.find(({ data }) => data?.directory === way.best)?.data;
  const hasAll = first && hosts.every(({ data }) => data === null || lossOf(data, first) === null);
  const startable = hosts.filter(isStartable);
  if (!hasAll || mayBeOutdated(first, hosts) || startable.some(({ data }) => isOutdated(data!, hosts))) return null;
  return startable.filter((host) => !wasRemoved(host, hosts));
}

/** A member that has started on an empty disk vouches for nothing, and a repair may have left the others behind. */
function mayBeOutdated(copy: Copy, hosts: readonly HostState[]): boolean {
  const { revision, keys, members } = copy;
  const emptied = keys.size > 0 && hosts.some(({ data }) => data?.isComplete && data.revision <= 1);
  const witnesses = hosts.filter(({ data }) => data !== null && data.revision > 1);
  const isBehind = hosts.some(
    ({ lastRestore, lastMembers }) => ((lastMembers ?? lastRestore)?.revision ?? 0) > revision,
  );
  return isBehind || (emptied && 2 * witnesses.length <= members.length);
}

type Holder = Pick<HostState, 'name' | 'data'>;
type Usable = Holder & { readonly data: Copy };

export function isUsable<T extends Holder>(holder: T): holder is T & Usable {
  return holder.data !== null && holder.data.isComplete && holder.data.keys.size > 0;
}

/** The complete copy that has the writes of all others, or failing that, may have them. Among equals, the newest. */
export function bestOf(holders: readonly Holder[]): Usable | undefined {
  const usable = newestFirst(holders);
  const lossesIn = ({ data }: Usable) => usable.flatMap((other) => lossOf(other.data, data) ?? []);
  return (
    usable.find((each) => lossesIn(each).length === 0) ??
    usable.find((each) => lossesIn(each).every(({ isCertain }) => !isCertain))
  );
}

/** In the history with the highest revision, the complete copy that the most others agree with, so that one corrupt value does not win. */
export function latestOf(holders: readonly Holder[]): Usable | undefined {
  const all = newestFirst(holders);
  const latest = all.toSorted((a, b) => b.data.revision - a.data.revision)[0]?.data;
  const usable = all.filter(({ data }) => isSameCluster(data, latest!) && sharesHistory(data, latest!));
  const agreeing = ({ data }: Usable): number => usable.filter((other) => lossOf(other.data, data) === null).length;
  return usable.toSorted((a, b) => agreeing(b) - agreeing(a))[0];
}

/** The complete copies, in the order in which Raft would elect them. */
function newestFirst(holders: readonly Holder[]): readonly Usable[] {
  return holders.filter(isUsable).sort((a, b) => b.data.term - a.data.term || b.data.index - a.data.index);
}

function sourceOf({ name, data }: Usable, note: string): Source {
  return { name: text.restore.member({ name }), data, isFile: false, isForeign: false, note };
}
