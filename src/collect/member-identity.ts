/** Which member of a cluster a log or some settings are of. A name alone does not tell it: many etcds are called `default`. */
import type { MemberLog } from '../logs/story.ts';
import type { MemberEvidence } from './cluster-evidence.ts';
import { isKnown, listOf, type Settings, valueOf } from './settings.ts';

/** Null if they fit none, or several. */
export function memberWith(settings: Settings, members: readonly MemberEvidence[]): MemberEvidence | null {
  const has = (flag: string, urls: readonly string[]): boolean =>
    listOf(settings, flag).some((url) => urls.includes(url));
  const fitting = members.filter(({ name, ownName = name, clientUrls, peerUrls, status }) => {
    const isNamed = clientUrls.length === 0 || !isKnown(settings, 'name') || valueOf(settings, 'name') === ownName;
    // A member that runs has told the others its client URLs.
    const isThere = has('advertise-client-urls', clientUrls);
    return isNamed && (isThere || (status.value === null && has('initial-advertise-peer-urls', peerUrls)));
  });
  return fitting.length === 1 ? fitting[0]! : null;
}

/** Whether an etcd with these settings takes clients at one of the URLs. */
export function servesAt(settings: Settings, urls: readonly string[]): boolean {
  const own = [...listOf(settings, 'advertise-client-urls'), ...listOf(settings, 'listen-client-urls')];
  const plain = (url: string): string => url.replace(/^\w+:\/\//, '').replace(/^(localhost|0\.0\.0\.0):/, '127.0.0.1:');
  return own.some((url) => urls.map(plain).includes(plain(url)));
}

/** A member that is down may have started with a wrong peer URL. One that responds has the URL in the list. */
function mayBeOf({ name: logged, entries }: MemberLog, member: MemberEvidence): boolean {
  const flags = entries.findLast(({ kind }) => kind === 'started')?.facts.flags ?? '';
  const urls = /^initial-advertise-peer-urls=(.*)/m.exec(flags)?.[1]?.split(',');
  const isElsewhere = member.status.value !== null && urls?.every((url) => !member.peerUrls.includes(url));
  return (member.ownName ?? member.name) === logged && isElsewhere !== true;
}

export interface SortedLogs {
  /** The newest one of each member, with its name. */
  readonly own: readonly MemberLog[];
  /** Of servers that are no members, without those that a member has replaced. */
  readonly foreign: readonly MemberLog[];
}

/** By its id. Only a log that has none, because etcd never got so far, goes by its name and peer URLs. `members` is null if nobody tells them. */
export function sortLogs(logs: readonly MemberLog[], members: readonly MemberEvidence[] | null): SortedLogs {
  const nameOf = (log: MemberLog): string | null => {
    if (members === null) return log.name;
    const fitting = members.filter((member) => (log.id === null ? mayBeOf(log, member) : member.id === log.id));
    return fitting.length === 1 ? fitting[0]!.name : null;
  };
  const named = logs.map((log) => ({ log: { ...log, name: nameOf(log) ?? log.name }, isOwn: nameOf(log) !== null }));
  // The user may have passed a copy of a log that the check has also read itself.
  const supersedes = (other: MemberLog, log: MemberLog, isEarlier: boolean): boolean =>
    other.name === log.name && (other.toMs > log.toMs || (isEarlier && other.toMs === log.toMs && other.id === log.id));
  const newest = named.filter(({ log }, i) => !named.some((other, at) => supersedes(other.log, log, at < i)));
  const those = (wanted: boolean): readonly MemberLog[] =>
    newest.flatMap(({ log, isOwn }) => (isOwn === wanted ? [log] : []));
  return { own: those(true), foreign: those(false) };
}
