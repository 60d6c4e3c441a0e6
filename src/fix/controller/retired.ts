/** What a finished repair or the user has moved aside becomes the newest copy if the members lose their data. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { isSameCluster, lastWriteOf, type Loss, lossOf, sharesHistory } from './copies.ts';
import type { Losing } from './losses.ts';
import { survivorOf, wordFor } from './moved-aside.ts';
import type { Plan } from './plan.ts';
import type { Copy, HostState, PastRestore, Retired, State } from './state.ts';

/** A restore settles what it and earlier repairs have moved aside on its hosts, for as long as its data is intact. */
export function isUnsettled(id: string, host: HostState, hosts: readonly HostState[]): boolean {
  const lastId = (host.unusedId === null ? host.lastRestore?.id : host.installedId) ?? '';
  return id > lastId || !hosts.some(({ data, installedId }) => data?.isComplete && installedId === lastId);
}

/** The repair may have discarded that data on purpose, so only the user can tell whether it is the better source. */
export function withRetired(plan: Plan, state: State): Plan {
  const survivor = survivorOf(plan, state);
  if (survivor === null) return plan;
  const losing =
    plan.kind === 'replace'
      ? retiredAheadOf(survivor.data, state.hosts).filter(({ path }) => path !== undefined)
      : retiredBeside(survivor.data, state.hosts);
  if (losing.length === 0) return plan;
  const word = wordFor(losing, survivor.identity);
  const reason = describeRetired(losing, survivor.name);
  const remedy = text.lossRemedy.retired({ word, first: retiredRemedy(losing) });
  return { ...plan, risks: [{ word, reason, remedy }, ...plan.risks] };
}

/** Names all of them, because one confirmation covers them all. */
export function describeRetired(copies: readonly (Losing & Retired)[], survivor: string): string {
  const [first, ...others] = copies.map(({ id, host, path, data }) => {
    const time = id.replace(/^(....)(..)(..)(..)(..)(..)$/, '$1-$2-$3 $4:$5:$6');
    const age = text.retiredAge({ time, revision: data.isComplete ? data.revision : null });
    return { place: path ?? text.beforeDirectory({ id }), host, age };
  });
  return text.retired({ ...first!, survivor, others: others.map(text.otherRetired) });
}

export function retiredRemedy(copies: readonly Retired[]): string {
  if (copies.every(({ isSnapshot }) => isSnapshot)) return text.restore.snapshotRemedy({ isOne: copies.length === 1 });
  return text.restore.retiredRemedy({ isOne: copies.length === 1, isMember: copies.some(({ path }) => path) });
}

/** Leaves out the old copies that `data` may have continued before a compaction. */
export function retiredAheadOf(data: Copy, hosts: readonly HostState[]): readonly (Losing & Retired)[] {
  const isLost = (copy: Copy): boolean =>
    lastWriteOf(copy) > data.revision || (copy.isComplete && !sharesHistory(copy, data));
  return retiredBeside(data, hosts).filter((each) => isLost(each.data) || each.isCurrent || isLeftBehind(each, hosts));
}

/** No repair has asked about what the user has moved, and a cluster that was recovered by hand from older data soon passes its revision. */
function isLeftBehind({ path, data, isCertain }: Retired & Loss, hosts: readonly HostState[]): boolean {
  return path !== undefined && (isPassedOver(data, hosts) || (data.isComplete && isCertain));
}

/** Whether it is ahead of what a restore started from, and behind only because that restore raised the revision. */
function isPassedOver(copy: Copy, hosts: readonly HostState[]): boolean {
  const restores = hosts.flatMap(({ lastRestore }) => lastRestore ?? []);
  return restores.some(
    ({ sourceRevision, revision }) => sourceRevision < lastWriteOf(copy) && copy.revision < revision,
  );
}

/** A restore knows nothing of later copies, nor of the hosts that it omits. But the replacement that adds one back asks about its data. */
function restoresThatSaw({ id, path }: Retired, host: HostState, hosts: readonly HostState[]): readonly PastRestore[] {
  return (path === undefined ? hosts : [host]).flatMap(({ lastRestore }) =>
    lastRestore && (id <= lastRestore.id || lastRestore.id !== host.lastRestore?.id) ? lastRestore : [],
  );
}

/** Those with writes that neither `survivor` nor any member has, the newest first. */
function retiredBeside(survivor: Copy, hosts: readonly HostState[]): readonly (Losing & Retired)[] {
  const losing = hosts.flatMap((host) =>
    host.retired.flatMap((retired) => {
      const restores = restoresThatSaw(retired, host, hosts);
      const isSuperseded = [survivor, ...hosts.map((each) => each.data)].some((later) =>
        isRestoredSince(retired.data, later, restores),
      );
      const loss = !isSuperseded && lossOf(retired.data, survivor);
      return loss && mayBeLastCopy({ ...retired, ...loss }, survivor, hosts) ? { ...host, ...retired, ...loss } : [];
    }),
  );
  // Revisions do not order the copies from before and after a rollback, and times do not order those of a lagging member.
  const behind = losing.filter(({ data }) =>
    losing.some((each) => !lossOf(data, each.data) && lossOf(each.data, data)),
  );
  return losing.sort((a, b) => Number(behind.includes(a)) - Number(behind.includes(b)) || b.id.localeCompare(a.id));
}

function mayBeLastCopy(retired: Retired & Loss, survivor: Copy, hosts: readonly HostState[]): boolean {
  const { data, path, isCertain, isCurrent } = retired;
  if (isCurrent) return hosts.every((each) => !each.data?.isComplete || lossOf(data, each.data) !== null);
  if (hosts.some((each) => mayHaveWritesOf(data, each.data))) return false;
  // People keep old copies for years, and after a compaction nothing proves that the cluster had their last writes.
  const isOldBackup = path !== undefined && data.isComplete && !isCertain && lastWriteOf(data) <= lastWriteOf(survivor);
  return isLeftBehind(retired, hosts) || (mayBeNewer(data, survivor) && !isOldBackup);
}

/** Whether a restore lies between the two. */
function isRestoredSince(copy: Copy, later: Copy | null, restores: readonly PastRestore[]): boolean {
  if (!later?.isComplete) return false;
  return restores.some(
    ({ revision }) =>
      later.revision >= revision && (copy.isComplete ? copy.revision < revision : !isSameCluster(copy, later)),
  );
}

/** A cluster that has formed anew soon passes the old revision. */
function mayBeNewer(copy: Copy, source: Copy): boolean {
  const isUnrelated = copy.isComplete && !sharesHistory(copy, source);
  return lastWriteOf(copy) > lastWriteOf(source) || isUnrelated || !mayFollow(source, copy);
}

/** After a compaction, nothing may prove it. */
function mayHaveWritesOf(copy: Copy, live: Copy | null): boolean {
  if (!live?.isComplete) return false;
  const loss = lossOf(copy, live);
  return loss === null || (!loss.isCertain && mayFollow(live, copy));
}

/** A cluster that has gone back in time has other IDs or a shorter log, or lists the replaced member again. */
function mayFollow(later: Copy, copy: Copy): boolean {
  const isReplaced = later.members.every(({ id }) => id !== copy.log?.memberId);
  return isSameCluster(later, copy) && later.index >= copy.index && isReplaced;
}
